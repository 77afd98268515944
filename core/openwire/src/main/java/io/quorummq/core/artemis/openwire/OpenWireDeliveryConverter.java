/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.message.convert.CoreMessageCopier;
import io.quorummq.core.artemis.message.convert.InternalProperties;
import io.quorummq.core.artemis.message.convert.RequestIdTranslator;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageIdHelper;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.qpid.proton.amqp.Binary;

/** Adapts a message in the core form for ActiveMQ Classic consumers. */
record OpenWireDeliveryConverter(RequestIdTranslator ids) {
    /** In hexadecimal, a longer id would exceed what OpenWire can encode. */
    private static final int BINARY_ID_BYTES_MAX = 16_000;

    private static final String CONSUMER = "Consumer.";
    private static final String REDELIVERY_DELAY = "redeliveryDelay";
    private static final SimpleString INTERNAL = SimpleString.of(InternalProperties.PREFIX);

    Message of(Message stored, Message converted, ServerConsumer consumer) {
        var shown = converted;
        ids.rememberOpenWireId(shown);
        for (var name : shown.getPropertyNames()) {
            if (name.startsWith(INTERNAL)
                    || (name.equals(MessageUtil.REPLYTO_HEADER_NAME)
                            && !isDestination(shown.getObjectProperty(name)))) {
                shown = mutableCopy(stored, shown);
                shown.removeProperty(name);
            }
        }
        if (shown.getCorrelationID() instanceof byte[] id
                && id.length <= BINARY_ID_BYTES_MAX
                && !ByteBufUtil.isText(Unpooled.wrappedBuffer(id), UTF_8)) {
            // Artemis would omit it. An AMQP consumer gets the bytes back from this notation.
            shown = mutableCopy(stored, shown)
                    .setCorrelationID(AMQPMessageIdHelper.INSTANCE.toMessageIdString(new Binary(id)));
        }
        var queue = consumer.getQueue();
        if (stored.isLargeMessage() && !isDestination(shown.getAddress())) {
            // Releases before 0.4.0 have replaced some addresses with the AMQP field "to", which can be any text.
            shown = mutableCopy(stored, shown).setAddress(queue.getAddress());
        }
        return queue.getRoutingType() == RoutingType.MULTICAST
                        && queue.getName().toString().startsWith(CONSUMER)
                ? withQueueAddress(queue.getName(), stored, shown)
                : shown;
    }

    /**
     * Keeps the client from dead-lettering a message on arrival because of its earlier deliveries. The client skips that
     * check for a message with this property, which the redelivery plugin of a Classic broker sets.
     */
    static Message exemptFromRedeliveryLimit(Message stored, Message shown) {
        return shown.containsProperty(REDELIVERY_DELAY)
                ? shown
                : mutableCopy(stored, shown).putLongProperty(REDELIVERY_DELAY, 0);
    }

    /**
     * Sets the message's destination to the name of the {@code Consumer.NAME.VirtualTopic.X} queue. Artemis uses the
     * topic name, so a client with two such queues on one connection would reject the second copy as a duplicate.
     */
    private static Message withQueueAddress(SimpleString queue, Message stored, Message shown) {
        var named = mutableCopy(stored, shown);
        named.setAddress(queue);
        return named;
    }

    /** Artemis neither delivers nor releases a message with an address that the Classic library rejects, such as an empty one. */
    private static boolean isDestination(Object name) {
        try {
            ActiveMQDestination.createDestination(String.valueOf(name), ActiveMQDestination.QUEUE_TYPE);
            return true;
        } catch (RuntimeException invalid) {
            return false;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static Message mutableCopy(Message stored, Message shown) {
        return shown == stored ? CoreMessageCopier.of((ICoreMessage) stored) : shown;
    }
}
