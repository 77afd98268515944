/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttQoS;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the packet ids of messages that were sent to an MQTT client and whose exchange is unfinished. A message keeps
 * its id when it is resent, even by the next leader, so a late acknowledgement never applies to another message. No
 * method calls a queue or a consumer, so this object's lock can be taken while theirs are held.
 */
final class OutgoingPackets {
    /**
     * The maximum number of in-flight messages, which leaves enough of the 65,535 ids for the messages of the previous
     * connection.
     */
    static final int IN_FLIGHT_MAX = 30_000;

    static final int EXACTLY_ONCE_IN_FLIGHT_MAX = 1000;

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

    /** The QoS 1 exchanges that were interrupted, by the id of their queue. Some may have been resent since. */
    private final Map<Long, Set<Exchange>> interrupted = new HashMap<>();

    /** The QoS 1 exchanges whose packets wait for {@link #store}. */
    private final List<Exchange> unstored = new ArrayList<>(0);

    private final SharedPacketRecords records;
    private final AtomicInteger inFlight = new AtomicInteger();
    private int exactlyOnceInFlight;
    private int lastId;

    OutgoingPackets(MqttSessionJournal journal, MqttClientSession session) {
        this.journal = journal;
        this.session = session;
        this.records = new SharedPacketRecords(journal);
    }

    synchronized void continueAfter(int packetId) {
        lastId = packetId;
    }

    /** Loads the packets of one record. Older records must come first. */
    synchronized void load(List<StoredPacket> packets, long recordId) {
        if (packets.get(0).step() != StoredPacket.Step.SENT_QOS_1) {
            loadExactlyOnce(packets.get(0), recordId);
            return;
        }
        var record = records.add(recordId, packets.size());
        for (var stored : packets) {
            var exchange = new Exchange(stored.packetId(), new MessageKey(stored.queueId(), stored.messageId()), false);
            exchange.sharedRecord = record;
            lastId = exchange.packetId;
            add(exchange);
            markInterrupted(exchange);
        }
    }

    private void loadExactlyOnce(StoredPacket stored, long recordId) {
        var exchange = new Exchange(stored.packetId(), new MessageKey(stored.queueId(), stored.messageId()), true);
        exchange.recordId = recordId;
        exchange.isReleased = stored.step() == StoredPacket.Step.RELEASED;
        add(exchange);
        if (exchange.isReleased) {
            count(exchange, 1);
            byMessage.remove(exchange.message);
        }
    }

    /** Adds an exchange, in place of an interrupted QoS 1 exchange with the same id. */
    private void add(Exchange exchange) {
        var replaced = byPacketId.get(exchange.packetId);
        if (replaced != null) {
            remove(replaced);
        }
        byPacketId.put(exchange.packetId, exchange);
        byMessage.put(exchange.message, exchange);
    }

    private void remove(Exchange exchange) {
        byPacketId.remove(exchange.packetId);
        byMessage.remove(exchange.message, exchange);
        records.release(exchange.sharedRecord);
        if (exchange.wasInterrupted) {
            interrupted.computeIfPresent(
                    exchange.message.queueId(), (id, all) -> all.remove(exchange) && all.isEmpty() ? null : all);
        }
    }

    private void markInterrupted(Exchange exchange) {
        exchange.wasInterrupted = true;
        exchange.wasSkipped = false;
        interrupted
                .computeIfAbsent(exchange.message.queueId(), id -> new HashSet<>())
                .add(exchange);
    }

    /** Makes a moved message take the place of its original, and returns whether that was in flight. */
    synchronized boolean reassign(Delivery delivery) {
        var exchange = byMessage.get(delivery.key());
        if (exchange == null || exchange.delivery == null) {
            return false;
        }
        exchange.delivery = delivery;
        return true;
    }

    /** Returns whether any message is unacknowledged, on this connection or an earlier one. */
    synchronized boolean hasUnacknowledged() {
        return !byMessage.isEmpty();
    }

    /** Returns the messages that a consumer has sent and the client has not acknowledged, by their ids in that consumer. */
    synchronized Map<Long, MessageKey> sentBy(ServerConsumer consumer) {
        var sent = new LinkedHashMap<Long, MessageKey>();
        for (var exchange : byPacketId.values()) {
            if (exchange.delivery != null && exchange.delivery.consumer().equals(consumer)) {
                sent.put(exchange.delivery.messageId(), exchange.message);
            }
        }
        return sent;
    }

    /** Works like {@link #sentBy} for the QoS 2 messages that have not been {@linkplain #markMoved moved}. */
    synchronized Map<Long, MessageKey> unmovedExactlyOnce(ServerConsumer consumer) {
        var sent = new LinkedHashMap<Long, MessageKey>();
        for (var exchange : byPacketId.values()) {
            var delivery = exchange.delivery;
            if (exchange.isExactlyOnce
                    && !exchange.isMoved
                    && delivery != null
                    && delivery.consumer().equals(consumer)) {
                sent.put(delivery.messageId(), exchange.message);
            }
        }
        return sent;
    }

    /** Records that a message in flight is on its way to the session's queue. */
    synchronized void markMoved(MessageKey message) {
        var exchange = byMessage.get(message);
        if (exchange != null) {
            exchange.isMoved = true;
        }
    }

