/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.content.AmqpDecoder.Scalar;
import io.quorummq.content.AmqpDecoder.Symbol;
import io.quorummq.content.Content.Serialized;
import io.quorummq.content.Content.Untyped;
import io.quorummq.content.Route.Step;
import io.quorummq.core.artemis.storage.message.MessageMetadataReader;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a delivery with the message that was sent, by the rules of docs/clients/message-conversion.md. */
final class Oracle {
    /** The part in which a receiver reports that it cannot read a delivery. */
    static final String UNREADABLE = "unreadable";

    /** A little less than the size of the fields that HTTP and MQTT consumers get. */
    private static final int FIELD_BYTES = 60_000;

    private final Specimen message;
    private final Route route;
    private final Wire receiver;

    Oracle(Specimen message, Route route) {
        this.message = message;
        this.route = route;
        this.receiver = route.receiver();
    }

    /** Returns the names of the parts that differ. */
    List<String> differences(Content delivery) {
        if (delivery.parts().containsKey(UNREADABLE)) {
            return List.of(UNREADABLE);
        }
        var isUnconverted = message.sender() == Wire.AMQP && receiver == Wire.AMQP;
        return Stream.of(message.content(), delivery)
                .flatMap(content -> content.parts().keySet().stream())
                .distinct()
                .filter(name -> !(isUnconverted ? isUnchanged(name, delivery) : isConverted(name, delivery)))
                .toList();
    }

    private boolean isUnchanged(String name, Content delivery) {
        var parts = message.content().parts();
        var got = delivery.parts().get(name);
        if (Objects.equals(parts.get(name), got)
                && parts.containsKey(name) == delivery.parts().containsKey(name)) {
            return true;
        }
        var isMoved = route.has(Step.DIVERT) || route.has(Step.DEAD_LETTER);
        return switch (name.split(" ", 2)[0]) {
            case "durable" -> !Boolean.TRUE.equals(got) && !message.isDurable();
            // The section is encoded again if a field changes. Each field is also compared by itself.
            case Content.ENCODED + "properties" ->
                (route.has(Step.DIVERT) && parts.containsKey("ttl"))
                        || AmqpDecoder.PROPERTIES.stream()
                                .anyMatch(field -> !Objects.equals(
                                        parts.get(field), delivery.parts().get(field)));
            case "priority" ->
                parts.get(name) instanceof Scalar sent
                        && sent.bits().intValue() > 9
                        && new Scalar("ubyte", new byte[] {9}).equals(got);
            case "to" ->
                isMoved && (route.last().equals(got) || route.rejecting().equals(got));
            // A dead letter does not expire, and a divert turns a time to live into a time.
            case "ttl" -> isMoved && got == null;
            case "absolute-expiry-time" ->
                route.has(Step.DEAD_LETTER)
                        ? got == null
                        : isMoved && parts.containsKey("ttl") && !parts.containsKey(name);
            case "message-annotations" -> !parts.containsKey(name) || name.contains("x-opt-delivery-delay");
            default -> false;
        };
    }

    private boolean isConverted(String name, Content delivery) {
        var sent = message.content().parts().get(name);
        var got = delivery.parts().get(name);
        if (name.equals(Content.BODY)) {
            return isBody(sent, receiver == Wire.MQTT ? MqttLink.decode((ByteBuffer) got, sent) : got);
        }
        if (name.startsWith(Content.PROPERTY) && !name.startsWith(Content.PROPERTY + "_AMQ")) {
            return got == null ? mayBeOmitted(Conversions.nearest(sent)) : isProperty(sent, got);
        }
        var isShared = receiver.fields().contains(name)
                && (message.sender() != Wire.MQTT || receiver == Wire.MQTT || receiver == Wire.REST);
        if (isShared
                && Conversions.nearest(sent) instanceof String text
                && (sent instanceof String || sent instanceof Symbol)) {
            return got == null
                    ? text.isEmpty() || mayBeOmitted(text)
                    : Conversions.EXACT.isNearest(text, Conversions.nearest(got));
        }
        return true;
    }

    private static String textOf(@Nullable Object value) {
        return value instanceof ByteBuffer bytes ? "x".repeat(bytes.limit()) : String.valueOf(value);
    }

