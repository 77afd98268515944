/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttQoS;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the packet ids of messages that were sent to an MQTT client and whose exchange is unfinished. A message keeps
 * its id when it is resent, which lets the client recognize a QoS 2 message that it already has. No method calls a
 * queue or a consumer, so this object's lock can be taken while theirs are held.
 */
final class OutgoingPackets {
    /**
     * The maximum number of in-flight messages, which leaves enough of the 65,535 ids for the messages of the previous
     * connection.
     */
    static final int IN_FLIGHT_MAX = 30_000;

    private static final int EXACTLY_ONCE_IN_FLIGHT_MAX = 1000;

    /**
     * The maximum number of QoS 2 messages from earlier connections that can still be resent. Any others have expired
     * or were delivered to another consumer.
     */
    private static final int INTERRUPTED_MAX = 2 * EXACTLY_ONCE_IN_FLIGHT_MAX;

    private final MqttSessionJournal journal;
    private final MqttClientSession session;

    /** The exchanges, in the order in which their ids were assigned. */
    private final Map<Integer, Exchange> byPacketId = new LinkedHashMap<>();

    private final Map<MessageKey, Exchange> byMessage = new HashMap<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private int exactlyOnceInFlight;
    private int lastId;

    OutgoingPackets(MqttSessionJournal journal, MqttClientSession session) {
        this.journal = journal;
        this.session = session;
    }

    synchronized void load(StoredPacket stored, long recordId) {
        var exchange = new Exchange(stored.packetId(), new MessageKey(stored.queueId(), stored.messageId()), true);
        exchange.recordId = recordId;
        exchange.isReleased = stored.step() == StoredPacket.Step.RELEASED;
        byPacketId.put(exchange.packetId, exchange);
        if (exchange.isReleased) {
            count(exchange, 1);
        } else {
            byMessage.put(exchange.message, exchange);
        }
    }

    /** Returns the number of exchanges that count toward the client's receive maximum. Takes no lock. */
    int inFlight() {
        return inFlight.get();
    }

    /**
     * Begins or repeats the exchange for a message. The id of a QoS 2 message is written to the journal.
     *
     * @return the packet header, or empty if too many exchanges are unfinished
     */
    synchronized Optional<Header> send(Delivery delivery, MqttQoS qos, int inFlightMax) throws Exception {
        var key = delivery.key();
        var exchange = byMessage.get(key);
        var isRepeated = exchange != null;
        if (exchange == null || exchange.delivery == null) {
            var isExactlyOnce = exchange == null ? qos == MqttQoS.EXACTLY_ONCE : exchange.isExactlyOnce;
            if (inFlight.get() >= inFlightMax || (isExactlyOnce && exactlyOnceInFlight >= EXACTLY_ONCE_IN_FLIGHT_MAX)) {
                return Optional.empty();
            }
            exchange = exchange == null ? begin(key, isExactlyOnce) : exchange;
            count(exchange, 1);
        }
        exchange.delivery = delivery;
        return Optional.of(new Header(
                exchange.packetId, exchange.isExactlyOnce ? MqttQoS.EXACTLY_ONCE : MqttQoS.AT_LEAST_ONCE, isRepeated));
    }

    private Exchange begin(MessageKey key, boolean isExactlyOnce) throws Exception {
        do {
            lastId = lastId % MQTTUtil.TWO_BYTE_INT_MAX + 1;
        } while (byPacketId.containsKey(lastId));
        var exchange = new Exchange(lastId, key, isExactlyOnce);
        if (isExactlyOnce) {
            var tx = journal.begin();
            exchange.recordId = journal.addPacket(
                    tx, session, new StoredPacket(StoredPacket.Step.SENT, lastId, key.queueId(), key.messageId()));
            tx.commit();
        }
        byPacketId.put(lastId, exchange);
        byMessage.put(key, exchange);
        return exchange;
    }

    /**
     * Returns the message that this connection sent with the given id and QoS, unless the client has acknowledged it.
     */
    synchronized Optional<Delivery> unacknowledged(int packetId, MqttQoS qos) {
        var exchange = byPacketId.get(packetId);
        return exchange != null && exchange.isExactlyOnce == (qos == MqttQoS.EXACTLY_ONCE)
                ? Optional.ofNullable(exchange.delivery)
                : Optional.empty();
    }

    /** Returns whether this id belongs to a message from an earlier connection that may be resent. */
    synchronized boolean isInterrupted(int packetId) {
        var exchange = byPacketId.get(packetId);
        return exchange != null && exchange.isInterrupted();
    }

