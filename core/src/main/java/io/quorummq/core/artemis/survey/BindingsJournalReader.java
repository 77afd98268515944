/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.PersistentQueueBindingEncoding;

/**
 * Reads the bindings journal of an Artemis broker that is being imported, which holds its queues and the settings that
 * were changed at runtime.
 */
final class BindingsJournalReader implements SourceJournal.RecordListener {
    private static final Map<Byte, String> SETTINGS = Map.of(
            JournalRecordIds.ADDRESS_SETTING_RECORD, "address settings",
            JournalRecordIds.ADDRESS_SETTING_RECORD_JSON, "address settings",
            JournalRecordIds.SECURITY_SETTING_RECORD, "security settings",
            JournalRecordIds.DIVERT_RECORD, "diverts",
            JournalRecordIds.BRIDGE_RECORD, "bridges",
            JournalRecordIds.CONNECTOR_RECORD, "connectors",
            JournalRecordIds.USER_RECORD, BrokerInventory.USERS);

    private final Map<Long, QueueConfiguration> queues = new HashMap<>();
    private final Map<Long, String> settings = new HashMap<>();

    static BindingsJournalReader read(Path directory) throws IOException {
        var bindings = new BindingsJournalReader();
        new SourceJournal(directory, "bindings").read(bindings);
        return bindings;
    }

    /** Returns the queues, keyed by the IDs that messages refer to. */
    Map<Long, QueueConfiguration> queues() {
        return queues;
    }

    /** Returns the number of stored settings of each kind. */
    Map<String, Integer> settings() {
        var counts = new TreeMap<String, Integer>();
        settings.values().forEach(kind -> counts.merge(kind, 1, Integer::sum));
        return counts;
    }

    @Override
    public void added(RecordInfo record) {
        if (record.getUserRecordType() == JournalRecordIds.QUEUE_BINDING_RECORD) {
            var queue = new PersistentQueueBindingEncoding();
            queue.decode(ActiveMQBuffers.wrappedBuffer(record.data));
            queues.put(record.id, queue.getQueueConfiguration());
        }
        var kind = SETTINGS.get(record.getUserRecordType());
        if (kind != null) {
            settings.put(record.id, kind);
        }
    }

    @Override
    public void updated(RecordInfo record) {
        added(record);
    }

    @Override
    public void deleted(long id) {
        queues.remove(id);
        settings.remove(id);
    }
}
