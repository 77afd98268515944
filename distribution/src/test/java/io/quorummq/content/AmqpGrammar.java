/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates the bytes of one AMQP message from the grammar of the specification, choosing among all encodings. */
final class AmqpGrammar {
    private static final byte[] SIMPLE =
            HexFormat.of().parseHex("404142565060435270445380516154715581728274849473839845a0b0a1b1a3b3");
    private static final byte[] NULL = {0x40};
    private static final int DEPTH = 3;
    private static final long YEAR_2100_MILLIS = 4_102_444_800_000L;

    private final Choices choose;
    private boolean isNearLimit;

    AmqpGrammar(Choices choose) {
        this.choose = choose;
    }

    Specimen message(int number, int size, int delayMillis) {
        // The bulk is usually in the body, and otherwise in one of the four maps.
        var bulk = new int[4];
        if (size < 600_000 && choose.oneIn(6)) {
            bulk[choose.below(bulk.length)] = size;
        }
        var label = string("#" + number);
        var isLabeled = !choose.oneIn(6) && number > 0;
        var annotations = entries(this::annotationKey, bulk[0]);
        if (choose.oneIn(8)) {
            annotations.addAll(List.of(symbol(choose.oneOf("x-opt-jms-msg-type", "x-opt-jms-reply-to")), value(1)));
        }
        if (delayMillis > 0) {
            annotations.addAll(List.of(symbol("x-opt-delivery-delay"), fixed(0x81, delayMillis)));
        }
        var properties = entries(position -> string(choose.name(position)), bulk[1]);
        properties.addAll(List.of(string(Content.NUMBER), label));
        if (choose.oneIn(20)) {
            properties.addAll(List.of(string(choose.reservedName()), choose.oneOf(any(0x41), value(0))));
        }
        var head = join(
                section(0x70, !choose.oneIn(5), header()),
                section(0x71, choose.oneIn(4), compound(0xc1, entries(this::annotationKey, bulk[2]))),
                section(0x72, delayMillis > 0 || !choose.oneIn(4), compound(0xc1, annotations)),
                section(0x73, (!isLabeled && number > 0) || choose.oneIn(2), properties(isLabeled ? null : label)),
                section(0x74, isLabeled, compound(0xc1, properties)));
        // A message whose other sections exceed a limit is rejected.
        isNearLimit = false;
        var footer = choose.oneIn(4)
                ? section(0x78, true, compound(0xc1, entries(this::annotationKey, bulk[3])))
                : new byte[0];
        // A body section takes 8 bytes in its usual encoding.
        var body = head.length > 0 && choose.oneIn(25)
                ? new byte[0]
                : body(Math.max(choose.length(), size - head.length - footer.length - 8));
        var encoded = ByteBuffer.wrap(join(head, body, footer));
        return new Specimen(Wire.AMQP, AmqpDecoder.message(encoded), encoded, false, isNearLimit, delayMillis);
    }

    private byte[] header() {
        var ttl = fixed(0x70, choose.oneOf(86_400_000L, 0x7fffffffL, 0x80000000L, 0xffffffffL));
        return fields(
                choose.below(2),
                choose.oneOf(fixed(0x41, 0), fixed(0x56, 1), any(0x42, 0x56, 0x40)),
                optional(choose.oneOf(any(0x50), fixed(0x50, choose.below(10)))),
                optional(ttl),
                any(0x40, 0x41, 0x42, 0x56),
                optional(fixed(choose.oneOf(0x43, 0x52, 0x70), 0)));
    }

    private byte[] properties(byte @Nullable [] correlationId) {
        Supplier<byte[]> id = () -> any(0x40, 0x44, 0x53, 0x80, 0x98, 0xa0, 0xb0, 0xa1, 0xb1);
        Supplier<byte[]> text = () -> any(0x40, 0xa1, 0xb1);
        var contentType = symbol(choose.oneOf(
                "text/plain", "text/plain;charset=utf-16", "application/json", "application/octet-stream", "x", ""));
        var expiry = fixed(0x83, choose.oneOf(YEAR_2100_MILLIS, Long.MAX_VALUE));
        return fields(
                correlationId == null ? choose.oneOf(0, 13) : 6,
                id.get(),
                any(0x40, 0xa0, 0xb0),
                text.get(),
                text.get(),
                text.get(),
                correlationId == null ? id.get() : correlationId,
                optional(contentType),
                any(0x40, 0xa3, 0xb3),
                optional(expiry),
                any(0x40, 0x83),
                text.get(),
                any(0x40, 0x43, 0x52, 0x70),
                text.get());
    }

