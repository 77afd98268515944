/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.protocol.convert.InternalProperties;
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
import org.apache.activemq.artemis.utils.UUID;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.Properties;

/**
 * Maps between CMQ messages and stored Artemis messages. CMQ bodies are stored as AMQP text messages, which are half
 * the size of core ones and which every JMS client reads as a TextMessage.
 */
public final class MessageMapper {
    private static final SimpleString ENQUEUED = InternalProperties.ENQUEUED;

    /**
     * The property that holds the id that CMQ callers see, if it differs from the internal id. Its value is the
     * internal id followed by the visible one.
     */
    private static final SimpleString MESSAGE_ID = SimpleString.of(InternalProperties.PREFIX + "MESSAGE_ID");

    /**
     * The property that holds the dead-letter reason, alongside Artemis' {@code _AMQ_ORIG_QUEUE}. AMQP consumers see
     * both as annotations with the prefix {@code x-opt-}.
     */
    static final SimpleString DEAD_LETTER_REASON = SimpleString.of("_AMQ_DEAD_LETTER_REASON");

    private static final SimpleString OPENWIRE_ID = SimpleString.of(OpenWire.MESSAGE_ID);
    private static final Symbol DELIVERY_TIME = Symbol.valueOf("x-opt-delivery-time");
    private static final Symbol JMS_TYPE = Symbol.valueOf("x-opt-jms-msg-type");
    private static final byte JMS_TEXT = 5;

    private MessageMapper() {}

    /** Creates the stored form of a message from a CMQ caller. Receivers see it under the id {@code shown}. */
    public static Message stored(NewMessage message, long id, MessageId shown, SimpleString address, long now) {
        Map<Symbol, Object> annotations = new HashMap<>();
        if (!message.delay().isZero()) {
            annotations.put(DELIVERY_TIME, now + message.delay().toMillis());
        }
        var stored = text(message.body(), id, shown, annotations, Map.of(), now);
        stored.setAddress(address);
        stored.setRoutingType(RoutingType.ANYCAST);
        if (shown.value() != id) {
            setVisibleId(stored, id, shown);
        }
        return stored;
    }

    /**
     * Creates the stored form of a message that a CMQ caller publishes to the topic at this address, including the
     * properties that subscribers can filter on.
     */
    public static Message published(
            String body, long id, SimpleString address, Map<String, Object> properties, long now) {
        var published = text(body, id, new MessageId(id), new HashMap<>(), properties, now);
        published.setAddress(address);
        published.setRoutingType(RoutingType.MULTICAST);
        return published;
    }

    @SuppressWarnings("JavaUtilDate") // proton-j requires java.util.Date.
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

    /**
     * Removes the enqueue time of a previous queue, which is still present when a core client forwards a received
     * message.
     *
     * @return whether the message had an enqueue time
     */
    public static boolean removeStamp(Message message) {
        if (!message.containsProperty(ENQUEUED)) {
            return false;
        }
        message.removeProperty(ENQUEUED);
        return true;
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
        return Optional.of(
                new DeadLetter(queue.toString(), reason != null ? reason.toString() : isExpired ? "expired" : ""));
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
        return new Delivery(
                visibleId(message, ref.getMessageID()),
                new ReceiptHandle(lease.handle()),
                body.text(),
                body.isBase64(),
                Instant.ofEpochMilli(enqueued > 0 ? enqueued : lease.firstReceived()),
                Instant.ofEpochMilli(lease.firstReceived()),
                Instant.ofEpochMilli(lease.visibleAt()),
                lease.receiveCount(),
                deadLetter(message),
                MessageMetadataReader.read(message));
    }
}
