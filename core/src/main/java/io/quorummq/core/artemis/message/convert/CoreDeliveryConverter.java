/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.decode.CoreEncodingValidator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.client.impl.ClientConsumerImpl;
import org.apache.activemq.artemis.core.persistence.CoreMessageObjectPools;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.protocol.amqp.converter.AmqpCoreConverter;
import org.apache.activemq.artemis.protocol.amqp.converter.coreWrapper.ConversionException;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.jspecify.annotations.Nullable;

/**
 * Converts an AMQP message for consumers of the core protocol and of other protocols that handle only core messages.
 * Artemis' converter throws on AMQP types that core messages lack, so such values are replaced with supported ones
 * first.
 */
final class CoreDeliveryConverter implements DeliveryConverter {
    private static final SimpleString SQS_ANNOTATION =
            SimpleString.of(AMQPMessageSupport.JMS_AMQP_MESSAGE_ANNOTATION_PREFIX + InternalProperties.SQS_ANNOTATION);

    private static final Symbol OCTET_STREAM = Symbol.valueOf("application/octet-stream");

    /** The annotations that Artemis casts to numbers without checking. */
    private static final Set<String> TIMES =
            Set.of("x-opt-delivery-time", "x-opt-delivery-delay", AMQPMessageSupport.X_OPT_INGRESS_TIME);

    private final RequestIdTranslator ids;
    private final CoreMessageObjectPools pools = new CoreMessageObjectPools();

    CoreDeliveryConverter(RequestIdTranslator ids) {
        this.ids = ids;
    }

    @Override
    public Message of(Message stored, ServerConsumer consumer) throws ConversionException, IOException {
        var format = WireFormat.of(consumer);
        if (WholeBodies.applyTo(stored, consumer)) {
            return DeliveryModes.core(stored, ofCore(CoreMessageCopier.of(stored.toCore()), format));
        }
        return DeliveryModes.core(
                stored, stored instanceof AMQPMessage amqp ? ofAmqp(amqp, format) : ofCore(stored.toCore(), format));
    }

