/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

import java.time.Instant;

/** A committed change of one queue. It is immutable. */
public interface BrokerEvent {
    /** The kinds of events. Later versions can add more, which a listener should ignore. */
    enum Type {
        /** The queue has stored a message. A topic has one event for each subscription, and a delayed message has it when it is sent. */
        MESSAGE_STORED,
        /** A consumer has acknowledged or deleted a message, or an HTTP endpoint has accepted it. */
        MESSAGE_ACKNOWLEDGED,
        /** A message has left the queue because of its time to live or the queue's retention period. */
        MESSAGE_EXPIRED,
        /** A message has left the queue for a dead-letter queue, which stores it under a new ID. */
        MESSAGE_DEAD_LETTERED,
        /** The queue, which can be a subscription or temporary, was created. */
        QUEUE_CREATED,
        /** The queue was deleted. Its messages have no events of their own. */
        QUEUE_DELETED
    }

    /** Returns what has happened. */
    Type type();

    /** Returns the time of the commit on the {@linkplain PluginContext#clock() cluster clock}. */
    Instant time();

    /** Returns the tenant that owns the queue. */
    String tenant();

    /** Returns the address of the queue, or of the topic of a subscription; see {@link IncomingMessage#destination()}. */
    String destination();

    /** Returns the name of the queue. It differs from the destination for a subscription. */
    String queue();

    /** Returns the ID that the REST and CMQ APIs show for the message, or an empty string for an event of the queue itself. */
    String messageId();

    /** Returns up to 256 characters of the message ID that a JMS or AMQP producer has set, or an empty string. */
    String producerMessageId();
}
