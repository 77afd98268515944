/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.api.core.Message;

/**
 * Remembers that a message's delivery time was computed from a delay on this shard's clock. Unlike a time that the
 * producer has stated, it must be converted if another shard delivers the message. The mark is not stored or copied.
 */
public final class RelativeDelay {
    private RelativeDelay() {}

    /** Sets the delivery time, which the caller has computed from the current time of this shard. */
    public static void schedule(Message message, long dueMillis) {
        message.setScheduledDeliveryTime(dueMillis);
        message.setUserContext(RelativeDelay.class, true);
    }

    public static boolean isScheduled(Message message) {
        return message.getUserContext(RelativeDelay.class) != null;
    }
}
