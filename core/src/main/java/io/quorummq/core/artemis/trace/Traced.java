/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.trace;

/** A queue that can have a trace. */
public interface Traced {
    QueueTrace trace();
}
