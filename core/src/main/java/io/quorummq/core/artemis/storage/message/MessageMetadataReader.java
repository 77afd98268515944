/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.message.convert.ContentTypes;
import io.quorummq.core.artemis.message.convert.CoreValueConverter;
import io.quorummq.core.artemis.message.convert.InternalProperties;
import io.quorummq.core.artemis.message.convert.MqttFields;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.message.Publication;
import io.quorummq.core.message.ReplyTo;
import io.quorummq.core.message.ReservedProperties;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageIdHelper;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the header fields and application properties of a stored message of any protocol. It never reads the file of a
 * large message, and never fails.
 */
public final class MessageMetadataReader {
    /** The limits of the result. They exceed those of a send, so only messages of other protocols can reach them. */
    public static final int BYTES_MAX = 64 << 10;

    public static final int PROPERTIES_MAX = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(MessageMetadataReader.class);
    private static final String ULONG_ID = AMQPMessageIdHelper.JMS_ID_PREFIX + AMQPMessageIdHelper.AMQP_ULONG_PREFIX;
    private static final SimpleString STOMP_DESTINATION = SimpleString.of("destination");

    /** The headers of a STOMP frame that Artemis stores as properties although they only concern the frame. */
    private static final Set<String> STOMP_FRAME_HEADERS =
            Set.of("destination", "destination-type", "content-length", "receipt", "transaction");

    /** The prefixes with which core messages state the kind of a reply address, and whether each means a topic. */
    private static final Map<String, Boolean> REPLY_PREFIXES = Map.of(
            "queue://", false,
            "temp-queue://", false,
            "topic://", true,
            "temp-topic://", true);

    private final MessageMetadata.Builder metadata = MessageMetadata.builder();
    private int bytesLeft = BYTES_MAX;
    private int omittedCount;
    private boolean isForDelivery;
    private @Nullable Object tags;
    private @Nullable Object routingKey;

    private MessageMetadataReader() {}

    /**
     * Returns the metadata, or {@link MessageMetadata#NONE} if the message has nothing but a body and an id. Reply
     * addresses include the prefix of their tenant.
     */
    public static MessageMetadata read(Message message) {
        return new MessageMetadataReader().read(message, true);
    }

    /** Works like {@link #read} for a consumer, which gets the annotation and all attributes of an SQS message. */
    static MessageMetadata readForDelivery(Message message) {
        var reader = new MessageMetadataReader();
        reader.isForDelivery = true;
        return reader.read(message, true);
    }

    /** Works like {@link #read}, but leaves out the {@link Publication}. */
    public static MessageMetadata readFields(Message message) {
        return new MessageMetadataReader().read(message, false);
    }

    private MessageMetadata read(Message message, boolean includesPublication) {
        try {
            var fields = readAll(message);
            return includesPublication ? withPublication(fields, message) : fields;
        } catch (RuntimeException e) {
            LOG.debug("The metadata of message {} cannot be decoded completely", message.getMessageID(), e);
            return metadata.omittedCount(omittedCount + 1).build();
        }
    }

    private MessageMetadata readAll(Message message) {
        if (message.getExpiration() > 0) {
            metadata.expiration(Instant.ofEpochMilli(message.getExpiration()));
        }
        metadata.groupId(text(groupId(message)));
        if (message instanceof AMQPMessage amqp) {
            readAmqp(amqp);
        } else {
            readCore(message);
        }
        // MQTT has no priority, and Artemis leaves that of its messages at 0.
        if (message.getPriority() != 0 || message instanceof AMQPMessage || !MqttFields.isFromMqtt(message)) {
            metadata.priority(Math.clamp(message.getPriority(), 0, MessageMetadata.PRIORITY_MAX));
        }
        if (omittedCount == 0 && metadata.build().isEmpty()) {
            return MessageMetadata.NONE;
        }
        return metadata.producerMessageId(text(producerMessageId(message)))
                .omittedCount(omittedCount)
                .build();
    }

    private MessageMetadata withPublication(MessageMetadata fields, Message message) {
        var topic = SourceTopic.of(message);
        if (topic == null && routingKey == null && tags == null) {
            return fields;
        }
        var publication = new Publication(
                Optional.ofNullable(text(topic)),
                Optional.ofNullable(text(routingKey)),
                Optional.ofNullable(text(tags)).map(Publication::tagsIn).orElse(List.of()));
        return metadata.publication(publication).omittedCount(omittedCount).build();
    }

    private void readAmqp(AMQPMessage message) {
        if (isForDelivery
                && AMQPMessageBrokerAccessor.getMessageAnnotationProperty(message, InternalProperties.SQS_ANNOTATION)
                        instanceof String annotation) {
            bytesLeft += Limits.DEFAULT.messageBytes();
            metadata.annotation(text(annotation));
        }
        var head = AMQPMessageBrokerAccessor.getCurrentProperties(message);
        if (head != null) {
            var kind = AMQPMessageBrokerAccessor.getMessageAnnotationProperty(
                    message, AMQPMessageSupport.JMS_REPLY_TO_TYPE_MSG_ANNOTATION);
            var isTopic = kind instanceof Number number
                    && (number.byteValue() == AMQPMessageSupport.TOPIC_TYPE
                            || number.byteValue() == AMQPMessageSupport.TEMP_TOPIC_TYPE);
            metadata.replyTo(replyTo(head.getReplyTo(), isTopic))
                    .correlationId(correlationId(
                            AMQPMessageIdHelper.INSTANCE.toCorrelationIdStringOrBytes(head.getCorrelationId()),
                            head.getReplyTo() != null))
                    .type(text(head.getSubject()))
                    .contentType(text(head.getContentType()));
        }
        var properties = AMQPMessageBrokerAccessor.getDecodedApplicationProperties(message);
        if (properties == null && !message.isLargeMessage()) {
            // Unlike the other accessors, this one does not keep the decoded properties in the message.
            properties = message.getApplicationProperties();
        }
        if (properties != null && properties.getValue() != null) {
            var values = CoreValueConverter.map(properties.getValue());
            // An AMQP client has received an MQTT message and sent it on.
            if (values.containsKey(MQTTUtil.MQTT_QOS_LEVEL_KEY.toString())) {
                readMqttFields(message, head == null ? new Properties() : head);
                MqttFields.userProperties(message).forEach(values::putIfAbsent);
            }
            tags = values.get(Publication.TAGS);
            routingKey = values.get(Publication.ROUTING_KEY);
            addProperties(values);
        }
    }

