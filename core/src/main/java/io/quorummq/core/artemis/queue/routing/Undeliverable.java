/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.message.DeadLetter;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * Why a message becomes a dead letter before it has reached its queue.
 *
 * @param address the address or qualified queue name for which the message was meant
 * @param keepsSource whether the message is a dead letter already, which a redrive returns to the queue that it has left
 * @param bypassesDiverts whether a divert of the dead-letter address may be what has sent the message here, and would do
 *     so without end
 */
public record Undeliverable(SimpleString address, String cause, boolean keepsSource, boolean bypassesDiverts) {
    /** Stored dead letters are recognized by this text, so it cannot change. */
    private static final String REASON_PREFIX = "undeliverable to ";

    /** Returns the reason that the dead letter records. */
    public String reason() {
        return REASON_PREFIX + address + ": " + cause;
    }

    /** Returns whether a dead letter has such a reason. */
    public static boolean isReasonOf(DeadLetter letter) {
        return letter.reason().startsWith(REASON_PREFIX);
    }
}
