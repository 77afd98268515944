/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes AMQP 1.0 from its specification, without the codec that the broker uses. All encodings of a value give equal
 * objects. The types that JMS also has become those of Java, and binary becomes a {@link ByteBuffer}.
 */
final class AmqpDecoder {
    /** The symbolic descriptors of the sections, whose numeric ones begin at {@link #FIRST_SECTION}. */
    static final List<String> SECTIONS = List.of(
            "amqp:header:list",
            "amqp:delivery-annotations:map",
            "amqp:message-annotations:map",
            "amqp:properties:list",
            "amqp:application-properties:map",
            "amqp:data:binary",
            "amqp:amqp-sequence:list",
            "amqp:amqp-value:*",
            "amqp:footer:map");

    static final int FIRST_SECTION = 0x70;

    private static final List<String> HEADER = List.of("durable", "priority", "ttl");
    static final List<String> PROPERTIES = List.of(
            "message-id",
            "user-id",
            "to",
            "subject",
            "reply-to",
            "correlation-id",
            "content-type",
            "content-encoding",
            "absolute-expiry-time",
            "creation-time",
            "group-id",
            "group-sequence",
            "reply-to-group-id");

    private AmqpDecoder() {}

    static Content message(ByteBuffer encoded) {
        var in = encoded.duplicate();
        var content = new Content();
        var body = new ArrayList<Described>();
        while (in.hasRemaining()) {
            var start = in.position();
            var section = (Described) value(in);
            var name = section.descriptor() instanceof Symbol symbol
                    ? symbol.text()
                    : SECTIONS.get(((Scalar) section.descriptor()).bits().intValueExact() - FIRST_SECTION);
            var kind = name.split(":", -1)[1];
            if (!kind.equals("header") && !kind.endsWith("annotations")) {
                var bytes = new byte[in.position() - start];
                in.get(start, bytes);
                content.put(Content.ENCODED + kind + " " + body.size(), ByteBuffer.wrap(bytes));
            }
            switch (kind) {
                case "header" -> putFields(HEADER, (List<?>) section.value(), content);
                case "properties" -> putFields(PROPERTIES, (List<?>) section.value(), content);
                case "application-properties" ->
                    ((Map<?, ?>) section.value()).forEach((key, value) -> content.putProperty((String) key, value));
                case "message-annotations", "footer" ->
                    ((Map<?, ?>) section.value())
                            .forEach((key, value) -> content.parts().put(kind + " " + key, value));
                case "delivery-annotations" -> {} // They are meant for the broker.
                default -> body.add(new Described(kind, section.value()));
            }
        }
        return content.put("sections", body).withBody(body.isEmpty() ? null : joined(body));
    }

    private static void putFields(List<String> names, List<?> values, Content content) {
        for (var i = 0; i < Math.min(names.size(), values.size()); i++) {
            content.put(names.get(i), values.get(i));
        }
    }

    private static @Nullable Object joined(List<Described> body) {
        var values = body.stream().map(Described::value);
        return switch ((String) body.get(0).descriptor()) {
            case "data" ->
                ByteBuffer.wrap(AmqpGrammar.join(
                        values.map(data -> ((ByteBuffer) data).array()).toList()));
            case "amqp-sequence" ->
                values.flatMap(list -> ((List<?>) list).stream()).toList();
            default -> body.get(0).value();
        };
    }

    private static @Nullable Object value(ByteBuffer in) {
        var code = in.get() & 0xff;
        return code == 0 ? new Described(value(in), value(in)) : value(code, in);
    }

    /** Returns the number of bytes after a format code: those of the value, or from 0xa0 on those of its size. */
    static int width(int code) {
        return code < 0xa0 ? (1 << ((code >> 4) - 4)) / 2 : (code & 0x10) == 0 ? 1 : 4;
    }

    private static @Nullable Object value(int code, ByteBuffer in) {
        var bytes = new byte[Objects.checkIndex(code < 0xa0 ? width(code) : size(code, in), in.remaining() + 1)];
        in.get(bytes);
        var data = ByteBuffer.wrap(bytes);
        return switch (code) {
            case 0x40 -> null;
            case 0x41, 0x42 -> code == 0x41;
            case 0x56 -> data.get() != 0;
            case 0x50 -> new Scalar("ubyte", bytes);
            case 0x60 -> new Scalar("ushort", bytes);
            case 0x43, 0x52, 0x70 -> new Scalar("uint", bytes);
            case 0x44, 0x53, 0x80 -> new Scalar("ulong", bytes);
            case 0x51 -> data.get();
            case 0x61 -> data.getShort();
            case 0x54, 0x71 -> new BigInteger(bytes).intValue();
            case 0x55, 0x81 -> new BigInteger(bytes).longValue();
            case 0x72 -> data.getFloat();
            case 0x82 -> data.getDouble();
            case 0x74, 0x84, 0x94 -> new Scalar("decimal" + 8 * bytes.length, bytes);
            case 0x73 -> data.getShort() == 0 ? data.getChar() : new Scalar("char", bytes);
            case 0x83 -> new Scalar("timestamp", bytes);
            case 0x98 -> new UUID(data.getLong(), data.getLong());
            case 0xa0, 0xb0 -> data;
            case 0xa1, 0xb1 -> new String(bytes, UTF_8);
            case 0xa3, 0xb3 -> new Symbol(new String(bytes, UTF_8));
            case 0x45 -> List.of();
            case 0xc0, 0xd0 -> items(size(code, data), data, () -> value(data));
            case 0xc1, 0xd1 -> map(items(size(code, data), data, () -> value(data)));
            case 0xe0, 0xf0 -> array(size(code, data), data);
            default -> throw new IllegalArgumentException("unknown format code " + code);
        };
    }

    private static int size(int code, ByteBuffer in) {
        var size = width(code) == 1 ? in.get() & 0xff : in.getInt();
        return Objects.checkIndex(size, 64 << 20);
    }

    private static List<Object> items(int count, ByteBuffer in, Supplier<Object> next) {
        var items = new ArrayList<Object>();
        while (items.size() < count) {
            items.add(next.get());
        }
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("the size of a compound value exceeds that of its items");
        }
        return items;
    }

    static Map<Object, Object> map(List<Object> items) {
        var map = new LinkedHashMap<Object, Object>();
        for (var i = 0; i < items.size(); i += 2) {
            map.put(items.get(i), items.get(i + 1));
        }
        return map;
    }

    private static Array array(int count, ByteBuffer in) {
        return new Array(items(count, in, constructor(in)));
    }

    /** Reads the constructor that the elements of an array share. */
    private static Supplier<Object> constructor(ByteBuffer in) {
        var code = in.get() & 0xff;
        if (code != 0) {
            return () -> value(code, in);
        }
        var descriptor = value(in);
        var described = constructor(in);
        return () -> new Described(descriptor, described.get());
    }

    /** A value of fixed width for which Java has no type. */
    record Scalar(String type, BigInteger bits) {
        Scalar(String type, byte[] bytes) {
            this(type, new BigInteger(1, bytes));
        }

        @Override
        public String toString() {
            return type + ":0x" + bits.toString(16);
        }
    }

    record Symbol(String text) {}

    record Described(@Nullable Object descriptor, @Nullable Object value) {}

    record Array(List<Object> items) {}
}