    /** The limit applies to all fields together, so one that nearly reaches it leaves no room for a small one. */
    private int bytesOfFields() {
        return message.content().parts().entrySet().stream()
                .filter(part -> part.getKey().startsWith(Content.PROPERTY)
                        || Wire.REST.fields().contains(part.getKey()))
                .mapToInt(part -> textOf(Conversions.nearest(part.getValue())).getBytes(UTF_8).length)
                .filter(bytes -> bytes <= MessageMetadataReader.BYTES_MAX)
                .sum();
    }

    private boolean mayBeOmitted(@Nullable Object value) {
        var text = textOf(value);
        var isLarge = Math.max(text.getBytes(UTF_8).length, bytesOfFields())
                > (receiver == Wire.MQTT ? FIELD_BYTES * 3 / 4 : FIELD_BYTES);
        return value == null
                || switch (receiver) {
                    case STOMP -> text.contains("\0") && (value instanceof String || value instanceof Character);
                    case MQTT ->
                        isLarge
                                || Pattern.compile(
                                                "[\\p{Cc}\\p{Cs}\\p{IsNoncharacter_Code_Point}]|char:0x\\p{XDigit}+fff[ef]\\b")
                                        .matcher(text)
                                        .find();
                    case REST -> isLarge;
                    default -> false;
                };
    }

    private boolean isProperty(@Nullable Object sent, Object got) {
        if (message.sender() == Wire.OPENWIRE && (sent instanceof Map || sent instanceof List)) {
            return sent.toString().equals(got);
        }
        if (receiver == Wire.OPENWIRE && sent instanceof ByteBuffer bytes) {
            return HexFormat.of().formatHex(bytes.array()).equalsIgnoreCase(got.toString());
        }
        return receiver == Wire.AMQP || receiver.isJms()
                ? entries().isNearest(sent, got)
                : entries().isText(Conversions.nearest(sent), (String) got);
    }

    /** Returns the rules for the values of properties and of a map. */
    private Conversions entries() {
        return message.sender() == Wire.OPENWIRE || receiver == Wire.OPENWIRE ? Conversions.CLASSIC : Conversions.EXACT;
    }

    private boolean isBody(@Nullable Object sent, @Nullable Object got) {
        var hasTypes =
                receiver == Wire.AMQP || receiver.isJms() || (receiver == Wire.MQTT && !(sent instanceof String));
        if (message.isNearLimit() && receiver == Wire.REST && isEncodingOf(sent, got)) {
            return true;
        } else if (isEmpty(sent)) {
            return isEmpty(got)
                    || (sent == null
                            && message.sender() == Wire.CORE
                            && ByteBuffer.allocate(4).equals(got));
        } else if (sent instanceof Scalar scalar && scalar.type().equals("char")) {
            return isBody(Conversions.nearest(sent), got);
        } else if (sent instanceof Untyped untyped) {
            return receiver == Wire.OPENWIRE
                    || ByteBuffer.wrap(untyped.bytes()).equals(got)
                    || isBody(untyped.value(), got);
        } else if (sent instanceof Serialized object) {
            // ActiveMQ Classic ends the stream with a reset marker.
            var end = message.sender() == Wire.OPENWIRE ? new byte[] {0x79} : new byte[0];
            return Objects.equals(
                    receiver.isJms() ? object : ByteBuffer.wrap(AmqpGrammar.join(object.bytes(), end)), got);
        } else if (sent instanceof ByteBuffer) {
            var mayBeText = message.content().parts().containsKey("content-type");
            return sent.equals(mayBeText && got instanceof String text ? ByteBuffer.wrap(text.getBytes(UTF_8)) : got);
        } else if (sent instanceof String || sent instanceof Map || sent instanceof List || receiver == Wire.REST) {
            var rules = sent instanceof Map ? entries() : Conversions.EXACT;
            return hasTypes
                    ? rules.isBody(sent, got)
                    : rules.isTextBody(sent, new String(((ByteBuffer) got).array(), UTF_8));
        }
        return isEncodingOf(sent, got);
    }

    private static boolean isEmpty(@Nullable Object body) {
        return body == null || body.equals("") || body.equals(ByteBuffer.allocate(0));
    }

    private static boolean isEncodingOf(@Nullable Object sent, @Nullable Object got) {
        try {
            return got instanceof ByteBuffer bytes
                    && Objects.equals(sent, AmqpDecoder.message(bytes).body());
        } catch (RuntimeException malformed) {
            return false;
        }
    }
}