    private byte[] body(int size) {
        var sections = new ArrayList<byte[]>();
        var count = choose.oneOf(1, 1, 2, 3);
        var kind = size > 2 << 20 ? 0 : choose.below(size < 300 ? 9 : 7);
        for (var i = 0; i < (kind < 2 ? count : 1); i++) {
            sections.add(section(
                    0x75 + Math.min(kind, 2),
                    true,
                    switch (kind) {
                        case 0 -> sized(0xa0, choose.bytes(size / count));
                        case 1 -> compound(0xc0, entries(position -> value(1), size / count));
                        case 2, 3 -> bulk(size);
                        case 4 -> compound(0xc0, entries(position -> value(1), size));
                        case 5 -> compound(0xc1, entries(this::key, size));
                        case 6 -> join(descriptor(1), bulk(size));
                        default -> choose.oneIn(25) ? nearLimit(999, 499_999) : value(DEPTH);
                    }));
        }
        return join(sections);
    }

    private byte[] section(int code, boolean isPresent, byte[] value) {
        var descriptor = !choose.oneIn(5)
                ? fixed(0x53, code)
                : choose.oneOf(fixed(0x80, code), symbol(AmqpDecoder.SECTIONS.get(code - AmqpDecoder.FIRST_SECTION)));
        return isPresent ? join(new byte[1], descriptor, value) : new byte[0];
    }

    /** Returns a list that omits any number of the fields after the required ones. */
    private byte[] fields(int required, byte[]... fields) {
        var count = required + choose.below(fields.length - required + 1);
        return count == 0 && choose.oneIn(2)
                ? any(0x45)
                : compound(0xc0, List.of(fields).subList(0, count));
    }

    private byte[] optional(byte[] value) {
        return choose.oneOf(NULL, value);
    }

    private List<byte[]> entries(IntFunction<byte[]> keys, int bulkBytes) {
        var entries = new ArrayList<byte[]>();
        for (var left = choose.below(4); left > 0; left--) {
            entries.addAll(List.of(keys.apply(left), choose.oneIn(200) ? nearLimit(30, 19_990) : value(DEPTH)));
        }
        if (bulkBytes > 0) {
            entries.addAll(2 * choose.below(entries.size() / 2 + 1), List.of(keys.apply(0), bulk(bulkBytes)));
        }
        return entries;
    }

    private byte[] annotationKey(int position) {
        return position == 1 && choose.oneIn(20)
                ? any(0x44, 0x53, 0x80)
                : symbol("x-opt-" + Content.GENERATED + position);
    }

    /** Only one key of a map is arbitrary, so that no two are equal or have the same text. */
    private byte[] key(int position) {
        return position == 1 && choose.oneIn(3)
                ? value(1)
                : choose.oneOf(string(choose.name(position)), symbol("k" + position));
    }

    private byte[] bulk(int size) {
        return choose.oneIn(2) ? sized(0xa0, choose.bytes(size)) : string(choose.text(size, Choices.UNICODE));
    }

    /** Returns a value near one of the decoding limits. */
    private byte[] nearLimit(int levels, int values) {
        isNearLimit = true;
        var nested = NULL;
        for (var left = choose.around(levels); left > 0; left--) {
            nested = compound(0xc0, List.of(nested));
        }
        var count = choose.around(values);
        return choose.oneOf(
                nested,
                symbol("s".repeat(choose.around(1024))),
                encode(0xf0, new Item(count, join(new byte[] {0x51}, new byte[count]))));
    }

    private byte[] value(int depth) {
        if (depth > 0 && choose.oneIn(4)) {
            return join(descriptor(depth - 1), value(depth - 1));
        }
        var code = code(depth);
        return encode(code, item(code, depth));
    }

    private int code(int depth) {
        return depth > 0 && choose.oneIn(4)
                ? choose.oneOf(0xc0, 0xd0, 0xc1, 0xd1, 0xe0, 0xf0)
                : SIMPLE[choose.below(SIMPLE.length)] & 0xff;
    }

