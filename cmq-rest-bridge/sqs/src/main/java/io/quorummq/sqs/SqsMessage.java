/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqException;
import io.quorummq.core.Digests;
import io.quorummq.core.json.Json;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.message.ReservedProperties;
import io.quorummq.rest.json.JsonValues;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A message as SQS clients see it, and its mapping to a stored one. What properties cannot express is in the message's
 * annotation. That is just the nonce if there is nothing else, and otherwise a JSON object with these members:
 *
 * <ul>
 *   <li>{@code n}: the nonce
 *   <li>{@code s}: the system attributes
 *   <li>{@code a}: for each attribute that differs from its property, a list of its type and, unless the property has
 *       the same text, its value. An attribute with a reserved name has no property.
 *   <li>{@code b}: present if the body was Base64, and is stored as bytes
 * </ul>
 *
 * @param system the system attributes that the sender has given
 * @param nonce keeps the {@linkplain #id IDs} of different clusters apart, which count their messages alike
 */
record SqsMessage(
        String body, SortedMap<String, MessageAttribute> attributes, Map<String, String> system, String nonce) {
    static final String GROUP = "MessageGroupId";
    static final String DEDUPLICATION = "MessageDeduplicationId";

    /** Limits the attributes that neither plugins nor rate limits see. */
    private static final int HIDDEN_BYTES_MAX = 4096;

    // The attributes of Amazon's JMS library.
    private static final String BODY_TYPE = "JMS_SQSMessageType";
    private static final String CORRELATION = "JMS_SQSCorrelationID";
    private static final MessageAttribute BYTES = MessageAttribute.ofText("byte");

    /** Returns the message's ID, which is a UUID because Spring Cloud AWS parses it. */
    String id(MessageId origin) {
        return UUID.nameUUIDFromBytes((nonce + " " + origin).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    String digest() {
        return Digests.md5Hex(body.getBytes(StandardCharsets.UTF_8));
    }

    int size() {
        return MessageSize.ofText(body) + MessageAttribute.sizeOf(attributes);
    }

    /**
     * Returns the message to store.
     *
     * @param isOrdered whether its group is a message group. In other queues, SQS delivers the messages of a group in parallel.
     */
    NewMessage toStored(Duration delay, boolean isOrdered) {
        var hidden = new HashMap<>(attributes);
        hidden.entrySet().removeIf(entry -> !isHidden(entry.getKey(), entry.getValue()));
        var hiddenBytes = MessageAttribute.sizeOf(hidden);
        if (hiddenBytes > HIDDEN_BYTES_MAX) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(
                    "bytes of " + hidden.keySet(),
                    hiddenBytes,
                    "up to " + HIDDEN_BYTES_MAX + " for attributes with reserved names");
        }
        var metadata = MessageMetadata.builder();
        var notes = new TreeMap<String, List<String>>();
        attributes.forEach((name, attribute) -> {
            var property = attribute.toProperty();
            if (isHidden(name, attribute)) {
                notes.put(name, List.of(attribute.type(), attribute.value()));
                return;
            }
            metadata.property(name, property);
            if (!MessageAttribute.of(property).equals(attribute)) {
                notes.put(
                        name,
                        property.text().equals(attribute.value())
                                ? List.of(attribute.type())
                                : List.of(attribute.type(), attribute.value()));
            }
        });
        Optional.ofNullable(attributes.get(CORRELATION)).ifPresent(id -> metadata.correlationId(id.value()));
        metadata.groupId(isOrdered ? system.get(GROUP) : null);
        var isBytes = BYTES.equals(attributes.get(BODY_TYPE)) && isCanonicalBase64(body);
        var annotation = new LinkedHashMap<String, Object>(Map.of("n", nonce));
        if (!system.isEmpty()) {
            annotation.put("s", system);
        }
        if (!notes.isEmpty()) {
            annotation.put("a", notes);
        }
        if (isBytes) {
            annotation.put("b", true);
        }
        return new NewMessage(
                body,
                isBytes,
                delay,
                metadata.annotation(annotation.size() == 1 ? nonce : Json.text(annotation))
                        .build());
    }

    /** Returns whether the attribute must not become a property. The trace context is always a string. */
    private static boolean isHidden(String name, MessageAttribute attribute) {
        var isTraceContext = name.equals(MessageMetadata.TRACEPARENT) || name.equals(MessageMetadata.TRACESTATE);
        return ReservedProperties.contains(name)
                || (isTraceContext && !attribute.type().equals("String"));
    }

    private static boolean isCanonicalBase64(String text) {
        try {
            return Base64.getEncoder()
                    .encodeToString(Base64.getDecoder().decode(text))
                    .equals(text);
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    /** Converts a received message of any protocol. */
    static SqsMessage of(Delivery message) {
        var metadata = message.metadata();
        var properties = new HashMap<>(metadata.properties());
        metadata.traceparent().ifPresent(value -> properties.put(MessageMetadata.TRACEPARENT, PropertyValue.of(value)));
        metadata.tracestate().ifPresent(value -> properties.put(MessageMetadata.TRACESTATE, PropertyValue.of(value)));
        var attributes = new TreeMap<String, MessageAttribute>();
        properties.forEach(
                (name, property) -> attributes.put(JsonValues.wellFormed(name), MessageAttribute.of(property)));
        metadata.correlationId()
                .ifPresent(id -> attributes.put(CORRELATION, MessageAttribute.of(PropertyValue.of(id))));
        var isObject = message.isStructured()
                || metadata.contentType()
                        .filter("application/x-java-serialized-object"::equals)
                        .isPresent();
        if (message.isBase64()) {
            attributes.put(BODY_TYPE, isObject ? MessageAttribute.ofText("object") : BYTES);
        }
        var system = new HashMap<String, String>();
        metadata.groupId().ifPresent(group -> system.put(GROUP, group));
        var annotation = metadata.annotation().orElse("");
        // Only an AMQP message has the annotation, and its text comes from UTF-8.
        var body = annotation.isEmpty() ? JsonValues.wellFormed(message.body()) : message.body();
        var plain = new SqsMessage(body, attributes, system, annotation);
        try {
            return annotation.startsWith("{")
                    ? plain.annotated(
                            SqsInput.parse(annotation.getBytes(StandardCharsets.UTF_8)), properties, message.isBase64())
                    : plain;
        } catch (CmqException | IllegalArgumentException | NoSuchElementException notOurs) {
            return plain; // An AMQP client can set any annotation.
        }
    }

    private SqsMessage annotated(SqsInput annotation, Map<String, PropertyValue> properties, boolean isBase64) {
        var restored = new TreeMap<>(attributes);
        var notes = annotation.object("a");
        for (var name : notes.names()) {
            var note = notes.texts(name);
            var property = properties.get(name);
            var noted = new MessageAttribute(
                    note.getFirst(), note.size() == 1 && property != null ? property.text() : note.getLast());
            // A plugin or an operator may have changed or removed the property.
            if (isHidden(name, noted) || noted.toProperty().equals(property)) {
                var _ = noted.bytes();
                restored.put(name, noted);
            }
        }
        var allSystem = new HashMap<>(annotation.object("s").asTexts());
        allSystem.putAll(system);
        var needsEncoding = annotation.members().containsKey("b") && !isBase64;
        return new SqsMessage(
                needsEncoding ? Base64.getEncoder().encodeToString(body.getBytes(StandardCharsets.UTF_8)) : body,
                restored,
                allSystem,
                annotation.required("n"));
    }
}
