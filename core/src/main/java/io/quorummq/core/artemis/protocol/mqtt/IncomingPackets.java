/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.artemis.core.transaction.Transaction;

/**
 * The packet ids of the MQTT QoS 2 messages that a client has published and not yet released. Guarded by the lock of
 * the session.
 */
final class IncomingPackets {
    private final MqttSessionJournal journal;
    private final MqttClientSession session;

    /** The journal record of each packet id. */
    private final Map<Integer, Long> records = new HashMap<>();

    IncomingPackets(MqttSessionJournal journal, MqttClientSession session) {
        this.journal = journal;
        this.session = session;
    }

    void load(int packetId, long recordId) {
        records.put(packetId, recordId);
    }

    boolean contains(int packetId) {
        return records.containsKey(packetId);
    }

    /** Adds the packet id to the transaction that stores its message, and commits the transaction. */
    void commit(Transaction tx, int packetId) throws Exception {
        var recordId = journal.addPacket(tx, session, StoredPacket.received(packetId));
        tx.commit();
        records.put(packetId, recordId);
    }

    void release(int packetId) throws Exception {
        var recordId = records.remove(packetId);
        if (recordId != null && recordId != MqttSessionJournal.NO_RECORD) {
            var tx = journal.begin();
            journal.delete(tx, recordId);
            tx.commit();
        }
    }

    void clear(Transaction tx) throws Exception {
        for (var recordId : records.values()) {
            journal.delete(tx, recordId);
        }
        records.clear();
    }
}
