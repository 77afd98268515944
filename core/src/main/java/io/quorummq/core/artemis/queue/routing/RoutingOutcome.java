/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.queue.MessageEnd;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/** What has become of a message that was routed. */
public sealed interface RoutingOutcome {
    /** The outcomes after which the caller confirms the message. */
    enum Accepted implements RoutingOutcome {
        /** A queue has the message, a copy of it, or a dead letter in its place. */
        STORED,
        /** A message with the same duplicate id was stored before. */
        DUPLICATE,
        /** The message was dropped and counted, as {@link Origin} prescribes. */
        DROPPED
    }

    /**
     * The caller must reject the message or keep it.
     *
     * @param address the address or qualified queue name that has not stored the message
     * @param queue the queue that has not taken it, if there is one
     */
    record NotStored(
            MessageEnd reason,
            SimpleString address,
            @Nullable Queue queue) implements RoutingOutcome {
        /** Returns the reason for an error or a dead letter. */
        public String cause() {
            return switch (reason) {
                case NO_SUBSCRIBER -> "no queue of the address accepts the message";
                case FILTERED -> "the filter of the queue does not match the message";
                case DISABLED -> "the queue is disabled";
                case NO_CONSUMER -> "the queue has no consumer";
                case ADDRESS_FULL -> "the address is full";
                default -> "the queue does not exist";
            };
        }

        /** Returns the address and the cause. */
        public String describe() {
            return address + " does not store the message: " + cause();
        }
    }
}
