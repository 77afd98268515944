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
        return message.getUserContext(RoutingTypes.class) instanceof RoutingType decided
                ? decided
                : message.getRoutingType();
    }

    /** Records the routing type without changing the stored form of the message. */
    public static void decide(Message message, RoutingType type) {
        message.setUserContext(RoutingTypes.class, type);
    }
}
