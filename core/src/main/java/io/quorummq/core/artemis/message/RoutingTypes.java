/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.jspecify.annotations.Nullable;

/** Tells whether a message is addressed to a queue or a topic, which the link of an AMQP producer can decide. */
public final class RoutingTypes {
    private RoutingTypes() {}

    /** Returns the routing type of a message, or null if neither the message nor its link specifies one. */
    public static @Nullable RoutingType of(Message message) {
        var decided = message.getUserContext(RoutingTypes.class);
        if (decided instanceof Assumed assumed) {
            return assumed.type();
        }
        return decided instanceof RoutingType stated ? stated : message.getRoutingType();
    }

    /** Returns whether the producer has chosen the routing type, in the message, its link or the prefix of its destination. */
    public static boolean isStated(Message message) {
        return message.getUserContext(RoutingTypes.class) instanceof RoutingType || message.getRoutingType() != null;
    }

    /** Records the routing type without changing the stored form of the message. */
    public static void decide(Message message, RoutingType type) {
        message.setUserContext(RoutingTypes.class, type);
    }

    /** Works like {@link #decide} for a type that is only the default of the address. */
    public static void assume(Message message, @Nullable RoutingType type) {
        var assumed = type == RoutingType.ANYCAST ? Assumed.QUEUE : Assumed.TOPIC;
        message.setUserContext(RoutingTypes.class, type == null ? null : assumed);
    }

    private record Assumed(RoutingType type) {
        static final Assumed QUEUE = new Assumed(RoutingType.ANYCAST);
        static final Assumed TOPIC = new Assumed(RoutingType.MULTICAST);
    }
}
