/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.EnginePart;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.dataformat.ByteArrayEncoding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the paged messages of last-value queues that a newer value has replaced while a consumer holds them. They cannot be
 * acknowledged in advance, because their page would be deleted under the consumer.
 */
public final class ReplacedPagedValues implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedPagedValues.class);
    private static final byte RECORD_TYPE = 112;

    private final ActiveMQServer server;
    private final FeatureLevel level;
    private final Map<Value, Long> records = new ConcurrentHashMap<>();

    private record Value(long queueId, long messageId) {
        static Value of(MessageReference ref) {
            return new Value(ref.getQueue().getID(), ref.getMessageID());
        }
    }

    public ReplacedPagedValues(ActiveMQServer server, FeatureLevel level) {
        this.server = server;
        this.level = level;
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(RECORD_TYPE, record -> {
            var in = record.wrapData();
            records.put(new Value(in.readLong(), in.readLong()), record.id);
        });
    }

    /** Deletes the records that a crash or a split has separated from their messages. */
    @Override
    public void load() {
        removeIf(value -> {
            var queue = server.getPostOffice().findQueue(value.queueId());
            return queue == null || !queue.getPagingStore().isPaging();
        });
    }

    /** Does not wait. The acknowledgement of the newer value follows in the same journal. */
    @SuppressWarnings("try") // The lock is only held.
    void add(MessageReference ref) throws Exception {
        if (!level.allows(FeatureLevel.REPLACED_PAGED_VALUES) || contains(ref)) {
            return;
        }
        var value = Value.of(ref);
        var bytes = new byte[2 * Long.BYTES];
        ByteBuffer.wrap(bytes).putLong(value.queueId()).putLong(value.messageId());
        var storage = server.getStorageManager();
        var id = storage.generateID();
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal().appendAddRecord(id, RECORD_TYPE, new ByteArrayEncoding(bytes), false);
        }
        records.put(value, id);
    }

    boolean contains(MessageReference ref) {
        return ref.isPaged() && !records.isEmpty() && records.containsKey(Value.of(ref));
    }

    void remove(MessageReference ref) {
        if (contains(ref)) {
            delete(Value.of(ref));
        }
    }

    void removeAll(Queue queue) {
        removeIf(value -> value.queueId() == queue.getID());
    }

    private void removeIf(Predicate<Value> isObsolete) {
        records.keySet().stream().filter(isObsolete).forEach(this::delete);
    }

    private void delete(Value value) {
        var id = records.remove(value);
        try {
            if (id != null) {
                server.getStorageManager().deleteMapRecord(id, false);
            }
        } catch (Exception e) {
            LOG.warn("Failed to delete the record of replaced message {}; a later start does", value.messageId(), e);
        }
    }
}
