/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.queue.UnreadableKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;

/**
 * Stores MQTT sessions and their unfinished exchanges in the message journal, where they can share a transaction with a
 * message. A record is never updated, only replaced.
 */
final class MqttSessionJournal {
    static final byte SESSION = 110;
    static final byte PACKET = 111;

    /** The record id of state that is kept only in memory. */
    static final long NO_RECORD = -1;

    private static final byte VERSION = 1;

    /** Precedes the record id in the client id under which an operator can discard a record of an unknown client. */
    private static final String UNKNOWN_CLIENT_PREFIX = "quorummq-unreadable-";

    private final ActiveMQServer server;
    private final FeatureLevel level;
    private final UnreadableItems unreadable;
    private final List<RecordInfo> loadedSessions = new ArrayList<>();
    private final List<RecordInfo> loadedPackets = new ArrayList<>();

    MqttSessionJournal(ActiveMQServer server, FeatureLevel level, UnreadableItems unreadable) {
        this.unreadable = unreadable;
        this.server = server;
        this.level = level;
    }

    Transaction begin() {
        return new TransactionImpl(server.getStorageManager());
    }

    /** Returns whether the session needs a record but does not have one. */
    boolean isMissing(MqttClientSession session) {
        return session.recordId == NO_RECORD && needsRecord(session);
    }

    /**
     * Returns whether the session must be stored. A session that ends with its connection is stored only if the next
     * leader would have a will to publish or queues to delete.
     */
    private boolean needsRecord(MqttClientSession session) {
        var state = session.state;
        return state != null
                && state.owner() != null
                && (session.isPersistent() || state.will() != null || session.isInSubscriptionStore);
    }

    /** Replaces the record of a session. The caller must hold the session's lock. */
    void save(MqttClientSession session) throws Exception {
        save(session, begin());
    }

    /** Replaces the record of a session, and commits the transaction. */
    void save(MqttClientSession session, Transaction tx) throws Exception {
        delete(tx, session.recordId);
        var state = Objects.requireNonNull(session.state);
        var recordId = needsRecord(session) ? add(tx, SESSION, buffer -> write(buffer, state)) : NO_RECORD;
        tx.commit();
        session.recordId = recordId;
        session.awaitsClient = false;
    }

    /** Returns whether the packet ids of the session's QoS 1 messages must be stored. */
    boolean storesQos1(MqttClientSession session) {
        return survivesFailover(session) && level.allows(FeatureLevel.MQTT_RESENDS);
    }

    private static boolean survivesFailover(MqttClientSession session) {
        return session.recordId != NO_RECORD && session.isPersistent();
    }

    /**
     * Adds a packet record and returns its id, or {@link #NO_RECORD} for a session that would not survive a failover.
     */
    long addPacket(Transaction tx, MqttClientSession session, StoredPacket packet) throws Exception {
        return addPackets(tx, session, List.of(packet));
    }

