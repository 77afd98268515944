/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

/** A session callback that passes a message to its connection only after {@code sendMessage} has returned. */
public interface DeferredWriter {
    /** Runs the step when the earlier messages have been passed on, or closes the connection. */
    void afterWrites(Runnable step);
}