    /** Most descriptors are a ulong or a symbol. The others are reserved, or belong to the types of the protocol itself. */
    private byte[] descriptor(int depth) {
        return join(
                new byte[1],
                switch (choose.below(12)) {
                    case 0, 1 -> value(depth);
                    case 2 ->
                        choose.oneOf(
                                fixed(0x53, 0x10 + choose.below(0x69)),
                                symbol(AmqpDecoder.SECTIONS.get(choose.below(9))));
                    default -> any(0x44, 0x53, 0x80, 0xa3, 0xb3);
                });
    }

    private byte[] any(Integer... codes) {
        int code = choose.oneOf(codes);
        return encode(code, item(code, 0));
    }

    private Item item(int code, int depth) {
        if (code < 0xc0) {
            return new Item(
                    0,
                    switch (code) {
                        case 0x56 -> number(1, choose.below(2));
                        case 0x73 -> number(4, choose.oneOf(0, 0x41, 0xe9, 0x4e2d, 0xffff, 0x1f600, 0x10ffff));
                        case 0xa0, 0xb0 -> choose.bytes(choose.length());
                        case 0xa1, 0xb1 ->
                            choose.text(choose.length(), Choices.UNICODE).getBytes(UTF_8);
                        case 0xa3, 0xb3 ->
                            choose.text(choose.length(), "a:-. *").getBytes(UTF_8);
                        default -> choose.bits(AmqpDecoder.width(code));
                    });
        }
        if (code >= 0xe0) {
            return array(depth - 1);
        }
        var items = new ArrayList<byte[]>();
        for (var left = choose.below(4); left > 0; left--) {
            if (code % 2 == 1) {
                items.add(key(left));
            }
            items.add(value(depth - 1));
        }
        return new Item(items.size(), join(items));
    }

    private Item array(int depth) {
        var parts = new ArrayList<byte[]>();
        while (choose.oneIn(5)) {
            parts.add(descriptor(depth));
        }
        isNearLimit |= parts.size() > 1;
        var wanted = code(depth);
        var count = wanted < 0xa0 ? choose.length() : choose.below(4);
        var items = Stream.generate(() -> item(wanted, depth)).limit(count).toList();
        var code = items.stream().mapToInt(item -> item.fit(wanted)).max().orElse(wanted);
        parts.add(number(1, code));
        items.forEach(item -> parts.add(item.encode(code)));
        return new Item(count, join(parts));
    }

    private byte[] string(String text) {
        return sized(0xa1, text.getBytes(UTF_8));
    }

    private byte[] symbol(String text) {
        return sized(0xa3, text.getBytes(UTF_8));
    }

    private byte[] sized(int code, byte[] bytes) {
        return encode(code | choose.oneOf(0, 0x10), new Item(0, bytes));
    }

    private byte[] compound(int code, List<byte[]> items) {
        return encode(code | choose.oneOf(0, 0x10), new Item(items.size(), join(items)));
    }

    private static byte[] fixed(int code, long value) {
        return join(number(1, code), number(AmqpDecoder.width(code), value));
    }

    private static byte[] encode(int wanted, Item item) {
        var code = item.fit(wanted);
        return join(number(1, code), item.encode(code));
    }

    private static byte[] number(int width, long value) {
        return Arrays.copyOfRange(ByteBuffer.allocate(8).putLong(value).array(), 8 - width, 8);
    }

    static byte[] join(byte[]... parts) {
        return join(List.of(parts));
    }

    static byte[] join(List<byte[]> parts) {
        var joined = new ByteArrayOutputStream();
        parts.forEach(joined::writeBytes);
        return joined.toByteArray();
    }

    /** A value without its format code, size and count. */
    @SuppressWarnings("ArrayRecordComponent") // Items are never compared.
    private record Item(int count, byte[] bytes) {
        /** Returns the format code, or its wide form if the size or the count needs that. */
        int fit(int code) {
            return Math.max(count, bytes.length + (code < 0xc0 ? 0 : 1)) > 0xff ? code | 0x10 : code;
        }

        byte[] encode(int code) {
            var width = AmqpDecoder.width(code);
            var counted = code < 0xc0 ? bytes : join(number(width, count), bytes);
            return code < 0xa0 ? bytes : join(number(width, counted.length), counted);
        }
    }
}
