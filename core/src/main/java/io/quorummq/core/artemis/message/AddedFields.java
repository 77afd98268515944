/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.qpid.proton.amqp.Symbol;
import org.jspecify.annotations.Nullable;

/**
 * Lists the properties, headers and annotations that the broker adds to a message, and takes them out of a client's send. A
 * client that sends on what it has received sends a new message, which they must not affect. The messages of other brokers
 * keep them. The duplicate ids that the JMS adapter adds are left to {@code ForwardedSendIds}.
 */
public final class AddedFields {
    /** The beginnings of the names of message annotations. */
    private static final String[] ANNOTATIONS = {
        // The new message would count as a dead letter, and be redriven to the queue of the old one.
        "x-opt-ORIG-",
        "x-opt-DEAD-LETTER-",
        "x-opt-ACTUAL-EXPIRY",
        AMQPMessageSupport.X_OPT_INGRESS_TIME,
        // The ids of mirrors, and the hop count at which federation stops.
        "x-opt-amq-"
    };

    /** The beginnings of the names of properties. */
    private static final String[] PROPERTIES = Stream.concat(
                    Stream.of(
                            // These correspond to the annotations.
                            "_AMQ_ORIG_",
                            "_AMQ_DEAD_LETTER_",
                            "_AMQ_ACTUAL_EXPIRY",
                            "_AMQ_INGRESS_TIMESTAMP",
                            "_AMQ_Hops",
                            "_AMQ_Fed_Hops",
                            // The converters would prefer the first producer's id to the new one.
                            "NATIVE_MESSAGE_ID",
                            "__HDR_",
                            // A consumer's library may reject a message for this count.
                            "JMSXDeliveryCount",
                            // These describe how the old message was addressed and stored.
                            "_AMQ_PREFIX",
                            "mqtt.message.retain",
                            // The first producer's id would hide the message from its no-local consumers. The broker's
                            // internal properties begin with this name too.
                            "__AMQ_CID"),
                    Stream.concat(Stream.of(ANNOTATIONS), Stream.of("x-opt-routing-type", "x-opt-delivery-"))
                            .map(AMQPMessageSupport.JMS_AMQP_MESSAGE_ANNOTATION_PREFIX::concat))
            .toArray(String[]::new);

    /** It marks the fields of MQTT as present, so it stays. With 0, MQTT subscribers could lose the new message. */
    private static final String QOS = "mqtt.qos.level";

    private static final String DUPLICATE_ID = Message.HDR_DUPLICATE_DETECTION_ID.toString();

    /** A message in whose head none of these occurs needs no decoding. */
    private static final String[] STEMS = Stream.concat(Stream.of(PROPERTIES), Stream.of(QOS))
            .map(name -> name.substring(0, 5))
            .distinct()
            .toArray(String[]::new);

    /** The headers that identify a delivery. An application may use one of these names, but hardly the first two. */
    private static final List<String> STOMP_DELIVERY =
            List.of("subscription", "message-id", "ack", "redelivered", "timestamp");

    /** The headers of a SEND frame that Artemis stores, although they would redirect the next send. */
    private static final List<SimpleString> STOMP_SEND =
            List.of(SimpleString.of("destination-type"), SimpleString.of("transaction"));

    private AddedFields() {}

    /** Returns the changes that the properties of a send need. The value null means that a property is to be removed. */
    public static Map<String, @Nullable Object> changesOf(Map<?, ?> properties) {
        if (!hasAny(properties.keySet(), STEMS)) {
            return Map.of();
        }
        var changes = new HashMap<String, @Nullable Object>();
        for (var name : properties.keySet()) {
            if (startsWithAny(name, PROPERTIES)) {
                changes.put(name.toString(), null);
            }
        }
        // For an OpenWire producer with failover, Artemis makes the message id the duplicate id.
        var id = properties.get(OpenWire.MESSAGE_ID);
        if (id != null && id.toString().equals(String.valueOf(properties.get(DUPLICATE_ID)))) {
            changes.put(DUPLICATE_ID, null);
        }
        if ("0".equals(String.valueOf(properties.get(QOS)))) {
            changes.put(QOS, 1);
        }
        return changes;
    }

    /** Cleans the message of a core client, except for the connection id, which the JMS library sets itself. */
    public static void removeFrom(CoreMessage message) {
        var suspects = new HashMap<String, Object>(0);
        message.getProperties().forEach((name, value) -> {
            if (startsWithAny(name, STEMS)
                    && !name.equals(MessageUtil.CONNECTION_ID_PROPERTY_NAME)
                    && (startsWithAny(name, PROPERTIES) || isConsulted(name))) {
                suspects.put(name.toString(), value);
            }
        });
        changesOf(suspects).forEach((name, value) -> {
            if (value == null) {
                // Unlike removeProperty, this notices a property whose value is null.
                message.getProperties().removeProperty(SimpleString.of(name));
                message.messageChanged();
            } else {
                message.putObjectProperty(name, value);
            }
        });
    }

    private static boolean isConsulted(SimpleString name) {
        return QOS.contentEquals(name) || DUPLICATE_ID.contentEquals(name);
    }

