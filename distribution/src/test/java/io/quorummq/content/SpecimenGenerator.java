/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.content.Content.Serialized;
import io.quorummq.content.Content.Untyped;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates a message with the types of bodies and properties that its protocol has. */
record SpecimenGenerator(Choices choose, Wire sender) {
    Specimen message(int number, int size, int delayMillis) {
        if (sender == Wire.AMQP) {
            return new AmqpGrammar(choose).message(number, size, delayMillis);
        }
        var content = new Content().put("durable", !choose.oneIn(4));
        content.putProperty(Content.NUMBER, "#" + number);
        for (var left = choose.below(6); left > 0; left--) {
            content.putProperty(choose.name(left), property());
        }
        if (sender != Wire.CORE && choose.oneIn(15)) {
            content.put(Content.PROPERTY + choose.reservedName(), choose.oneOf("true", property()));
        }
        var isBulkInProperty = size < (sender == Wire.MQTT ? 65_536 : 600_000) && choose.oneIn(10);
        if (isBulkInProperty) {
            content.putProperty(choose.name(0), text(size));
        }
        for (var field : sender.fields()) {
            var alphabet = field.equals("content-type") ? Choices.PLAIN : Choices.PRINTABLE;
            content.put(field, choose.oneIn(3) ? "f" + choose.text(choose.length(), alphabet) : null);
        }
        content.put("priority", sender == Wire.STOMP && choose.oneIn(4) ? bits(1).get() : choose.below(10));
        content.withBody(body(isBulkInProperty ? choose.size() : size));
        return new Specimen(
                sender, content, ByteBuffer.allocate(0), sender.isJms() && choose.oneIn(2), false, delayMillis);
    }

    private @Nullable Object property() {
        if (sender == Wire.OPENWIRE && choose.oneIn(15)) {
            return choose.oneOf(List.of(1, "a"), Map.of("a", 1L));
        }
        var value = sender.isJms() ? value() : text(choose.length());
        return sender == Wire.OPENWIRE && value instanceof ByteBuffer ? null : value;
    }

    private @Nullable Object body(int size) {
        if (sender == Wire.MQTT || size > 2 << 20) {
            return bytes(size);
        }
        if (sender == Wire.STOMP) {
            return bulk(size);
        }
        var items = new ArrayList<>(
                Stream.generate(this::value).limit(choose.below(8)).toList());
        if (size > 0) {
            items.add(choose.below(items.size() + 1), bulk(size));
        }
        var map = new LinkedHashMap<String, Object>();
        items.forEach(item -> map.put(choose.name(map.size()), item));
        return switch (choose.below(7)) {
            case 0 -> items;
            case 1 -> map;
            case 2 -> new Serialized(text(size));
            case 3 -> sender == Wire.CORE && size > 4 ? new Untyped(bulk(size)) : null;
            default -> bulk(size);
        };
    }

    private @Nullable Object value() {
        return switch (choose.below(12)) {
            case 0 -> null;
            case 1 -> choose.oneIn(2);
            case 2 -> bits(1).get();
            case 3 -> bits(2).getShort();
            case 4 -> bits(4).getInt();
            case 5 -> bits(8).getLong();
            case 6 -> bits(4).getFloat();
            case 7 -> bits(8).getDouble();
            case 8 -> choose.oneOf('\0', 'A', 'é', '中', '\uffff');
            default -> bulk(choose.length());
        };
    }

    private ByteBuffer bits(int width) {
        return ByteBuffer.wrap(choose.bits(width));
    }

    private Object bulk(int size) {
        return choose.oneIn(2) ? bytes(size) : text(size);
    }

    private ByteBuffer bytes(int size) {
        return ByteBuffer.wrap(choose.bytes(size));
    }

    private String text(int size) {
        return choose.text(
                size,
                switch (sender) {
                    case MQTT -> Choices.PRINTABLE;
                    case STOMP -> Choices.UNICODE.replace("\0", "");
                    default -> choose.oneOf(Choices.PRINTABLE, Choices.UNICODE, Choices.UTF_16);
                });
    }
}
