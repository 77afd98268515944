/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.memory.MemoryBudget;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.ProtonProtocolManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents message bodies that could exhaust the heap from being loaded into memory. The body of a large message is a
 * file of arbitrary length. It is streamed to clients of the producer's protocol, but must be read in full for all
 * others. A message that is too large for that stays in its queue, without blocking other messages, until a suitable
 * client consumes it.
 */
public final class BodySizeLimit implements ActiveMQServerMessagePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(BodySizeLimit.class);

    private static final long CMQ_BYTES_MAX = 16 << 20;

    private final MemoryBudget budget;

    /** Marks a message that has already been logged. */
    private enum LoggedMarker {
        IN_LOG
    }

    public BodySizeLimit(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Returns the maximum body size for a CMQ caller. A body takes several times its size, because it is held as text,
     * as JSON and as bytes. Responses are limited for the node as a whole, so this does not shrink when shards are added.
     */
    public long cmqBytesMax() {
        return Math.min(CMQ_BYTES_MAX, budget.nodeHeapBytes() / 64);
    }

    /** Returns the maximum body size for a client whose protocol differs from the producer's. */
    public long convertedBytesMax() {
        return budget.heapBytes() / 8;
    }

    /** Returns how much additional memory reading the message's body would take. */
    public static long of(Message message) {
        var stored = message.isLargeMessage() ? message.getWholeMessageSize() : 0;
        return message instanceof ICoreMessage core ? Math.max(stored, inflated(core)) : stored;
    }

    /**
     * Returns the uncompressed size that the producer declared for a compressed body, which is what Artemis allocates.
     */
    private static long inflated(ICoreMessage message) {
        return Boolean.TRUE.equals(message.getObjectProperty(Message.HDR_LARGE_COMPRESSED))
                        && message.getObjectProperty(Message.HDR_LARGE_BODY_SIZE) instanceof Number size
                ? size.longValue()
                : 0;
    }

    /** Returns whether the message is small enough for a CMQ caller. */
    public boolean fitsCmq(MessageReference ref) {
        return fits(ref, cmqBytesMax(), "CMQ callers");
    }

    /** Returns whether a CMQ response with bodies of this total size is full and should get no more messages. */
    public boolean fillsResponse(long bytes) {
        return bytes > cmqBytesMax() / 2;
    }

    @Override
    public boolean canAccept(ServerConsumer consumer, MessageReference ref) {
        var protocol = consumer.getConnectionProtocolName();
        var own = ref.getMessage() instanceof AMQPMessage
                ? ProtonProtocolManagerFactory.AMQP_PROTOCOL_NAME
                : ActiveMQClient.DEFAULT_CORE_PROTOCOL;
        return own.equals(protocol) || fits(ref, convertedBytesMax(), protocol + " clients");
    }

    private static boolean fits(MessageReference ref, long bytesMax, String readers) {
        var bytes = of(ref.getMessage());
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
