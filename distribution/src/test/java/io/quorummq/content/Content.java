/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.content.AmqpDecoder.Scalar;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a message in any protocol: its body, its fields under their AMQP names, and entries such as
 * {@code property color}. The first word of a name is the kind of the part.
 */
record Content(Map<String, Object> parts) {
    static final String BODY = "body";
    static final String PROPERTY = "property ";

    /** The beginning of the names of the sections of a bare AMQP message and its footer, as bytes. */
    static final String ENCODED = "encoded-";

    /** The field for the time to live in milliseconds. */
    static final String TTL = "ttl";

    /** The property that has the number of a generated message. */
    static final String NUMBER = "n";

    /** The beginning of the names of all other generated properties. */
    static final String GENERATED = "v_";

    private static final int SHOWN_CHARACTERS_MAX = 300;

    Content() {
        this(new LinkedHashMap<>());
    }

    Content withBody(@Nullable Object body) {
        parts.put(BODY, body);
        return this;
    }

    /** Sets a field, unless the value is null. */
    Content put(String field, @Nullable Object value) {
        if (value != null) {
            parts.put(field, value);
        }
        return this;
    }

    /** Sets a property, unless it is one that brokers and client libraries add. */
    void putProperty(String name, @Nullable Object value) {
        var own = name.replaceFirst("^mqtt\\.ordered\\.user\\.property\\.\\d+\\.", "");
        if (own.equals(NUMBER) || own.startsWith(GENERATED)) {
            parts.put(PROPERTY + own, value);
        }
    }

    @Nullable
    Object body() {
        return parts.get(BODY);
    }

    @Nullable
    String text(String field) {
        return (String) parts.get(field);
    }

    Map<String, Object> properties() {
        var properties = new LinkedHashMap<String, Object>();
        parts.forEach((name, value) -> {
            if (name.startsWith(PROPERTY)) {
                properties.put(name.substring(PROPERTY.length()), value);
            }
        });
        return properties;
    }

    /** A message without properties has its number in the correlation id, and only message 0 may have neither. */
    int number() {
        var number = parts.getOrDefault(PROPERTY + NUMBER, parts.get("correlation-id"));
        return number instanceof String text && text.matches("#\\d+") ? Integer.parseInt(text.substring(1)) : 0;
    }

    @Override
    public String toString() {
        return parts.entrySet().stream()
                .filter(part -> !part.getKey().startsWith(ENCODED))
                .map(part -> show(part.getKey()) + "=" + show(part.getValue()))
                .collect(Collectors.joining(", "));
    }

    /** Shows a part as it was sent in this message, and as it was delivered. */
    String difference(String name, Content delivery) {
        var got = delivery.parts.get(name);
        return "%s%n      sent %s%n      got  %s (%s)"
                .formatted(show(name), show(parts.get(name)), show(got), typeOf(got));
    }

    static String typeOf(@Nullable Object value) {
        return value instanceof Scalar scalar
                ? scalar.type()
                : value instanceof List
                        ? "List"
                        : value instanceof Map
                                ? "Map"
                                : value instanceof ByteBuffer
                                        ? "binary"
                                        : value == null
                                                ? "null"
                                                : value.getClass().getSimpleName();
    }

    /** Returns the beginning of a value in printable ASCII. */
    static String show(@Nullable Object value) {
        var text = value instanceof ByteBuffer bytes ? HexFormat.of().formatHex(bytes.array()) : String.valueOf(value);
        return text.chars()
                .limit(SHOWN_CHARACTERS_MAX)
                .mapToObj(c -> c < ' ' || c > '~' ? "\\u%04x".formatted(c) : Character.toString(c))
                .collect(Collectors.joining(
                        "", "", text.length() > SHOWN_CHARACTERS_MAX ? "... (" + text.length() + ")" : ""));
    }

    /** The body of an {@code ObjectMessage}. */
    record Serialized(String object) {
        byte[] bytes() {
            var bytes = new ByteArrayOutputStream();
            try (var out = new ObjectOutputStream(bytes)) {
                out.writeObject(object);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }
    }

    /** The body of a core message without a type, as clients of the Core API send it: bytes or one string. */
    record Untyped(Object value) {
        byte[] bytes() {
            if (value instanceof ByteBuffer bytes) {
                return bytes.array();
            }
            var text = SimpleString.of((String) value).getData();
            return ByteBuffer.allocate(5 + text.length)
                    .put((byte) 1)
                    .putInt(text.length)
                    .put(text)
                    .array();
        }
    }
}
