/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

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
 * Keeps bodies out of memory that could end the node. The body of a large message is a file of any length; clients of the sender's
 * protocol get it piece by piece, for all others it is read whole. One that is too large for that stays in its queue, where it lets
 * the others pass and waits for a client that can take it.
 */
public final class BodySize implements ActiveMQServerMessagePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(BodySize.class);

    private static final long CMQ_BYTES_MAX = 16 << 20;

    private final long heapBytes;

    /** Marks a message that the log has named already. */
    private enum Named {
        IN_LOG
    }

    public BodySize(MemoryBudget budget) {
        heapBytes = budget.heapBytes();
    }

    /** The largest body for a CMQ caller. As text, as JSON and as bytes it takes several times its size. */
    private long cmqBytesMax() {
        return Math.min(CMQ_BYTES_MAX, heapBytes / 64);
    }

    /** The largest body for a client of another protocol than the sender's. */
    public long convertedBytesMax() {
        return heapBytes / 8;
    }

    /** What reading the body would bring into memory, as far as it is not there already. */
    public static long of(Message message) {
        var stored = message.isLargeMessage() ? message.getWholeMessageSize() : 0;
        return message instanceof ICoreMessage core ? Math.max(stored, inflated(core)) : stored;
    }

    /** Of a body that its sender has compressed: what the sender says, for which Artemis makes room. */
    private static long inflated(ICoreMessage message) {
        return Boolean.TRUE.equals(message.getObjectProperty(Message.HDR_LARGE_COMPRESSED))
                        && message.getObjectProperty(Message.HDR_LARGE_BODY_SIZE) instanceof Number size
                ? size.longValue()
                : 0;
    }

    /** Whether a CMQ caller may get the message. */
    public boolean fitsCmq(MessageReference ref) {
        return fits(ref, cmqBytesMax(), "CMQ callers");
    }

    /** Whether no more messages should be given to the CMQ caller who gets bodies of this size. */
    public boolean fillAnswer(long bytes) {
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
        if (ref.getProtocolData(Named.class) == null) {
            ref.setProtocolData(Named.class, Named.IN_LOG);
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
