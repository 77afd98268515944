/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.convert;

import io.quorummq.core.artemis.message.OpenWire;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** A message as it is for consumers of ActiveMQ Classic; for any other as the form before says. */
record ClassicForm(Form form, RequestIds ids) implements Form {
    private static final String CONSUMER = "Consumer.";
    private static final SimpleString INTERNAL = SimpleString.of(InternalProperties.PREFIX);

    @Override
    public Message of(Message stored, ServerConsumer consumer) throws Exception {
        var shown = form.of(stored, consumer);
        if (!OpenWire.PROTOCOL.equals(consumer.getConnectionProtocolName())) {
            return shown;
        }
        ids.showNumber(shown);
        for (var name : shown.getPropertyNames()) {
            if (name.startsWith(INTERNAL)) {
                shown = changeable(stored, shown);
                shown.removeProperty(name);
            }
        }
        var queue = consumer.getQueue();
        return queue.getRoutingType() == RoutingType.MULTICAST
                        && queue.getName().toString().startsWith(CONSUMER)
                ? comingFrom(queue.getName(), stored, shown)
                : shown;
    }

    /**
     * From a queue {@code Consumer.NAME.VirtualTopic.X} a message comes under this name. Artemis gives it the topic's, and a client
     * with two such queues on a connection takes the second copy for a duplicate and rejects it.
     */
    private static Message comingFrom(SimpleString queue, Message stored, Message shown) {
        var named = changeable(stored, shown);
        named.setAddress(queue);
        return named;
    }

    private static Message changeable(Message stored, Message shown) {
        return shown == stored ? CoreCopy.of((ICoreMessage) stored) : shown;
    }
}
