/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.message.convert.ProtocolDelivery;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConsumer;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQSession;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** The steps of a delivery to the consumers of one OpenWire session. */
record OpenWireDelivery(OpenWireDeliveryConverter converter, OpenWireDuplicateBypass duplicates, AMQSession session)
        implements ProtocolDelivery {
    @Override
    public Message adapt(Message stored, Message converted, ServerConsumer consumer, boolean isRedelivery) {
        var shown = converter.of(stored, converted, consumer);
        return isRedelivery ? OpenWireDeliveryConverter.exemptFromRedeliveryLimit(stored, shown) : shown;
    }

    @Override
    public MessageReference prepare(MessageReference shown, ServerConsumer consumer) {
        var prepared = duplicates.forDelivery(shown, consumer);
        OpenWireDispatcher.requireEncodable(
                prepared, (AMQConsumer) consumer.getProtocolData(), session.getConnection());
        return prepared;
    }

    @Override
    public int send(MessageReference prepared, ServerConsumer consumer, int deliveryCount) {
        return OpenWireDispatcher.of(session.getConnection())
                .dispatch(prepared.getMessage(), () -> session.sendMessage(prepared, consumer, deliveryCount));
    }

    @Override
    public long window(ServerConsumer consumer) {
        return consumer.getProtocolData() instanceof AMQConsumer classic
                ? ((AtomicInteger) OpenWireFields.WINDOW.get(classic)).get()
                : 0;
    }
}
