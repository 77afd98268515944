/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.message.unreadable.UnreadableContent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQPropertyConversionException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.reader.MessageUtil;

/**
 * The metadata attached to a delayed message while it waits in a delay bucket (an internal queue): its destination
 * queues and the state that must survive each move.
 *
 * @param firstId the id under which the message was first stored; later messages of its queue have greater ids
 * @param shownId the message id that CMQ callers see
 * @param due when the message becomes visible, in milliseconds since the epoch
 * @param deliveries the number of deliveries before the message was delayed
 * @param firstReceived the time of the first delivery, or 0
 * @param queues the ids of the destination queues
 */
public record DelayTicket(long firstId, long shownId, long due, int deliveries, long firstReceived, List<Long> queues) {
    /** The property that holds the ticket. Artemis hides names with this prefix from JMS applications. */
    private static final SimpleString PROPERTY =
            SimpleString.of(MessageUtil.CONNECTION_ID_PROPERTY_NAME + "_QMQ_DELAYED");

    private static final byte VERSION = 1;
    private static final int SIZE_WITHOUT_QUEUES = Byte.BYTES + 4 * Long.BYTES + Integer.BYTES;

    /** Copies the list. */
    public DelayTicket {
        queues = List.copyOf(queues);
    }

    /** Returns the ticket for a redelivery at the given time that does not count the last delivery. */
    public DelayTicket redeliveredAt(long time) {
        return new DelayTicket(firstId, shownId, time, deliveries - 1, firstReceived, queues);
    }

    /** Attaches this ticket to the message. */
    public void attachTo(Message message) {
        var bytes = ByteBuffer.allocate(SIZE_WITHOUT_QUEUES + queues.size() * Long.BYTES)
                .put(VERSION)
                .putLong(firstId)
                .putLong(shownId)
                .putLong(due)
                .putInt(deliveries)
                .putLong(firstReceived);
        for (var queue : queues) {
            bytes.putLong(queue);
        }
        message.putExtraBytesProperty(PROPERTY, bytes.array());
    }

    /** Removes the ticket from a message that is being delivered to its queue. */
    public static void detachFrom(Message message) {
        message.removeExtraBytesProperty(PROPERTY);
    }

    /** Returns the ticket of a message, or empty if it has no valid one. */
    public static Optional<DelayTicket> of(Message message) {
        byte[] bytes;
        try {
            bytes = message.getExtraBytesProperty(PROPERTY);
        } catch (ActiveMQPropertyConversionException notOurs) {
            return Optional.empty();
        }
        if (bytes == null && message instanceof ICoreMessage) {
            // An unreadable message must still reach the quarantine of its queue.
            bytes = UnreadableContent.of(message)
                    .map(content -> content.findCoreProperty(PROPERTY))
                    .orElse(null);
        }
        if (bytes == null
                || bytes.length < SIZE_WITHOUT_QUEUES + Long.BYTES
                || (bytes.length - SIZE_WITHOUT_QUEUES) % Long.BYTES != 0
                || bytes[0] != VERSION) {
            return Optional.empty();
        }
        var in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
        var firstId = in.getLong();
        var shownId = in.getLong();
        var due = in.getLong();
        var deliveries = in.getInt();
        var firstReceived = in.getLong();
        var queues = new ArrayList<Long>();
        while (in.hasRemaining()) {
            queues.add(in.getLong());
        }
        return Optional.of(new DelayTicket(firstId, shownId, due, deliveries, firstReceived, queues));
    }
}
