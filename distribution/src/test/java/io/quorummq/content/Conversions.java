/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.quorummq.content.AmqpDecoder.Array;
import io.quorummq.content.AmqpDecoder.Described;
import io.quorummq.content.AmqpDecoder.Scalar;
import io.quorummq.content.AmqpDecoder.Symbol;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The conversions of single values that the manual states. They differ in the characters that may be replaced. */
enum Conversions {
    EXACT("[\\p{Cs}\\ufffd]"),
    CLASSIC("[\\p{Cs}\\ufffd?\\x00\\x{10000}-\\x{10ffff}]+");

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(2000).build())
            .build();

    private final Pattern replaceable;

    Conversions(String replaceable) {
        this.replaceable = Pattern.compile(replaceable);
    }

    /** Returns a simple value in the nearest type of JMS, and a compound one as it is. */
    static @Nullable Object nearest(@Nullable Object value) {
        if (!(value instanceof Scalar scalar)) {
            return value instanceof Symbol symbol ? symbol.text() : value instanceof UUID ? value.toString() : value;
        }
        var bits = scalar.bits();
        var signed = List.<Object>of(
                bits.byteValue(), bits.shortValue(), bits.intValue(), bits.longValue(), bits.toString());
        var rank = List.of("ubyte", "ushort", "uint", "ulong").indexOf(scalar.type());
        return switch (scalar.type()) {
            case "timestamp" -> bits.longValue();
            case "char" -> Character.toString(bits.intValue());
            case "decimal32" -> decimal(bits, 32, 8, 101);
            case "decimal64" -> decimal(bits, 64, 10, 398);
            case "decimal128" -> decimal(bits, 128, 14, 6176);
            default -> signed.get(bits.bitLength() < 8 << rank ? rank : rank + 1);
        };
    }

    private static double decimal(BigInteger value, int width, int exponentBits, int bias) {
        var bits = value.setBit(width).toString(2).substring(2);
        var start = bits.startsWith("11") ? 2 : 0;
        var exponent = Integer.parseInt(bits.substring(start, start + exponentBits), 2) - bias;
        var digits = new BigInteger((start == 0 ? "" : "100") + bits.substring(start + exponentBits), 2);
        return bits.startsWith("1111")
                ? Double.NaN
                : Double.parseDouble((value.testBit(width - 1) ? digits.negate() : digits) + "e" + exponent);
    }

    /** Compares a text, map or stream with its form in a protocol that has these types. */
    boolean isBody(Object sent, @Nullable Object got) {
        return sent instanceof String ? isNearest(sent, got) : hasItems(sent, got, this::isNearest);
    }

    /** Compares a body with its text. The items of a map or stream may have been converted to their nearest types. */
    boolean isTextBody(@Nullable Object sent, String got) {
        var isDecimal = Content.typeOf(sent).startsWith("decimal");
        return (isDecimal ? isJson(sent, parse(got)) : isText(sent, got))
                || (isCompound(sent)
                        && hasItems(
                                sent,
                                parse(got),
                                (item, json) ->
                                        isCompound(item) ? isNearest(item, json) : isJson(nearest(item), json)));
    }

    boolean isNearest(@Nullable Object sent, @Nullable Object got) {
        var value = nearest(sent);
        return value instanceof String || isCompound(value)
                ? hasBytes(value, got) || (got instanceof String text && isText(value, text))
                : Objects.equals(value, got);
    }

    boolean isText(@Nullable Object sent, String got) {
        var value = nearest(sent);
        if (isCompound(sent)) {
            return hasBytes(sent, got) || isJson(sent, parse(got));
        } else if (sent instanceof Scalar scalar && scalar.type().equals("timestamp")) {
            return Instant.ofEpochMilli((Long) value).toString().equals(got);
        } else if (value instanceof ByteBuffer bytes) {
            return Base64.getEncoder().encodeToString(bytes.array()).equals(got);
        } else if ((value instanceof Float || value instanceof Double) && got.matches("-?[\\d.]+(E[-+]?\\d+)?")) {
            return value.equals(Float.valueOf(got)) || value.equals(Double.valueOf(got));
        }
        var text = Objects.toString(value, "");
        return text.equals(got)
                || replaceable
                        .matcher(text)
                        .replaceAll("?")
                        .equals(replaceable.matcher(got).replaceAll("?"));
    }

    private boolean isJson(@Nullable Object sent, @Nullable Object json) {
        if (sent instanceof Described described) {
            return isJson(described.value(), json);
        } else if (sent instanceof Array && json instanceof String) {
            return hasBytes(sent, json);
        } else if (isCompound(sent)) {
            return hasItems(sent instanceof Array array ? array.items() : sent, json, this::isJson);
        } else if (sent == null || sent instanceof Boolean) {
            return Objects.equals(sent, json);
        }
        return json instanceof String text && isText(sent, text);
    }

    /** An array of bytes is converted like a binary: to bytes, Base64, or hexadecimal text in an OpenWire property. */
    private static boolean hasBytes(@Nullable Object sent, @Nullable Object got) {
        if (!(sent instanceof Array array) || !array.items().stream().allMatch(Byte.class::isInstance)) {
            return false;
        }
        var bytes = ByteBuffer.allocate(array.items().size());
        array.items().forEach(item -> bytes.put((Byte) item));
        return Arrays.asList(
                        bytes.flip(),
                        Base64.getEncoder().encodeToString(bytes.array()),
                        HexFormat.of().withUpperCase().formatHex(bytes.array()))
                .contains(got);
    }

    private boolean hasItems(Object sent, @Nullable Object got, BiPredicate<Object, Object> matches) {
        if (sent instanceof List<?> items && got instanceof List<?> others && items.size() == others.size()) {
            var equal = 0;
            while (equal < items.size() && matches.test(items.get(equal), others.get(equal))) {
                equal++;
            }
            return equal == items.size();
        }
        return sent instanceof Map<?, ?> map
                && got instanceof Map<?, ?> others
                && map.size() == others.size()
                && map.entrySet().stream()
                        .allMatch(entry -> others.entrySet().stream()
                                .anyMatch(other -> isName(entry.getKey(), (String) other.getKey())
                                        && matches.test(entry.getValue(), other.getValue())));
    }

    /** The manual promises no particular name for a key that is neither text nor an integer. */
    private boolean isName(@Nullable Object key, String name) {
        return !Content.typeOf(key).matches("(?i)String|Symbol|UUID|u?(byte|short|int|integer|long)")
                || isText(key, name);
    }

    private static boolean isCompound(@Nullable Object value) {
        return value instanceof Map || value instanceof List || value instanceof Array || value instanceof Described;
    }

    /** Returns JSON as a tree with numbers as text, or the exception, which matches no value. */
    private static @Nullable Object parse(String text) {
        try (var json = JSON.createParser(text)) {
            return json.nextToken() == null ? new EOFException() : read(json);
        } catch (IOException e) {
            return e;
        }
    }

    private static @Nullable Object read(JsonParser json) throws IOException {
        var token = json.currentToken();
        if (!token.isStructStart()) {
            return token == JsonToken.VALUE_NULL ? null : token.isBoolean() ? json.getBooleanValue() : json.getText();
        }
        var items = new ArrayList<Object>();
        while (!json.nextToken().isStructEnd()) {
            items.add(read(json));
        }
        return token == JsonToken.START_ARRAY ? items : AmqpDecoder.map(items);
    }
}
