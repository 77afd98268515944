/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;

/**
 * How the shard that owns an address stores a message that another shard forwards to it. The modes are stored by
 * ordinal, so new constants must be added at the end.
 */
public enum ForwardMode {
    /** A client's send, to which the limits of the queue apply. */
    CLIENT,
    /** An MQTT client's publish, which takes the routing type of the address and may be retained. */
    MQTT,
    /** A message that the broker routes, such as a dead letter or a divert's copy. This is the default. */
    BROKER,
    /** A topic's copy for a subscribed queue, which is created if it is missing. */
    SUBSCRIPTION,
    /** A message for exactly one queue, regardless of the diverts, filters and other queues of its address. */
    MOVE,
    /** A message that an owner has rejected. It is always stored, in a new queue if necessary. */
    UNDELIVERABLE;

    /** Sets the mode of a message that is about to be routed. Copies of the message do not inherit it. */
    public void applyTo(Message message) {
        applyTo(message, "");
    }

    /** Works like {@link #applyTo(Message)}, and lets the owner auto-create the address with the user's permissions. */
    public void applyTo(Message message, String user) {
        message.setUserContext(Mark.class, new Mark(this, user));
    }

    /** Returns what was applied to the message, if anything. */
    public static Optional<Mark> markOf(Message message) {
        return message.getUserContext(Mark.class) instanceof Mark mark ? Optional.of(mark) : Optional.empty();
    }

    public boolean isClient() {
        return this == CLIENT || this == MQTT;
    }

    /**
     * The mode of one message.
     *
     * @param user the account of the user who sent the message, or an empty string
     */
    public record Mark(ForwardMode mode, String user) {}
}