    synchronized boolean isReleased(int packetId) {
        var exchange = byPacketId.get(packetId);
        return exchange != null && exchange.isReleased;
    }

    /** Returns the ids that are waiting for PUBCOMP. */
    synchronized List<Integer> released() {
        return byPacketId.keySet().stream().filter(this::isReleased).toList();
    }

    /** Records, in the transaction that acknowledges a QoS 2 message, that only PUBREL remains to be sent. */
    synchronized void release(Transaction tx, int packetId) throws Exception {
        var exchange = Objects.requireNonNull(byPacketId.get(packetId));
        journal.delete(tx, exchange.recordId);
        exchange.recordId = journal.addPacket(tx, session, StoredPacket.released(packetId));
        if (exchange.isInterrupted()) {
            count(exchange, 1);
        }
        exchange.isReleased = true;
        exchange.delivery = null;
        byMessage.remove(exchange.message);
    }

    /**
     * Works like {@link #release} for a message of another shard. If that shard fails, the transaction is rolled back and the
     * connection is closed, and the message must be resent with the same id.
     */
    synchronized void releaseUnlessRolledBack(Transaction tx, int packetId) throws Exception {
        var exchange = Objects.requireNonNull(byPacketId.get(packetId));
        var sentRecordId = exchange.recordId;
        release(tx, packetId);
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterRollback(Transaction rolledBack) {
                revert(exchange, sentRecordId);
            }
        });
    }

    private synchronized void revert(Exchange exchange, long sentRecordId) {
        if (exchange.equals(byPacketId.get(exchange.packetId))) {
            exchange.recordId = sentRecordId;
            exchange.isReleased = false;
            count(exchange, -1);
            byMessage.put(exchange.message, exchange);
        }
    }

    /** Ends an exchange that is in flight. */
    synchronized void finish(Transaction tx, int packetId) throws Exception {
        var exchange = Objects.requireNonNull(byPacketId.remove(packetId));
        byMessage.remove(exchange.message, exchange);
        count(exchange, -1);
        journal.delete(tx, exchange.recordId);
    }

    /**
     * Marks the exchanges as interrupted after the connection has closed and its messages have returned to their
     * queues.
     */
    synchronized void interrupt(Transaction tx) throws Exception {
        var exactlyOnce = new ArrayList<Exchange>();
        for (var exchange : List.copyOf(byPacketId.values())) {
            if (exchange.delivery != null) {
                exchange.delivery = null;
                count(exchange, -1);
            } else if (!exchange.isExactlyOnce) {
                byPacketId.remove(exchange.packetId);
                byMessage.remove(exchange.message);
            }
            if (exchange.isExactlyOnce && !exchange.isReleased) {
                exactlyOnce.add(exchange);
            }
        }
        // The client may remember these ids, and would discard a new message with one of them unless it receives PUBREL
        // first.
        for (var exchange : exactlyOnce.subList(0, Math.max(0, exactlyOnce.size() - INTERRUPTED_MAX))) {
            release(tx, exchange.packetId);
        }
    }

    synchronized void clear(Transaction tx) throws Exception {
        for (var exchange : byPacketId.values()) {
            journal.delete(tx, exchange.recordId);
        }
        byPacketId.clear();
        byMessage.clear();
        inFlight.set(0);
        exactlyOnceInFlight = 0;
    }

    private void count(Exchange exchange, int change) {
        inFlight.addAndGet(change);
        if (exchange.isExactlyOnce) {
            exactlyOnceInFlight += change;
        }
    }

    /** A message that a consumer of the current connection holds under the given id. */
    record Delivery(ServerConsumer consumer, long messageId, MessageKey key) {}

    /** The fields of a PUBLISH packet that identify its exchange. */
    record Header(int packetId, MqttQoS qos, boolean isRepeated) {}

    /** Identifies a message in every delivery. */
    record MessageKey(long queueId, long messageId) {}

    private static final class Exchange {
        final int packetId;
        final MessageKey message;
        final boolean isExactlyOnce;
        long recordId = MqttSessionJournal.NO_RECORD;
        boolean isReleased;

        @Nullable
        Delivery delivery;

        Exchange(int packetId, MessageKey message, boolean isExactlyOnce) {
            this.packetId = packetId;
            this.message = message;
            this.isExactlyOnce = isExactlyOnce;
        }

        boolean isInterrupted() {
            return delivery == null && !isReleased;
        }
    }
}