    /** Fills the fields that the AMQP client has left empty. */
    private void readMqttFields(AMQPMessage message, Properties head) {
        var responseAddress = MqttFields.responseAddress(message);
        if (head.getReplyTo() == null) {
            metadata.replyTo(replyTo(responseAddress, true));
        }
        if (head.getCorrelationId() == null) {
            metadata.correlationId(correlationId(
                    MqttFields.correlationId(message), head.getReplyTo() != null || responseAddress != null));
        }
        if (head.getContentType() == null) {
            metadata.contentType(text(ContentTypes.of(message)));
        }
    }

    private void readCore(Message message) {
        var address = message.getObjectProperty(MessageUtil.REPLYTO_HEADER_NAME);
        var replyTo = address != null ? replyTo(address, false) : replyTo(MqttFields.responseAddress(message), true);
        var correlationId = message.getCorrelationID();
        metadata.replyTo(replyTo)
                .correlationId(correlationId(
                        correlationId != null ? correlationId : MqttFields.correlationId(message), replyTo != null))
                .type(text(message.getObjectProperty(MessageUtil.TYPE_HEADER_NAME)))
                .contentType(text(ContentTypes.of(message)));
        var isFromStomp = message.getUserID() == null && message.containsProperty(STOMP_DESTINATION);
        var properties = new TreeMap<String, Object>(MqttFields.userProperties(message));
        for (var name : message.getPropertyNames()) {
            var key = name.toString();
            if (!ReservedProperties.contains(key) && !(isFromStomp && STOMP_FRAME_HEADERS.contains(key))) {
                properties.put(key, message.getObjectProperty(name));
            } else if (key.equals(Publication.TAGS)) {
                tags = message.getObjectProperty(name);
            } else if (key.equals(Publication.ROUTING_KEY)) {
                routingKey = message.getObjectProperty(name);
            }
        }
        addProperties(properties);
    }

    /** Adds the properties in the order of their names, so that every receive omits the same ones. */
    private void addProperties(Map<String, Object> all) {
        var properties = new TreeMap<>(all);
        metadata.traceparent(text(properties.remove(MessageMetadata.TRACEPARENT)))
                .tracestate(text(properties.remove(MessageMetadata.TRACESTATE)));
        var count = 0;
        for (var property : properties.entrySet()) {
            if (property.getValue() == null || ReservedProperties.contains(property.getKey())) {
                continue;
            }
            var value = PropertyValue.of(property.getValue());
            var nameBytes = MessageSize.ofText(property.getKey());
            if (count == PROPERTIES_MAX || nameBytes > PropertyValue.NAME_BYTES_MAX) {
                omittedCount++;
            } else if (fits(nameBytes + value.size())) {
                metadata.property(property.getKey(), value);
                count++;
            }
        }
    }

    private @Nullable ReplyTo replyTo(@Nullable Object stored, boolean isTopic) {
        var address = text(stored);
        if (address == null) {
            return null;
        }
        for (var prefix : REPLY_PREFIXES.entrySet()) {
            if (address.startsWith(prefix.getKey())) {
                return new ReplyTo(address.substring(prefix.getKey().length()), prefix.getValue());
            }
        }
        return new ReplyTo(address, isTopic);
    }

    /**
     * Returns a correlation id in the notation of the AMQP JMS mapping, from which a send restores its type. A reply
     * that refers to a numeric message id is the exception: an API caller knows that id as a plain {@code msgId}.
     */
    private @Nullable String correlationId(@Nullable Object stored, boolean isRequest) {
        var id = text(
                stored instanceof byte[] bytes
                        ? AMQPMessageIdHelper.INSTANCE.toMessageIdString(new Binary(bytes))
                        : stored);
        return id != null && !isRequest && id.startsWith(ULONG_ID) ? id.substring(ULONG_ID.length()) : id;
    }

    /** Returns the group id, to which a core producer can give any type. */
    public static @Nullable Object groupId(Message message) {
        return message instanceof AMQPMessage ? message.getGroupID() : message.getObjectProperty(Message.HDR_GROUP_ID);
    }

    /** Returns the JMS or AMQP message id, without decoding the properties of an AMQP message. */
    public static @Nullable String producerMessageId(Message message) {
        return message instanceof AMQPMessage
                ? AMQPMessageIdHelper.INSTANCE.toMessageIdString(message.getUserID())
                : MessageMapper.sentId(message);
    }

    /** Returns a field as text, or null if it is missing, empty or too large. */
    private @Nullable String text(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        var text = PropertyValue.of(value).text();
        return !text.isEmpty() && fits(MessageSize.ofText(text)) ? text : null;
    }

    private boolean fits(int size) {
        if (size > bytesLeft) {
            omittedCount++;
            return false;
        }
        bytesLeft -= size;
        return true;
    }
}
