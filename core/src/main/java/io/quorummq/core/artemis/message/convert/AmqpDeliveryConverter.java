/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport.CORE_MESSAGE_TUNNELING_SUPPORT;

import io.quorummq.core.artemis.message.decode.CoreEncodingValidator;
import java.nio.ByteBuffer;
import java.util.Optional;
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
import org.apache.activemq.artemis.reader.TextMessageUtil;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.codec.EncodingCodes;

/** Converts a stored message for an AMQP consumer. */
final class AmqpDeliveryConverter implements DeliveryConverter {
    private static final int EMPTY_STRING_BYTES = 2;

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
        if (stored.toCore().getType() == Message.OBJECT_TYPE) {
            CoreEncodingValidator.checkBody(Message.OBJECT_TYPE, stored.toCore().getDataBuffer());
        }
        if (LargeText.isBodyOf(stored.toCore())) {
            var head = convert(stored, withEmptyText(stored.toCore()));
            // The properties of a core message can ask for another kind of body, and for a footer.
            var text = head.getBody() instanceof AmqpValue && head.getFooter() == null
                    ? LargeText.of(stored.toCore())
                    : Optional.<LargeText>empty();
            if (text.isPresent()) {
                return withText(head, text.get());
            }
        }
        return convert(stored, CoreMessageCopier.inflated(stored.toCore()));
    }

    private static ICoreMessage withEmptyText(ICoreMessage stored) {
        var head = CoreMessageCopier.head(stored);
        TextMessageUtil.writeBodyText(head.getBodyBuffer(), SimpleString.of(""));
        return head;
    }

    /** Replaces the empty string with which the encoding of the head ends. */
    private static AMQPMessage withText(AMQPMessage head, LargeText text) {
        var encoded = BodySections.read(head, sections -> {
            var start = sections.remaining() - EMPTY_STRING_BYTES;
            var whole = ByteBuffer.allocate(Math.addExact(start + Byte.BYTES + Integer.BYTES, text.bytes()));
            sections.get(whole.array(), 0, start);
            text.writeTo(whole.position(start).put(EncodingCodes.STR32).putInt(text.bytes()));
            return whole.array();
        });
        var message = new AMQPStandardMessage(head.getMessageFormat(), encoded, null);
        message.setMessageID(head.getMessageID());
        return message;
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
    private static boolean acceptsCoreMessages(ServerConsumer consumer) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                && AmqpSupport.verifyCapabilities(
                        link.getSender().getDesiredCapabilities(), CORE_MESSAGE_TUNNELING_SUPPORT)
                && AmqpSupport.verifyOfferedCapabilities(link.getSender(), CORE_MESSAGE_TUNNELING_SUPPORT);
    }
}
