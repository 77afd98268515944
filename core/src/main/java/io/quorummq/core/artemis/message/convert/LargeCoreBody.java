/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.utils.DataConstants;

/**
 * The body of a large or compressed core message that can be converted without decoding it as a whole.
 *
 * @param type the core type as which the consumer's protocol reads the body
 */
record LargeCoreBody(ICoreMessage message, byte type, WireFormat format) {
    /** Returns empty for a body that is small or malformed, or too large as JSON. */
    static Optional<LargeCoreBody> of(ICoreMessage message, WireFormat format) {
        if (format == WireFormat.CORE || !ConversionCost.isLarge(message)) {
            return Optional.empty();
        }
        var text = Optional.of(new LargeCoreBody(message, Message.TEXT_TYPE, format));
        var bytes = Optional.of(new LargeCoreBody(message, Message.BYTES_TYPE, format));
        var typed = Optional.of(new LargeCoreBody(message, message.getType(), format));
        if (format == WireFormat.MQTT && message.getType() != Message.TEXT_TYPE) {
            return bytes;
        }
        return switch (message.getType()) {
            case Message.BYTES_TYPE -> bytes;
            case Message.TEXT_TYPE, Message.OBJECT_TYPE -> typed.filter(LargeCoreBody::isOneValue);
            case Message.MAP_TYPE, Message.STREAM_TYPE ->
                typed.filter(body -> format.hasValues() || body.jsonBytes() > 0);
            // Clients of the core API send text and bytes without a type.
            case Message.DEFAULT_TYPE ->
                text.filter(body -> format != WireFormat.OPENWIRE && body.isOneValue())
                        .or(() -> bytes.filter(any -> format != WireFormat.AMQP));
            default -> Optional.empty();
        };
    }

    private boolean isOneValue() {
        try (var in = StoredBody.open(message)) {
            return (type != Message.TEXT_TYPE || in.readByte() == DataConstants.NOT_NULL)
                    && in.readInt() == contentBytes();
        } catch (IOException malformed) {
            return false; // Decoding reports the reason.
        }
    }

    private int prefixBytes() {
        return switch (type) {
            case Message.TEXT_TYPE -> Byte.BYTES + Integer.BYTES;
            case Message.OBJECT_TYPE -> Integer.BYTES;
            default -> 0;
        };
    }

    private long contentBytes() {
        return StoredBody.length(message) - prefixBytes();
    }

    /** Returns whether the body can hold text, which is stored with two bytes per character. */
    boolean hasText() {
        return type != Message.BYTES_TYPE && type != Message.OBJECT_TYPE;
    }

    boolean hasValues() {
        return type == Message.MAP_TYPE || type == Message.STREAM_TYPE;
    }

    /** Measures the JSON that the consumer gets. Returns 0 if it gets none. */
    int jsonBytes() {
        return hasValues() && !format.hasValues() ? BodyEncoder.sizeOfValues(message, this::writeValues) : 0;
    }

    /** Returns a copy of the message with an empty body of the same kind. */
    ICoreMessage head() {
        var head = CoreMessageCopier.withoutBody(message);
        head.removeProperty(Message.HDR_LARGE_COMPRESSED);
        var body = head.getBodyBuffer();
        if (type == Message.TEXT_TYPE) {
            body.writeNullableSimpleString(SimpleString.of(""));
        } else if (type == Message.OBJECT_TYPE) {
            body.writeInt(0);
        } else if (type == Message.MAP_TYPE && format == WireFormat.AMQP) {
            body.writeByte(DataConstants.NULL);
        }
        return head;
    }

    BodyPieces convert() throws IOException {
        if (hasValues()) {
            var values = BodyPieces.encode(this::writeValues);
            return format == WireFormat.AMQP ? AmqpValues.fromOpenWire(values, type == Message.MAP_TYPE) : values;
        }
        return format.withPrefix(type, BodyPieces.of(this::writeContent));
    }

    private void writeValues(BodyEncoder out) throws IOException {
        try (var in = StoredBody.open(message)) {
            new OpenWireValues(in, out)
                    .fromCore(type, format, format.hasValues() ? 2 * contentBytes() : ValueWriter.JSON_BYTES_MAX);
        }
    }

    void writeContent(OutputStream out) throws IOException {
        try (var in = StoredBody.open(message)) {
            in.skipNBytes(prefixBytes());
            if (type == Message.TEXT_TYPE) {
                TextEncoding.CORE.convert(in, contentBytes(), format.text(), out);
            } else {
                BodyEncoder.copy(in, contentBytes(), out);
            }
        }
    }
}
