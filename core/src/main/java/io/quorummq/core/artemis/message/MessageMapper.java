/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import io.quorummq.core.artemis.convert.EnqueueStamp;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.visibility.Lease;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQPropertyConversionException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.UUID;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.Properties;

/**
 * What a message of one protocol is in another. CMQ bodies are stored as AMQP text messages: half the size of core ones,
 * and every JMS client reads them as a TextMessage.
 */
public final class MessageMapper {
    private static final SimpleString ENQUEUED = EnqueueStamp.PROPERTY;

    /** The id that CMQ callers see where it is not the number of the stored message, after the number that it replaces. */
    private static final SimpleString MESSAGE_ID =
            SimpleString.of(MessageUtil.CONNECTION_ID_PROPERTY_NAME + "_QMQ_MESSAGE_ID");

    /** Beside Artemis' {@code _AMQ_ORIG_QUEUE}; AMQP receivers see both as annotations that begin with {@code x-opt-}. */
    static final SimpleString DEAD_LETTER_REASON = SimpleString.of("_AMQ_DEAD_LETTER_REASON");

    private static final SimpleString OPENWIRE_ID = SimpleString.of(OpenWire.MESSAGE_ID);
    private static final Symbol DELIVERY_TIME = Symbol.valueOf("x-opt-delivery-time");
    private static final Symbol JMS_TYPE = Symbol.valueOf("x-opt-jms-msg-type");
    private static final byte JMS_TEXT = 5;

    private MessageMapper() {}

    /** The stored form of what a CMQ caller sends; receivers see it under the id shown. */
    public static Message stored(NewMessage message, long id, MessageId shown, SimpleString address, long now) {
        Map<Symbol, Object> annotations = new HashMap<>();
        if (!message.delay().isZero()) {
            annotations.put(DELIVERY_TIME, now + message.delay().toMillis());
        }
        var stored = text(message.body(), id, shown, annotations, Map.of(), now);
        stored.setAddress(address);
        stored.setRoutingType(RoutingType.ANYCAST);
        if (shown.value() != id) {
            show(stored, id, shown);
        }
        return stored;
    }

    /** The form of what a CMQ caller publishes to the topic at this address, with what its subscribers may filter by. */
    public static Message published(
            String body, long id, SimpleString address, Map<String, Object> properties, long now) {
        var published = text(body, id, new MessageId(id), new HashMap<>(), properties, now);
        published.setAddress(address);
        published.setRoutingType(RoutingType.MULTICAST);
        return published;
    }

    @SuppressWarnings("JavaUtilDate") // what proton-j takes
    private static Message text(
            String body,
            long id,
            MessageId shown,
            Map<Symbol, Object> annotations,
            Map<String, Object> properties,
            long now) {
        var header = new Header();
        header.setDurable(true);
        var head = new Properties();
        head.setMessageId(UnsignedLong.valueOf(shown.value()));
        head.setCreationTime(new Date(now));
        annotations.put(JMS_TYPE, JMS_TEXT);
        return AMQPStandardMessage.createMessage(
                id,
                0,
                null,
                header,
                head,
                null,
                annotations,
                properties.isEmpty() ? null : properties,
                null,
                new AmqpValue(body));
    }

    /** Has CMQ callers see the message, which is stored under this number, under another id. */
    public static void show(Message message, long id, MessageId shown) {
        var ids = ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(shown.value());
        message.putExtraBytesProperty(MESSAGE_ID, ids.array());
    }

    /** The id of a message as CMQ callers see it; that of a copy is its own number, whatever it brought along. */
    public static MessageId shownId(Message message, long id) {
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

    /** The id that the client which sent the message shows; may be empty. */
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

    /** Notes the enqueue time by the cluster's clock; the time in a message's own header is its sender's. */
    public static void stamp(Message message, long now) {
        message.putExtraBytesProperty(
                ENQUEUED, ByteBuffer.allocate(Long.BYTES).putLong(now).array());
    }

    /**
     * Removes the time of another queue, which a core client that sends on what it received brings along.
     *
     * @return whether there was one
     */
    public static boolean removeStamp(Message message) {
        if (!message.containsProperty(ENQUEUED)) {
            return false;
        }
        message.removeProperty(ENQUEUED);
        return true;
    }

    /** When the message was enqueued, or 0 if neither we nor its sender noted it. */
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

    /** When the message was to be delivered first, or 0 if at once. */
    public static long dueMillis(Message message) {
        var due = message.hasScheduledDeliveryTime() ? message.getScheduledDeliveryTime() : null;
        return due == null ? 0 : due;
    }

    /** When the message came to its queue, or was due there; 0 if nobody noted it. */
    public static long producedMillis(Message message) {
        return Math.max(enqueuedMillis(message), dueMillis(message));
    }

    /** Notes why a queue gave the message up. */
    public static void noteDeadLetter(Message message, String reason) {
        message.setBrokerProperty(DEAD_LETTER_REASON, SimpleString.of(reason));
    }

    /** Where the message was before, if a queue gave it up. */
    public static Optional<DeadLetter> deadLetter(Message message) {
        var queue = message.getBrokerProperty(Message.HDR_ORIGINAL_QUEUE);
        if (queue == null) {
            return Optional.empty();
        }
        var reason = message.getBrokerProperty(DEAD_LETTER_REASON);
        var isExpired = message.getBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME) != null;
        if (reason == null && !isExpired && !isOfAddress(message, queue)) {
            return Optional.empty(); // a divert's copy, which names the divert there
        }
        return Optional.of(
                new DeadLetter(queue.toString(), reason != null ? reason.toString() : isExpired ? "expired" : ""));
    }

    /** Whether a queue of this name has the address that the message came from. */
    private static boolean isOfAddress(Message message, Object queue) {
        return queue.toString().equals(String.valueOf(message.getBrokerProperty(Message.HDR_ORIGINAL_ADDRESS)));
    }

    /** What a CMQ receive hands out of this message under this lease. */
    public static Delivery delivery(MessageReference ref, Lease lease) {
        var message = ref.getMessage();
        var body = MessageBody.of(message);
        var enqueued = enqueuedMillis(message);
        return new Delivery(
                shownId(message, ref.getMessageID()),
                new ReceiptHandle(lease.handle()),
                body.text(),
                body.isBase64(),
                Instant.ofEpochMilli(enqueued > 0 ? enqueued : lease.firstReceived()),
                Instant.ofEpochMilli(lease.firstReceived()),
                Instant.ofEpochMilli(lease.visibleAt()),
                lease.receiveCount(),
                deadLetter(message));
    }
}
