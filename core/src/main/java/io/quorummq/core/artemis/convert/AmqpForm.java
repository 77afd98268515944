/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.convert;

import static org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport.CORE_MESSAGE_TUNNELING_SUPPORT;

import io.quorummq.core.artemis.decode.CoreEncoding;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.CoreAmqpConverter;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;

/** A message as an AMQP consumer gets it. */
final class AmqpForm implements Form {
    @Override
    public Message of(Message stored, ServerConsumer consumer) throws Exception {
        if (stored instanceof AMQPMessage amqp) {
            // a paged message may be read again before it is written, without the correction
            return DeliveryModes.amqp(
                    stored, ClaimedLength.correct(amqp) ? new AmqpCopy((AMQPStandardMessage) amqp) : amqp);
        }
        if (takesCore(consumer)) {
            return stored;
        }
        if (stored.toCore().getType() == Message.OBJECT_TYPE) {
            CoreEncoding.checkBody(Message.OBJECT_TYPE, stored.toCore().getDataBuffer());
        }
        var converted = CoreAmqpConverter.fromCore(WholeTexts.of(stored.toCore()), null);
        annotate(converted, stored);
        return DeliveryModes.amqp(stored, converted);
    }

    /** What the broker noted of a dead letter is an annotation in AMQP. */
    private static void annotate(AMQPMessage converted, Message stored) {
        if (stored.getBrokerProperty(Message.HDR_ORIGINAL_QUEUE) == null) {
            return;
        }
        for (var name : stored.getPropertyNames()) {
            if (name.toString().startsWith("_AMQ_ORIG_") || name.toString().startsWith("_AMQ_DEAD_LETTER_")) {
                converted.setBrokerProperty(name, stored.getBrokerProperty(name));
            }
        }
        converted.reencode();
    }

    /** Another broker may take core messages within AMQP ones. */
    private static boolean takesCore(ServerConsumer consumer) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                && AmqpSupport.verifyOfferedCapabilities(link.getSender(), CORE_MESSAGE_TUNNELING_SUPPORT);
    }
}