    /** Works like {@link #addPacket} with one record for several packets of the same step. */
    long addPackets(Transaction tx, MqttClientSession session, List<StoredPacket> packets) throws Exception {
        var state = session.state;
        if (state == null || !survivesFailover(session)) {
            return NO_RECORD;
        }
        return add(tx, PACKET, buffer -> {
            buffer.writeLong(state.id());
            buffer.writeUTF(packets.get(0).step().name());
            for (var packet : packets) {
                buffer.writeInt(packet.packetId());
                buffer.writeLong(packet.queueId());
                buffer.writeLong(packet.messageId());
            }
        });
    }

    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    private long add(Transaction tx, byte type, Consumer<ActiveMQBuffer> content) throws Exception {
        var buffer = ActiveMQBuffers.dynamicBuffer(64);
        buffer.writeByte(VERSION);
        content.accept(buffer);
        var bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes);
        var storage = server.getStorageManager();
        var recordId = storage.generateID();
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal().appendAddRecordTransactional(tx.getID(), recordId, type, bytes);
        }
        tx.setContainsPersistent();
        return recordId;
    }

    void delete(Transaction tx, long recordId) throws Exception {
        if (recordId != NO_RECORD) {
            server.getStorageManager().deleteMapRecordTx(tx.getID(), recordId);
            tx.setContainsPersistent();
        }
    }

    void readSession(RecordInfo record) {
        loadedSessions.add(record);
    }

    void readPacket(RecordInfo record) {
        loadedPackets.add(record);
    }

    /**
     * Returns the sessions that were read from the journal, and deletes the packets of sessions that have ended. Later
     * calls return nothing.
     */
    Collection<MqttClientSession> restore(Function<String, MqttClientSession> create) throws Exception {
        var sessions = new LinkedHashMap<Long, MqttClientSession>();
        // Below the level, the packet ids in use are unknown. That leader has counted from 1, or has made another
        // guess.
        var unlikelyId =
                Short.MAX_VALUE + Math.floorMod(server.getStorageManager().generateID() * 7919, Short.MAX_VALUE);
        for (var record : loadedSessions) {
            var session = restoreSession(record, create);
            session.outgoing().continueAfter(unlikelyId);
            sessions.put(Objects.requireNonNull(session.state).id(), session);
        }
        var tx = begin();
        loadedPackets.sort(Comparator.comparingLong(record -> record.id));
        for (var record : loadedPackets) {
            MqttClientSession session;
            List<StoredPacket> packets;
            try {
                var buffer = open(record);
                session = sessions.get(buffer.readLong());
                packets = readPackets(buffer);
            } catch (RuntimeException e) {
                sessions.put(record.id, standIn(create.apply(UNKNOWN_CLIENT_PREFIX + record.id), record.id, record, e));
                continue;
            }
            if (session == null) {
                delete(tx, record.id);
            } else if (packets.get(0).step() == StoredPacket.Step.RECEIVED) {
                session.incoming().load(packets.get(0).packetId(), record.id);
            } else {
                session.outgoing().load(packets, record.id);
            }
        }
        tx.commit();
        loadedSessions.clear();
        loadedPackets.clear();
        return sessions.values();
    }

    private static List<StoredPacket> readPackets(ActiveMQBuffer buffer) {
        var step = StoredPacket.Step.valueOf(buffer.readUTF());
        var packets = new ArrayList<StoredPacket>();
        do {
            packets.add(new StoredPacket(step, buffer.readInt(), buffer.readLong(), buffer.readLong()));
        } while (buffer.readable());
        return packets;
    }

    private static void write(ActiveMQBuffer buffer, SessionRecord state) {
        buffer.writeLong(state.id());
        buffer.writeString(state.clientId());
        buffer.writeString(state.owner());
        buffer.writeLong(state.expiry().toMillis());
        buffer.writeLong(state.silenceMax().toMillis());
        buffer.writeLong(state.disconnectedAt());
        var will = state.will();
        buffer.writeBoolean(will != null);
        if (will != null) {
            will.message().persist(buffer);
            buffer.writeLong(will.delay().toMillis());
            buffer.writeLong(will.timeToLive().toMillis());
        }
    }

    private MqttClientSession restoreSession(RecordInfo record, Function<String, MqttClientSession> create) {
        var id = record.id;
        var clientId = UNKNOWN_CLIENT_PREFIX + record.id;
        try {
            var buffer = open(record);
            id = buffer.readLong();
            clientId = buffer.readString();
            var session = create.apply(clientId);
            session.state = new SessionRecord(
                    id,
                    clientId,
                    buffer.readString(),
                    Duration.ofMillis(buffer.readLong()),
                    Duration.ofMillis(buffer.readLong()),
                    buffer.readLong(),
                    buffer.readBoolean() ? readWill(buffer, session) : null);
            session.recordId = record.id;
            return session;
        } catch (RuntimeException e) {
            return standIn(create.apply(clientId), id, record, e);
        }
    }

    /** Makes the session hold an unreadable record, which is replaced or deleted when a client takes the session. */
    private MqttClientSession standIn(MqttClientSession session, long id, RecordInfo record, RuntimeException failure) {
        session.state = SessionRecord.withoutOwner(id, session.clientId(), SessionRecord.CONNECTED);
        session.recordId = record.id;
        session.isOwnerUnknown = true;
        report(session, record.getUserRecordType() == SESSION ? "session" : "packet", failure.toString());
        return session;
    }

    private @Nullable MqttWill readWill(ActiveMQBuffer buffer, MqttClientSession session) {
        try {
            var message = new CoreMessage();
            message.reloadPersistence(buffer, null);
            message.getProperties(); // They are decoded on first use.
            return new MqttWill(message, Duration.ofMillis(buffer.readLong()), Duration.ofMillis(buffer.readLong()));
        } catch (RuntimeException e) {
            report(session, "will", e.toString());
            return null;
        }
    }

    /** Reports a part of a session as unreadable. */
    void report(MqttClientSession session, String part, String reason) {
        unreadable.report(UnreadableKind.MQTT_SESSION, session.clientId(), part, reason);
    }

    /** Called when a client has taken the session, or when it has ended. */
    void clearReports(MqttClientSession session) {
        session.isOwnerUnknown = false;
        session.areSubscriptionsUnreadable = false;
        unreadable.clear(UnreadableKind.MQTT_SESSION, session.clientId());
    }

    private static ActiveMQBuffer open(RecordInfo record) {
        var buffer = record.wrapData();
        var version = buffer.readByte();
        if (version != VERSION) {
            throw new IllegalStateException("MQTT record " + record.id + " in the journal has version " + version
                    + "; this broker supports " + VERSION);
        }
        return buffer;
    }
}