    /** Cleans the message of an AMQP client. It leaves a malformed one to the step that rejects it. */
    public static void removeFrom(AMQPMessage message) {
        Map<String, @Nullable Object> changes;
        try {
            message.getTimestamp(); // Decodes the header and the annotations.
            changes = changesOf(suspectProperties(message));
        } catch (RuntimeException | StackOverflowError malformed) {
            return;
        }
        changes.forEach((name, value) -> {
            if (value == null) {
                message.removeProperty(name);
            } else {
                message.putObjectProperty(name, value);
            }
        });
        var isChanged = !changes.isEmpty();
        var annotations = AMQPMessageBrokerAccessor.getDecodedMessageAnnotations(message);
        if (annotations != null && annotations.getValue() != null) {
            Set<?> names = annotations.getValue().keySet();
            isChanged |= names.removeIf(name -> startsWithAny(name, ANNOTATIONS));
        }
        var header = AMQPMessageBrokerAccessor.getCurrentHeader(message);
        if (header != null
                && header.getDeliveryCount() != null
                && header.getDeliveryCount().intValue() != 0) {
            header.setDeliveryCount(null);
            isChanged = true;
        }
        if (isChanged) {
            MessageEncoding.update(message);
        }
    }

    /** Does not keep decoded properties in a small message, where they would add to its memory in the queue. */
    private static Map<?, ?> suspectProperties(AMQPMessage message) {
        if (message.isLargeMessage()) {
            message.containsProperty(QOS); // Decodes them.
        }
        var section = AMQPMessageBrokerAccessor.getDecodedApplicationProperties(message);
        if (section == null
                && message instanceof AMQPStandardMessage small
                && BareSections.mayHaveProperty(small, STEMS)) {
            section = message.getApplicationProperties();
        }
        return section == null || section.getValue() == null ? Map.of() : section.getValue();
    }

    /**
     * Removes the annotation for the kind of destination that this client does not set itself. A JMS library sends on the
     * broker's {@code x-opt-routing-type}, and any other client the {@code x-opt-jms-dest} of a producer or a conversion.
     * The other clients can set the former, so it is {@linkplain #showsRoutingType not delivered} to them.
     */
    public static void removeStaleRouting(AMQPMessage message, AmqpPeer sender) {
        var stale = sender == AmqpPeer.JMS
                ? AMQPMessageSupport.ROUTING_TYPE
                : AMQPMessageSupport.JMS_DEST_TYPE_MSG_ANNOTATION;
        if (sender != AmqpPeer.BROKER && has(message, stale)) {
            message.removeAnnotation(SimpleString.of(stale.toString()));
            MessageEncoding.update(message);
        }
    }

    /** Returns whether a consumer would get the annotation {@code x-opt-routing-type} with the stored message. */
    public static boolean showsRoutingType(AMQPMessage stored) {
        // The message of an HTTP caller has it only in memory.
        return has(stored, AMQPMessageSupport.ROUTING_TYPE)
                && (!(stored instanceof AMQPStandardMessage small)
                        || BareSections.mayHaveProperty(small, AMQPMessageSupport.ROUTING_TYPE.toString()));
    }

    private static boolean has(AMQPMessage message, Symbol annotation) {
        return AMQPMessageBrokerAccessor.getMessageAnnotationProperty(message, annotation) != null;
    }

    /** Cleans the headers of a STOMP frame, before Artemis converts it. */
    public static void removeFromFrame(Map<String, String> headers) {
        changesOf(headers)
                .forEach((name, value) -> headers.compute(name, (key, old) -> value == null ? null : value.toString()));
        headers.remove("_AMQ_ROUTING_TYPE"); // It would override the destination's.
        var due = headers.remove("_AMQ_SCHED_DELIVERY"); // It would be stored as text, and then rejected.
        if (due != null && !headers.containsKey("AMQ_SCHEDULED_DELAY")) {
            headers.putIfAbsent("AMQ_SCHEDULED_TIME", due);
        }
        if (headers.containsKey("JMSXGroupID")) {
            headers.remove("_AMQ_GROUP_ID"); // It would override a group that the sender has changed.
        }
        if (headers.containsKey(STOMP_DELIVERY.get(0)) && headers.containsKey(STOMP_DELIVERY.get(1))) {
            STOMP_DELIVERY.forEach(headers::remove);
        }
    }

    /** Cleans the message that Artemis has converted from a STOMP frame. */
    public static void removeFrameHeaders(Message converted) {
        STOMP_SEND.forEach(converted::removeProperty);
    }

    /** Returns whether a header must be left out of the MESSAGE frame for a message, because a SEND frame would act on it. */
    public static boolean actsOnSend(String header, Message message) {
        return switch (header) {
            case "destination-type" -> true;
            case "transaction", "receipt" -> message.getUserID() == null && message.containsProperty("destination");
            default -> false;
        };
    }

    private static boolean hasAny(Set<?> names, String[] prefixes) {
        for (var name : names) {
            if (startsWithAny(name, prefixes)) {
                return true;
            }
        }
        return false;
    }

    private static boolean startsWithAny(@Nullable Object name, String[] prefixes) {
        if (name instanceof CharSequence text) {
            for (var prefix : prefixes) {
                var matched = 0;
                var length = prefix.length() <= text.length() ? prefix.length() : 0;
                while (matched < length && text.charAt(matched) == prefix.charAt(matched)) {
                    matched++;
                }
                if (matched == prefix.length()) {
                    return true;
                }
            }
        }
        return false;
    }
}
