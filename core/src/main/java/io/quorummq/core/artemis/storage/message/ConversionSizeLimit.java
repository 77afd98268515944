/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.message.convert.ConversionCost;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.memory.MemoryBudget;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents message bodies that could exhaust the heap from being loaded into memory. The body of a large message is a
 * file of arbitrary length. Core and AMQP stream their own messages, but it is converted in memory for all
 * others. A message that is too large for that stays in its queue, without blocking other messages, until a suitable
 * client consumes it.
 */
public final class ConversionSizeLimit implements ActiveMQServerMessagePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(ConversionSizeLimit.class);

    private static final long CMQ_BYTES_MAX = 16 << 20;

    /** Covers the stored properties, and the last network read of a frame, which may exceed the limit for frames. */
    private static final long MARGIN_BYTES = 1 << 20;

    private final MemoryBudget budget;

    /** Marks a message that has already been logged. */
    private enum LoggedMarker {
        IN_LOG
    }

    public ConversionSizeLimit(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Returns the maximum body size for a CMQ caller. A body takes several times its size, because it is held as text,
     * as JSON and as bytes. Responses are limited for the node as a whole, so this does not shrink when shards are added.
     */
    public long cmqBytesMax() {
        return Math.min(CMQ_BYTES_MAX, budget.nodeHeapBytes() / 64);
    }

    /**
     * Returns the maximum {@linkplain ConversionCost#countedBytes size} of a converted body. No OpenWire, STOMP or MQTT frame is
     * larger, so these protocols can receive whatever they have sent.
     */
    public long convertedBytesMax() {
        return budget.nodeHeapBytes() / 8;
    }

    /** Returns how much additional memory reading the message's body would take. */
    public static long of(Message message) {
        return StoredBody.unreadBytes(message);
    }

    /** Returns whether the message is small enough for a CMQ caller. */
    public boolean fitsCmq(MessageReference ref) {
        return fits(ref, of(ref.getMessage()), cmqBytesMax(), "CMQ callers");
    }

    /** Returns whether a CMQ response with bodies of this total size is full and should get no more messages. */
    public boolean fillsResponse(long bytes) {
        return bytes > cmqBytesMax() / 2;
    }

    @Override
    public boolean canAccept(ServerConsumer consumer, MessageReference ref) {
        var bytes = ConversionCost.of(ref, consumer).countedBytes();
        return bytes == 0
                || fits(
                        ref,
                        bytes,
                        convertedBytesMax() + MARGIN_BYTES,
                        consumer.getConnectionProtocolName() + " clients");
    }

    private static boolean fits(MessageReference ref, long bytes, long bytesMax, String readers) {
        if (bytes <= bytesMax) {
            return true;
        }
        if (ref.getProtocolData(LoggedMarker.class) == null) {
            ref.setProtocolData(LoggedMarker.class, LoggedMarker.IN_LOG);
            LOG.warn(
                    "Queue {}: message {} ({} bytes) is too large for {}, whose limit is {} bytes; it"
                            + " stays in the queue",
                    ref.getQueue().getName(),
                    ref.getMessageID(),
                    bytes,
                    readers,
                    bytesMax);
        }
        return false;
    }
}
