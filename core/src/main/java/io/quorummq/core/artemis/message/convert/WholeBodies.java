/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.extension.ArtemisFields;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.CoreLargeServerMessage;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;

/**
 * Chooses the large messages that a core consumer gets in one packet. The client reads a streamed body only when the
 * application does, and discards the rest when the consumer closes, which {@code JmsTemplate} does first.
 */
final class WholeBodies {
    /** Larger bodies are streamed, because they would take too much of the client's and the broker's memory. */
    static final int BYTES_MAX = 8 << 20;

    /** The body is read from its file, copied into a message, and encoded as a packet. */
    static final int COPIES = 3;

    private WholeBodies() {}

    /** The JMS client reads a text, a map or an object before it returns the message. */
    static boolean applyTo(Message message, ServerConsumer consumer) {
        if (!(message instanceof CoreLargeServerMessage) || WireFormat.of(consumer) != WireFormat.CORE) {
            return false;
        }
        var type = message.toCore().getType();
        return (type == Message.BYTES_TYPE || type == Message.STREAM_TYPE || type == Message.DEFAULT_TYPE)
                && message.getWholeMessageSize() - message.getEncodeSize() <= BYTES_MAX
                && !consumer.isBrowseOnly()
                // Only a stream keeps the file of a message that is acknowledged before its delivery.
                && consumer instanceof ServerConsumerImpl artemis
                && !(boolean) ArtemisFields.CONSUMER_PRE_ACKNOWLEDGES.get(artemis);
    }

    /** Sets how a core consumer gets the message that it is being offered. Its queue offers one message at a time. */
    static void prepare(ServerConsumer consumer, Message message) {
        if (message instanceof CoreLargeServerMessage) {
            ArtemisFields.CONSUMER_STREAMS.set(consumer, !applyTo(message, consumer));
        }
    }
}
