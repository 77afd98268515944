/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.InternalProperties;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.visibility.Lease;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQPropertyConversionException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.UUID;

/** Reads and writes the ids, times and dead-letter origin that the broker records in a stored message. */
public final class MessageMapper {
    private static final SimpleString ENQUEUED = InternalProperties.ENQUEUED;

    /**
     * The property that holds the id that CMQ callers see, if it differs from the internal id. Its value is the
     * internal id followed by the visible one.
     */
    static final SimpleString MESSAGE_ID = SimpleString.of(InternalProperties.PREFIX + "MESSAGE_ID");

    /**
     * The property that holds the dead-letter reason, alongside Artemis' {@code _AMQ_ORIG_QUEUE}. AMQP consumers see
     * both as annotations with the prefix {@code x-opt-}.
     */
    static final SimpleString DEAD_LETTER_REASON = SimpleString.of("_AMQ_DEAD_LETTER_REASON");

    private static final SimpleString OPENWIRE_ID = SimpleString.of(OpenWire.MESSAGE_ID);

    private MessageMapper() {}

    /** Sets the id that CMQ callers see for a message that is stored under a different internal id. */
    public static void setVisibleId(Message message, long id, MessageId shown) {
        var ids = ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(shown.value());
        message.putExtraBytesProperty(MESSAGE_ID, ids.array());
    }

    /**
     * Returns the id that CMQ callers see. A copy is identified by its own internal id, regardless of any id that it
     * inherited.
     */
    public static MessageId visibleId(Message message, long id) {
        byte[] noted;
        try {
            noted = message.getExtraBytesProperty(MESSAGE_ID);
        } catch (ActiveMQPropertyConversionException notOurs) {
            return new MessageId(id);
        }
        if (noted == null || noted.length != 2 * Long.BYTES) {
            return new MessageId(id);
        }
        var ids = ByteBuffer.wrap(noted);
        return ids.getLong() == id ? new MessageId(ids.getLong()) : new MessageId(id);
    }

    /** Returns the message id as the producing client displays it, which may be empty. */
    public static String sentId(Message message) {
        if (message.getObjectProperty(OPENWIRE_ID) instanceof SimpleString id) {
            return id.toString();
        }
        var id = message.getUserID();
        if (id instanceof UUID) {
            return "ID:" + id;
        }
        return Objects.toString(id, "");
    }

    /**
     * Records the enqueue time according to the cluster clock. The timestamp in the message header comes from the
     * producer.
     */
    public static void stamp(Message message, long now) {
        message.putExtraBytesProperty(
                ENQUEUED, ByteBuffer.allocate(Long.BYTES).putLong(now).array());
    }

    /** Removes the enqueue time of a previous queue, which is still present when a core client forwards a received message. */
    public static void removeStamp(Message message) {
        if (message.containsProperty(ENQUEUED)) {
            message.removeProperty(ENQUEUED);
        }
    }

    /** Returns when the message was enqueued, or 0 if neither the broker nor the producer recorded a time. */
    public static long enqueuedMillis(Message message) {
        byte[] noted;
        try {
            noted = message.getExtraBytesProperty(ENQUEUED);
        } catch (ActiveMQPropertyConversionException notOurs) {
            return message.getTimestamp();
        }
        return noted == null || noted.length != Long.BYTES
                ? message.getTimestamp()
                : ByteBuffer.wrap(noted).getLong();
    }

    /** Returns the scheduled delivery time, or 0 if the message is not delayed. */
    public static long dueMillis(Message message) {
        var due = message.hasScheduledDeliveryTime() ? message.getScheduledDeliveryTime() : null;
        return due == null ? 0 : due;
    }

    /** Returns the later of the enqueue time and the scheduled delivery time, or 0 if neither was recorded. */
    public static long producedMillis(Message message) {
        return Math.max(enqueuedMillis(message), dueMillis(message));
    }

    /** Records why the message was dead-lettered. */
    public static void setDeadLetterReason(Message message, String reason) {
        message.setBrokerProperty(DEAD_LETTER_REASON, SimpleString.of(reason));
    }

    /** Returns the source queue and the reason if the message is a dead letter. */
    public static Optional<DeadLetter> deadLetter(Message message) {
        var queue = message.getBrokerProperty(Message.HDR_ORIGINAL_QUEUE);
        if (queue == null) {
            return Optional.empty();
        }
        var reason = message.getBrokerProperty(DEAD_LETTER_REASON);
        var isExpired = message.getBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME) != null;
        if (reason == null && !isExpired && !isOriginalAddress(message, queue)) {
            return Optional.empty(); // This is a divert's copy, whose original queue property names the divert.
        }
        var source = isOriginalAddress(message, queue)
                ? queue.toString()
                : DeadLetterHistory.lastQueue(message, queue.toString());
        return Optional.of(new DeadLetter(
                source,
                reason != null ? reason.toString() : isExpired ? "expired" : "",
                DeadLetterHistory.lastFailure(message)));
    }

    /** Returns whether the queue name equals the message's original address. */
    private static boolean isOriginalAddress(Message message, Object queue) {
        return queue.toString().equals(String.valueOf(message.getBrokerProperty(Message.HDR_ORIGINAL_ADDRESS)));
    }

    /** Builds the result of a CMQ receive for a message and its lease. */
    public static Delivery delivery(MessageReference ref, Lease lease) {
        var message = ref.getMessage();
        var body = MessageBody.of(message);
        var enqueued = enqueuedMillis(message);
        var id = visibleId(message, ref.getMessageID());
        return new Delivery(
                id,
                new MessageId(MessageIds.origin(message, id.value())),
                ref.getMessageID(),
                new ReceiptHandle(lease.handle()),
                body.text(),
                body.isBase64(),
                body.isStructured(),
                Instant.ofEpochMilli(enqueued > 0 ? enqueued : lease.firstReceived()),
                Instant.ofEpochMilli(lease.firstReceived()),
                Instant.ofEpochMilli(lease.visibleAt()),
                lease.receiveCount(),
                deadLetter(message),
                MessageMetadataReader.readForDelivery(message));
    }
}
