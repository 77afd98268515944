/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport.CORE_MESSAGE_TUNNELING_SUPPORT;

import io.netty.util.ByteProcessor;
import io.quorummq.core.artemis.message.AddedFields;
import io.quorummq.core.artemis.message.AmqpPeer;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.decode.CoreEncodingValidator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.protocol.amqp.converter.CoreAmqpConverter;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.reader.StreamMessageUtil;
import org.apache.activemq.artemis.utils.DataConstants;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.jspecify.annotations.Nullable;

/** Converts a stored message for an AMQP consumer. */
final class AmqpDeliveryConverter implements DeliveryConverter {
    private static final int CONTENT_TYPE_BYTES_MAX = 1024;

    @Override
    public Message of(Message stored, ServerConsumer consumer) throws Exception {
        if (stored instanceof AMQPMessage amqp
                && AddedFields.showsRoutingType(amqp)
                && peerOf(consumer) == AmqpPeer.OTHER) {
            return DeliveryModes.amqp(stored, withoutRoutingType(amqp));
        }
        if (stored instanceof AMQPLargeMessage large) {
            var isAsInFile = !large.isReencoded() && AMQPMessageBrokerAccessor.getRemainingBodyPosition(large) >= 0;
            var shown = isAsInFile ? large : RescannedAmqpMessage.of(large);
            // The target of a mirror or federation would not store a non-durable message.
            return peerOf(consumer) == AmqpPeer.BROKER ? shown : DeliveryModes.amqp(stored, shown);
        }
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
            return PreparedAmqpMessage.of(head, large.get().convert());
        }
        var content = CoreMessageCopier.inflated(stored.toCore());
        if (content.getType() == Message.OBJECT_TYPE) {
            CoreEncodingValidator.checkBody(Message.OBJECT_TYPE, content.getDataBuffer());
        }
        // Artemis would measure large bytes through the file handle that all queues share.
        var isCopied =
                hasUntypedBytes(content) || (content.isLargeMessage() && content.getType() == Message.BYTES_TYPE);
        return convert(stored, isCopied ? CoreMessageCopier.of(content).setType(Message.BYTES_TYPE) : content);
    }

    private static AMQPMessage withoutRoutingType(AMQPMessage stored) throws IOException {
        if (stored instanceof AMQPLargeMessage large) {
            return RescannedAmqpMessage.withoutRoutingType(large);
        }
        StringLengthCorrector.correct(stored);
        var copy = new AmqpMessageCopy((AMQPStandardMessage) stored);
        copy.getTimestamp(); // Decodes the annotations.
        copy.setRoutingType(null);
        MessageEncoding.update(copy);
        return copy;
    }

    private static <S, K> @Nullable Map<K, Object> entries(@Nullable S section, Function<S, Map<K, Object>> value) {
        return section == null ? null : value.apply(section);
    }

    /** Artemis takes every body without a type for a string, and replaces any other with an error text. */
    private static boolean hasUntypedBytes(ICoreMessage message) {
        if (message.getType() != Message.DEFAULT_TYPE) {
            return false;
        }
        var body = message.getDataBuffer();
        if (body.readableBytes() <= Integer.BYTES) {
            // A null string and a body that was never written to consist of zeros.
            return body.byteBuf().forEachByte(ByteProcessor.FIND_NON_NUL) >= 0;
        }
        return body.readByte() != DataConstants.NOT_NULL || body.readInt() != body.readableBytes();
    }

    /** Artemis would encode the bytes in a stream as an array of numbers instead of a binary. */
    @SuppressWarnings("unchecked") // The map of a footer has no type arguments.
    private static AMQPMessage ofStream(ICoreMessage stream) throws Exception {
        var items = new ArrayList<Object>();
        for (var body = stream.getDataBuffer(); body.readable(); ) {
            var item = StreamMessageUtil.streamReadObject(body);
            items.add(item instanceof byte[] bytes ? new Binary(bytes) : item);
        }
        var empty = CoreMessageCopier.withoutBody(stream);
        empty.getBodyBuffer().writeBytes(new byte[0]);
        var head = CoreAmqpConverter.fromCore(empty, null);
        return AMQPStandardMessage.createMessage(
                head.getMessageID(),
                0,
                head.getReplyTo(),
                head.getHeader(),
                head.getProperties(),
                entries(head.getDeliveryAnnotations(), DeliveryAnnotations::getValue),
                head.getMessageAnnotations().getValue(),
                entries(head.getApplicationProperties(), ApplicationProperties::getValue),
                entries(head.getFooter(), Footer::getValue),
                head.getBody() instanceof AmqpSequence ? new AmqpSequence(items) : new AmqpValue(items));
    }

    private static AMQPMessage convert(Message stored, ICoreMessage content) throws Exception {
        var sanitized = SurrogateSanitizer.of(StaleAmqpProperties.removeFrom(content, stored.toCore()));
        var converted = content.getType() == Message.STREAM_TYPE
                ? ofStream(sanitized)
                : CoreAmqpConverter.fromCore(sanitized, null);
        if (converted.getReplyTo() != null) {
            // Artemis leaves the core prefix, such as queue://, in the decoded field, which is encoded again below.
            converted.setReplyTo(SimpleString.of(
                    AMQPMessageSupport.toAddress(converted.getReplyTo().toString())));
        }
        addContentType(converted, stored);
        annotate(converted, stored);
        return DeliveryModes.amqp(stored, converted);
    }

    /** Artemis passes the content type of a STOMP message on only as a property. */
    private static void addContentType(AMQPMessage converted, Message stored) {
        var fields = AMQPMessageBrokerAccessor.getCurrentProperties(converted);
        if (fields != null
                && fields.getContentType() == null
                && stored.getObjectProperty(Message.HDR_CONTENT_TYPE) instanceof SimpleString type
                && type.length() <= CONTENT_TYPE_BYTES_MAX
                && StandardCharsets.US_ASCII.newEncoder().canEncode(type.toString())) {
            fields.setContentType(Symbol.valueOf(type.toString()));
            MessageEncoding.update(converted);
        }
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

    private static AmqpPeer peerOf(ServerConsumer consumer) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                ? AmqpPeer.of(link.getSender().getSession().getConnection())
                : AmqpPeer.OTHER;
    }

    /** Returns whether the consumer is another broker, and both ends of the link tunnel core messages in AMQP. */
    static boolean acceptsCoreMessages(ServerConsumer consumer) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                && AmqpSupport.verifyCapabilities(
                        link.getSender().getDesiredCapabilities(), CORE_MESSAGE_TUNNELING_SUPPORT)
                && AmqpSupport.verifyOfferedCapabilities(link.getSender(), CORE_MESSAGE_TUNNELING_SUPPORT);
    }
}