    private static ICoreMessage ofCore(ICoreMessage message, WireFormat format) throws IOException {
        var large = LargeCoreBody.of(message, format);
        if (large.isPresent()) {
            var head = large.get().head();
            head.removeProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE);
            return PreparedMessage.of(head, large.get().convert(), format);
        }
        // The protocol handlers skip a message whose file they fail to read, and a later acknowledgement would delete
        // it.
        var loaded = message.isLargeMessage() && format != WireFormat.CORE ? CoreMessageCopier.of(message) : message;
        var type = message.getType();
        if (format == WireFormat.OPENWIRE
                && (type == Message.MAP_TYPE || type == Message.STREAM_TYPE || type == Message.OBJECT_TYPE)) {
            CoreEncodingValidator.checkBody(type, loaded.getDataBuffer());
        }
        return CoreMessageCopier.withoutFalseMarks(loaded, CoreMessageCopier::of);
    }

    private ICoreMessage ofAmqp(AMQPMessage message, WireFormat format) throws ConversionException, IOException {
        var large = LargeAmqpBody.of(message, format);
        if (large.isEmpty()) {
            return converted(message, BodySections.withFooter(message));
        }
        var head = converted(message, large.get().placeholder());
        return large.get().isShort()
                ? head
                : PreparedMessage.of(head, large.get().convert(head.getType(), format), format);
    }

    private ICoreMessage converted(AMQPMessage message, List<Section> sections) throws ConversionException {
        message.getPropertyNames(); // Forces the properties to be decoded.
        var properties = AMQPMessageBrokerAccessor.getDecodedApplicationProperties(message);
        var annotations = AMQPMessageBrokerAccessor.getDecodedMessageAnnotations(message);
        var body = body(sections.stream()
                .filter(section -> !(section instanceof Footer))
                .toList());
        var footer = sections.stream()
                .filter(Footer.class::isInstance)
                .map(Footer.class::cast)
                .findFirst()
                .orElse(null);
        var head = AMQPMessageBrokerAccessor.getCurrentProperties(message);
        // Artemis would choose the type of the body by the content type, even if the producer stated the type.
        var bytesType = head != null && isBytesMessage(message) ? head.getContentType() : null;
        if (bytesType != null) {
            head = new Properties(head);
            head.setContentType(OCTET_STREAM);
        }
        var converted = AmqpCoreConverter.toCore(
                message,
                pools,
                AMQPMessageBrokerAccessor.getCurrentHeader(message),
                annotations == null ? null : new MessageAnnotations(annotations(annotations.getValue())),
                head,
                properties == null
                        ? null
                        : new ApplicationProperties(CoreValueConverter.properties(properties.getValue())),
                body,
                footer == null ? null : new Footer(annotations(footer.getValue())));
        if (bytesType != null) {
            converted.putStringProperty(ContentTypes.JMS_PROPERTY, bytesType.toString());
        }
        // With this property, Artemis would decompress the body to whatever size another property declares.
        converted.removeProperty(Message.HDR_LARGE_COMPRESSED);
        converted.removeProperty(Message.HDR_LARGE_BODY_SIZE);
        // A client would take the message for an end marker and skip it.
        converted.removeProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE);
        // STOMP and OpenWire consumers would otherwise see this property.
        converted.removeProperty(InternalProperties.ENQUEUED);
        converted.removeProperty(InternalProperties.TOPIC);
        converted.removeProperty(SQS_ANNOTATION);
        if (head != null && head.getMessageId() != null) {
            ids.assignSubstituteId(head.getMessageId(), head.getReplyTo() != null, converted);
        }
        return converted;
    }

    private static boolean isBytesMessage(AMQPMessage message) {
        return AMQPMessageBrokerAccessor.getMessageAnnotationProperty(message, AMQPMessageSupport.JMS_MSG_TYPE)
                        instanceof Byte type
                && type == AMQPMessageSupport.JMS_BYTES_MESSAGE;
    }

    /**
     * Converts annotation values where needed. Artemis itself encodes most types that core messages lack, so that an
     * AMQP consumer gets the original value back.
     */
    private static Map<Symbol, Object> annotations(@Nullable Map<?, ?> values) {
        var converted = new HashMap<Symbol, Object>();
        if (values != null) {
            values.forEach((name, value) -> {
                var key = String.valueOf(name);
                var known = annotation(value);
                if (!TIMES.contains(key) || known instanceof Number) {
                    converted.put(Symbol.valueOf(key), known);
                }
            });
        }
        return converted;
    }

    private static @Nullable Object annotation(@Nullable Object value) {
        return value instanceof Binary || value instanceof Number ? CoreValueConverter.of(value) : value;
    }

    private static @Nullable Section body(List<Section> sections) {
        if (sections.isEmpty()) {
            return null;
        }
        var first = sections.get(0);
        if (first instanceof AmqpValue value) {
            return value(value);
        }
        return first instanceof Data ? joinedData(sections) : joinedSequence(sections);
    }

    private static Section value(AmqpValue section) {
        var value = section.getValue();
        if (value instanceof List<?> list) {
            return new AmqpValue(items(list));
        }
        if (value instanceof Map<?, ?> map) {
            requireRoomForJson(map.values());
            return new AmqpValue(CoreValueConverter.map(map));
        }
        return section;
    }

    private static Section joinedData(List<Section> sections) {
        if (sections.size() == 1) {
            return sections.get(0);
        }
        var bytes = new ByteArrayOutputStream();
        for (var section : sections) {
            if (section instanceof Data data && data.getValue() != null) {
                bytes.writeBytes(CoreValueConverter.bytes(data.getValue()));
            }
        }
        return new Data(new Binary(bytes.toByteArray()));
    }

    private static Section joinedSequence(List<Section> sections) {
        var joined = new ArrayList<Object>();
        for (var section : sections) {
            if (section instanceof AmqpSequence sequence && sequence.getValue() != null) {
                List<?> values = sequence.getValue();
                joined.addAll(values);
            }
        }
        return new AmqpSequence(items(joined));
    }

    /** Nested values become JSON, whose limit must hold for all of them together. */
    private static void requireRoomForJson(Collection<?> values) {
        var nested = values.stream()
                .filter(value -> !(value instanceof String || value instanceof Binary || value instanceof Number))
                .toList();
        if (nested.size() > 1) {
            JsonValueRenderer.of(nested);
        }
    }

    private static List<Object> items(List<?> values) {
        requireRoomForJson(values);
        var items = new ArrayList<Object>();
        values.forEach(value -> items.add(CoreValueConverter.of(value)));
        return items;
    }
}
