/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.impl.CoreSessionCallback;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;

/**
 * Tells the routing type that a Core API client has received with the message of a topic from one that it has set. It is
 * delivered as text, which {@code getRoutingType} reads like the byte that {@code setRoutingType} writes.
 */
public final class InheritedRoutingType {
    private static final SimpleString MULTICAST = SimpleString.of(Byte.toString(RoutingType.MULTICAST.getType()));

    /** The question is expensive, and a JMS client that reconnects identifies itself only after its first deliveries. */
    private static final int DELIVERIES_PER_QUESTION = 1_000;

    private final Predicate<ServerConsumer> usesCoreApi;
    private volatile boolean isNeeded;
    private int deliveries;

    /** Serves one session. */
    InheritedRoutingType(SessionCallback session, Predicate<ServerConsumer> usesCoreApi) {
        this.isNeeded = session instanceof CoreSessionCallback;
        this.usesCoreApi = usesCoreApi;
    }

    /** Returns the message as the consumer is to see it, without changing the stored one. */
    @SuppressWarnings("ReferenceEquality")
    Message mark(Message stored, Message shown, ServerConsumer consumer) {
        if (!isNeeded || shown.getRoutingType() != RoutingType.MULTICAST) {
            return shown;
        }
        if (deliveries++ % DELIVERIES_PER_QUESTION == 0 && !usesCoreApi.test(consumer)) {
            isNeeded = false;
            return shown;
        }
        var copy = shown == stored ? CoreMessageCopier.head(stored.toCore()) : shown;
        return copy.putStringProperty(Message.HDR_ROUTING_TYPE, MULTICAST);
    }

    /** Returns whether a message that a client sends still has the routing type with which a topic has delivered it. */
    public static boolean isIn(Message message) {
        return MULTICAST.equals(message.getObjectProperty(Message.HDR_ROUTING_TYPE));
    }
}
