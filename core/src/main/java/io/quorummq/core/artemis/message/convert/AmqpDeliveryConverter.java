/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport.CORE_MESSAGE_TUNNELING_SUPPORT;

import io.quorummq.core.artemis.message.decode.CoreEncodingValidator;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.protocol.amqp.converter.CoreAmqpConverter;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;

/** Converts a stored message for an AMQP consumer. */
final class AmqpDeliveryConverter implements DeliveryConverter {
    @Override
    public Message of(Message stored, ServerConsumer consumer) throws Exception {
        if (stored instanceof AMQPMessage amqp) {
            // Deliver a copy, because a paged message may be reloaded without the correction before it is written.
            return DeliveryModes.amqp(
                    stored,
                    StringLengthCorrector.correct(amqp) ? new AmqpMessageCopy((AMQPStandardMessage) amqp) : amqp);
        }
        if (acceptsCoreMessages(consumer)) {
            return stored;
        }
        var large = LargeCoreBody.of(stored.toCore(), WireFormat.AMQP);
        if (large.isPresent()) {
            var head = convert(stored, large.get().head());
            // The properties of a core message can ask for no body.
            return head.getBody() == null
                    ? head
                    : PreparedAmqpMessage.of(head, large.get().convert());
        }
        var content = CoreMessageCopier.inflated(stored.toCore());
        if (content.getType() == Message.OBJECT_TYPE) {
            CoreEncodingValidator.checkBody(Message.OBJECT_TYPE, content.getDataBuffer());
        }
        return convert(stored, content);
    }

    private static AMQPMessage convert(Message stored, ICoreMessage content) throws Exception {
        var converted = CoreAmqpConverter.fromCore(SurrogateSanitizer.of(content), null);
        if (converted.getReplyTo() != null) {
            // Artemis leaves the core prefix, such as queue://, in the decoded field, which is encoded again below.
            converted.setReplyTo(SimpleString.of(
                    AMQPMessageSupport.toAddress(converted.getReplyTo().toString())));
        }
        annotate(converted, stored);
        return DeliveryModes.amqp(stored, converted);
    }

    /** Copies the broker's dead-letter properties to AMQP message annotations. */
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

    /** Returns whether the consumer is another broker, and both ends of the link tunnel core messages in AMQP. */
    static boolean acceptsCoreMessages(ServerConsumer consumer) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                && AmqpSupport.verifyCapabilities(
                        link.getSender().getDesiredCapabilities(), CORE_MESSAGE_TUNNELING_SUPPORT)
                && AmqpSupport.verifyOfferedCapabilities(link.getSender(), CORE_MESSAGE_TUNNELING_SUPPORT);
    }
}
