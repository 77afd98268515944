/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.deadletter;

import org.apache.activemq.artemis.core.server.MessageReference;

/** A queue that takes note of its dead letters. */
public interface DeadLetterSource {
    /** This thread acknowledges the message next, as a dead letter; {@code detail} says why. */
    void givesUp(MessageReference ref, String detail);
}