    /** Returns the QoS with which a message has been sent, or null unless its exchange is unfinished. */
    synchronized @Nullable MqttQoS qosOf(MessageKey message) {
        var exchange = byMessage.get(message);
        return exchange == null ? null : exchange.qos();
    }

    /** Returns the number of exchanges that count toward the client's receive maximum. Takes no lock. */
    int inFlight() {
        return inFlight.get();
    }

    /**
     * Begins or repeats the exchange for a message. The id of a QoS 2 message is written to the journal, and that of a
     * QoS 1 message is left to {@link #store}.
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
        exchange.isMoved = false;
        return Optional.of(new Header(exchange.packetId, exchange.qos(), isRepeated, !unstored.isEmpty()));
    }

    private Exchange begin(MessageKey key, boolean isExactlyOnce) throws Exception {
        do {
            lastId = lastId % MQTTUtil.TWO_BYTE_INT_MAX + 1;
        } while (skip(lastId));
        var exchange = new Exchange(lastId, key, isExactlyOnce);
        if (isExactlyOnce) {
            var tx = journal.begin();
            exchange.recordId = journal.addPacket(
                    tx, session, new StoredPacket(StoredPacket.Step.SENT, lastId, key.queueId(), key.messageId()));
            tx.commit();
        } else if (journal.storesQos1(session)) {
            unstored.add(exchange);
        }
        add(exchange);
        return exchange;
    }

    /**
     * Returns whether an id is in use. That of an interrupted QoS 1 message is skipped once: if the message is not resent while
     * all other ids are used, it has left its queue in another way.
     */
    private boolean skip(int packetId) {
        var exchange = byPacketId.get(packetId);
        if (exchange == null) {
            return false;
        }
        var isInUse = exchange.isExactlyOnce || exchange.delivery != null || !exchange.wasSkipped;
        exchange.wasSkipped = true;
        return isInUse;
    }

    /** Works like {@link #store}, and includes the exchanges that began before the cluster could store them. */
    synchronized void storeAll() throws Exception {
        if (journal.storesQos1(session)) {
            unstored.clear();
            byPacketId.values().stream()
                    .filter(exchange -> !exchange.isExactlyOnce && exchange.sharedRecord == null)
                    .forEach(unstored::add);
            store();
        }
    }

    /** Writes the ids of all QoS 1 exchanges that have begun since the last call. */
    synchronized void store() throws Exception {
        unstored.removeIf(exchange -> !exchange.equals(byPacketId.get(exchange.packetId)));
        if (unstored.isEmpty()) {
            return;
        }
        var packets = new ArrayList<StoredPacket>(unstored.size());
        for (var exchange : unstored) {
            var key = exchange.message;
            packets.add(
                    new StoredPacket(StoredPacket.Step.SENT_QOS_1, exchange.packetId, key.queueId(), key.messageId()));
        }
        var tx = journal.begin();
        var record = records.add(journal.addPackets(tx, session, packets), packets.size());
        unstored.forEach(exchange -> exchange.sharedRecord = record);
        unstored.clear();
        records.deleteUnused(tx);
        tx.commit();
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

    /**
     * Ends an exchange that is in flight.
     *
     * @param isCaughtUp whether no message waits for the client's receive maximum, or in the session's queue
     */
    synchronized void finish(Transaction tx, int packetId, boolean isCaughtUp) throws Exception {
        var exchange = Objects.requireNonNull(byPacketId.get(packetId));
        remove(exchange);
        count(exchange, -1);
        journal.delete(tx, exchange.recordId);
        if (isCaughtUp && !interrupted.isEmpty() && !exchange.isExactlyOnce && !exchange.wasInterrupted) {
            // A queue resends before it sends new messages, so the others were acknowledged, have expired or went
            // elsewhere.
            List.copyOf(interrupted.getOrDefault(exchange.message.queueId(), Set.of())).stream()
                    .filter(Exchange::isInterrupted)
                    .forEach(this::remove);
        }
        records.deleteUnused(tx);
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
            }
            if (!exchange.isExactlyOnce) {
                markInterrupted(exchange);
            } else if (!exchange.isReleased) {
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
            records.release(exchange.sharedRecord);
        }
        records.clear(tx);
        unstored.clear();
        interrupted.clear();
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

    /** The fields of a PUBLISH packet that identify its exchange, and whether it has to wait for {@link #store}. */
    record Header(int packetId, MqttQoS qos, boolean isRepeated, boolean isUnstored) {}

    /** Identifies a message in every delivery. */
    record MessageKey(long queueId, long messageId) {}

    private static final class Exchange {
        final int packetId;
        final MessageKey message;
        final boolean isExactlyOnce;
        long recordId = MqttSessionJournal.NO_RECORD;
        boolean isReleased;
        boolean wasInterrupted;
        boolean wasSkipped;
        boolean isMoved;
        SharedPacketRecords.@Nullable Entry sharedRecord;

        @Nullable
        Delivery delivery;

        Exchange(int packetId, MessageKey message, boolean isExactlyOnce) {
            this.packetId = packetId;
            this.message = message;
            this.isExactlyOnce = isExactlyOnce;
        }

        MqttQoS qos() {
            return isExactlyOnce ? MqttQoS.EXACTLY_ONCE : MqttQoS.AT_LEAST_ONCE;
        }

        boolean isInterrupted() {
            return delivery == null && !isReleased;
        }
    }
}
