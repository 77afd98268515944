/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;

/**
 * What it takes to convert a message for one protocol.
 *
 * @param memoryBytes the most that the conversion holds at once
 * @param countedBytes the size to which the limit for conversions applies
 */
public record ConversionCost(long memoryBytes, long countedBytes) {
    private static final ConversionCost NONE = new ConversionCost(0, 0);

    /** Smaller bodies need no reservation, because the number of threads limits their total. */
    static final int LARGE_BYTES_MIN = 256 << 10;

    /** A body that is converted in pieces exists once, and text at most doubles. */
    private static final int COPIES_IN_PIECES = 2;

    /** A decoded text exists as a string, as core text of twice the size, and twice more while its buffer grows. */
    private static final int COPIES_WHEN_DECODED = 8;

    /** How many times a byte counts toward the limit if it is decoded as a whole. */
    private static final int DECODED_WEIGHT = 3;

    /** The objects for the values of a map or a list, for each stored byte and for the most values that are decoded. */
    private static final int VALUE_BYTES_PER_BYTE = 32;

    private static final long VALUE_BYTES_MAX = 100 << 20;

    static boolean isLarge(Message message) {
        return StoredBody.unreadBytes(message) >= LARGE_BYTES_MIN;
    }

    /** Returns the cost of a delivery. The first call for a large message and a protocol reads the start of its file, or its values. */
    public static ConversionCost of(MessageReference ref, ServerConsumer consumer) {
        var message = ref.getMessage();
        if (!isLarge(message)) {
            return NONE;
        }
        if (WholeBodies.applyTo(message, consumer)) {
            return new ConversionCost(WholeBodies.COPIES * message.getWholeMessageSize(), 0);
        }
        var format = WireFormat.of(consumer);
        var isSentAsStored = message instanceof AMQPMessage
                ? format == WireFormat.AMQP
                : format == WireFormat.CORE || AmqpDeliveryConverter.acceptsCoreMessages(consumer);
        if (isSentAsStored) {
            return NONE;
        }
        var known = ref.getProtocolData(Known.class);
        if (known == null) {
            known = new Known(new ConcurrentHashMap<>());
            ref.setProtocolData(Known.class, known);
        }
        return known.costs().computeIfAbsent(format, any -> measure(message, format));
    }

    private static ConversionCost measure(Message message, WireFormat format) {
        var bytes = StoredBody.unreadBytes(message);
        var inPieces = message instanceof AMQPMessage amqp
                ? LargeAmqpBody.of(amqp, format).map(body -> inPieces(body, bytes))
                : LargeCoreBody.of(message.toCore(), format).map(body -> inPieces(body, bytes));
        // Decoding takes the most where text doubles or values become JSON.
        var weight = message instanceof AMQPMessage || format == WireFormat.STOMP || format == WireFormat.MQTT
                ? DECODED_WEIGHT
                : 2;
        return inPieces.orElseGet(
                () -> new ConversionCost(COPIES_WHEN_DECODED * bytes + valueBytes(bytes), weight * bytes));
    }

    /** Values reach the core encoding by way of OpenWire's, so both exist at once. */
    private static ConversionCost inPieces(LargeAmqpBody body, long bytes) {
        var pieces = body.hasValues() ? (1 + COPIES_IN_PIECES) * body.valueBytes() : COPIES_IN_PIECES * bytes;
        var decoded = body.decodedBytes();
        return new ConversionCost(pieces + COPIES_WHEN_DECODED * decoded, bytes + (DECODED_WEIGHT - 1) * decoded);
    }

    private static ConversionCost inPieces(LargeCoreBody body, long bytes) {
        if (body.hasValues() && body.format() == WireFormat.AMQP) {
            return new ConversionCost(2 * COPIES_IN_PIECES * bytes, bytes);
        }
        return new ConversionCost(
                Math.max(COPIES_IN_PIECES * bytes, body.jsonBytes()), body.hasText() ? bytes / Character.BYTES : bytes);
    }

    /** Returns the memory for decoding a body as a whole. */
    public static long ofDecoding(Message message) {
        if (!isLarge(message)) {
            return 0;
        }
        var bytes = StoredBody.unreadBytes(message);
        var hasValues = message instanceof AMQPMessage amqp
                ? !LargeAmqpBody.isFlat(amqp)
                : message.toCore().getType() == Message.MAP_TYPE
                        || message.toCore().getType() == Message.STREAM_TYPE;
        return COPIES_WHEN_DECODED * bytes + (hasValues ? valueBytes(bytes) : 0);
    }

    /** Returns the memory for a body that waits as text for its HTTP response, and for its JSON form. */
    public static long ofResponse(Message message) {
        return isLarge(message) ? 4 * StoredBody.unreadBytes(message) : 0;
    }

    private static long valueBytes(long bodyBytes) {
        return Math.min(VALUE_BYTES_MAX, VALUE_BYTES_PER_BYTE * bodyBytes);
    }

    private record Known(Map<WireFormat, ConversionCost> costs) {}
}
