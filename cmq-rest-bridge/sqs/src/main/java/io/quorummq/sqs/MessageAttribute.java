/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqException;
import io.quorummq.core.Digests;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.PropertyType;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.rest.json.JsonValues;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of a message attribute, and its mapping to a property.
 *
 * @param type String, Number or Binary, which may be followed by a dot and any label
 * @param value in Base64 if it is binary
 */
record MessageAttribute(String type, String value) {
    private static final Pattern NAME =
            Pattern.compile("(?!(?i:aws|amazon)\\.)(?!\\.)(?!.*\\.\\.)[\\w.-]{1,256}(?<!\\.)");
    private static final Pattern TYPE = Pattern.compile("(?=.{1,256}$)(String|Number|Binary)(\\..+)?");
    private static final int ATTRIBUTES_MAX = 10;
    private static final int NUMBER_LENGTH_MAX = 300;
    private static final int DIGITS_MAX = 38;
    private static final BigDecimal MAGNITUDE_MIN = new BigDecimal("1E-128");
    private static final BigDecimal MAGNITUDE_MAX = new BigDecimal("1E126");

    static MessageAttribute ofText(String text) {
        return new MessageAttribute("String", text);
    }

    /** Reads and validates the attributes of a message that is being sent. */
    static SortedMap<String, MessageAttribute> parseAll(SqsInput object) {
        if (object.members().size() > ATTRIBUTES_MAX) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(
                    "number of message attributes", object.members().size(), "up to " + ATTRIBUTES_MAX);
        }
        var attributes = new TreeMap<String, MessageAttribute>();
        for (var name : object.names()) {
            if (!NAME.matcher(name).matches()) {
                throw SqsError.INVALID_PARAMETER_VALUE.because(
                        "name of a message attribute",
                        name,
                        "1 to 256 letters, digits, hyphens, underscores and single inner dots, without the prefix AWS. or Amazon.");
            }
            attributes.put(name, parse(name, object.object(name)));
        }
        return attributes;
    }

    private static MessageAttribute parse(String name, SqsInput input) {
        var type = input.text("DataType").orElse("");
        if (!TYPE.matcher(type).matches() || !SendActions.isXml(type)) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(
                    "DataType of " + name,
                    type,
                    "String, Number or Binary, optionally with a dot and a label, in up to 256 characters");
        }
        var isBinary = type.startsWith("Binary");
        var member = isBinary ? "BinaryValue" : "StringValue";
        var value = input.text(member).orElse("");
        try {
            if (!value.isEmpty() && SendActions.isXml(value) && (!type.startsWith("Number") || isNumber(value))) {
                return new MessageAttribute(
                        type,
                        isBinary
                                ? Base64.getEncoder()
                                        .encodeToString(Base64.getDecoder().decode(value))
                                : value);
            }
        } catch (IllegalArgumentException malformed) {
            throw invalid(member, name, value, type);
        }
        throw invalid(member, name, value, type);
    }

    private static CmqException invalid(String member, String name, String value, String type) {
        var allowed = type.startsWith("Number")
                ? "a number of up to 38 digits between 10^-128 and 10^126"
                : type.startsWith("Binary") ? "bytes in Base64" : "characters that XML allows";
        return SqsError.INVALID_PARAMETER_VALUE.because(member + " of " + name, value, allowed + ", and not empty");
    }

    private static boolean isNumber(String text) {
        if (text.length() > NUMBER_LENGTH_MAX) {
            return false;
        }
        var number = new BigDecimal(text).abs();
        return number.signum() == 0
                || (number.compareTo(MAGNITUDE_MIN) >= 0
                        && number.compareTo(MAGNITUDE_MAX) <= 0
                        && number.stripTrailingZeros().precision() <= DIGITS_MAX);
    }

    /** Returns the attribute for a property of another protocol. Spring cannot read Amazon's {@code Number.Boolean}. */
    static MessageAttribute of(PropertyValue property) {
        var type = switch (property.type()) {
            case STRING -> "String";
            case BINARY -> "Binary";
            case BOOLEAN -> "String.boolean";
            default ->
                Double.isFinite(((Number) property.value()).doubleValue())
                        ? "Number." + property.type().label()
                        : "String";
        };
        return new MessageAttribute(type, JsonValues.wellFormed(property.text()));
    }

    /** Returns a property of the type that the label names, or else of the first type that holds the value exactly. */
    PropertyValue toProperty() {
        if (isBinary()) {
            return new PropertyValue(PropertyType.BINARY, value);
        }
        var label = type.substring(type.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        if (label.equals("boolean") && Set.of("true", "false", "1", "0").contains(value)) {
            return PropertyValue.of(value.equals("true") || value.equals("1"));
        }
        if (!type.startsWith("Number")) {
            return PropertyValue.of(value);
        }
        return PropertyValue.of(Stream.of(label, "int", "long", "double")
                .flatMap(kind -> numberAs(kind).stream())
                .findFirst()
                .orElse(value));
    }

    private Optional<Object> numberAs(String kind) {
        try {
            var exact = new BigDecimal(value);
            Object number = switch (kind) {
                case "byte" -> exact.byteValueExact();
                case "short" -> exact.shortValueExact();
                case "int", "integer" -> exact.intValueExact();
                case "long" -> exact.longValueExact();
                case "float" -> exact.floatValue();
                case "double" -> exact.doubleValue();
                default -> null;
            };
            return Optional.ofNullable(number).filter(found -> new BigDecimal(found.toString()).compareTo(exact) == 0);
        } catch (ArithmeticException | NumberFormatException inexact) {
            return Optional.empty();
        }
    }

    private boolean isBinary() {
        return type.startsWith("Binary");
    }

    /** Throws {@link IllegalArgumentException} if a binary value is not in Base64. */
    byte[] bytes() {
        return isBinary() ? Base64.getDecoder().decode(value) : value.getBytes(StandardCharsets.UTF_8);
    }

    Map<String, String> members() {
        return Map.of("DataType", type, isBinary() ? "BinaryValue" : "StringValue", value);
    }

    /** Returns the bytes that the attributes count toward the size of their message. */
    static int sizeOf(Map<String, MessageAttribute> attributes) {
        var size = 0;
        for (var entry : attributes.entrySet()) {
            var attribute = entry.getValue();
            size += entry.getKey().length()
                    + MessageSize.ofText(attribute.type)
                    + MessageSize.ofBody(attribute.value, attribute.isBinary());
        }
        return size;
    }

    /** Returns the digest that SDKs verify. */
    static String digestOf(SortedMap<String, MessageAttribute> attributes) {
        var out = new ByteArrayOutputStream();
        Consumer<byte[]> withLength = bytes -> {
            out.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
            out.writeBytes(bytes);
        };
        attributes.forEach((name, attribute) -> {
            withLength.accept(name.getBytes(StandardCharsets.UTF_8));
            withLength.accept(attribute.type.getBytes(StandardCharsets.UTF_8));
            out.write(attribute.isBinary() ? 2 : 1);
            withLength.accept(attribute.bytes());
        });
        return Digests.md5Hex(out.toByteArray());
    }
}
