/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.Digests;
import io.quorummq.core.artemis.storage.StorageOperation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** Stores how far the latest imports into each queue have come, in the transactions that store their messages. Not thread-safe. */
final class ImportJournal {
    static final byte RECORD_TYPE = 113;
    private static final int OF_QUEUE_MAX = 64;

    private final ActiveMQServer server;
    private final Map<Long, List<Entry>> byQueue = new HashMap<>();

    /**
     * A place in the file of an import.
     *
     * @param key identifies the import
     * @param digest covers all lines up to this place
     */
    record Position(long key, long lines, long digest) {
        private static final int BYTES = 3 * Long.BYTES;

        static Position start(String name) {
            return new Position(digestOf(0, name), 0, 0);
        }

        static Position parse(String cursor) {
            if (!cursor.matches("[0-9a-f]{16}0{4}[0-9a-f]{28}")) {
                throw CmqError.PARAMETERS_ERROR.because("cursor", cursor, "the cursor of the previous response");
            }
            return read(ByteBuffer.wrap(HexFormat.of().parseHex(cursor)));
        }

        private static Position read(ByteBuffer in) {
            return new Position(in.getLong(), in.getLong(), in.getLong());
        }

        Position after(String line) {
            return new Position(key, lines + 1, digestOf(digest, line));
        }

        private static long digestOf(long before, String text) {
            return ByteBuffer.wrap(Digests.sha256(
                            ByteBuffer.allocate(Long.BYTES).putLong(before).array(),
                            text.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        }

        String cursor() {
            return HexFormat.of().formatHex(bytes());
        }

        private byte[] bytes() {
            return ByteBuffer.allocate(BYTES)
                    .putLong(key)
                    .putLong(lines)
                    .putLong(digest)
                    .array();
        }
    }

    /** A stored position, and the stage that completes when it is durable. */
    record Entry(long recordId, Position position, CompletionStage<?> durable) {}

    ImportJournal(ActiveMQServer server) {
        this.server = server;
    }

    void read(RecordInfo record) {
        var in = ByteBuffer.wrap(record.data);
        entriesOf(in.getLong()).add(new Entry(record.id, Position.read(in), CompletableFuture.completedStage(true)));
    }

    private List<Entry> entriesOf(long queueId) {
        return byQueue.computeIfAbsent(queueId, _ -> new ArrayList<>());
    }

    Optional<Entry> find(Queue queue, long key) {
        return byQueue.getOrDefault(queue.getID(), List.of()).stream()
                .filter(entry -> entry.position().key() == key)
                .findAny();
    }

    /** Commits the transaction with the position, which replaces that of its import, or else the oldest if there are too many. */
    Entry commit(Transaction tx, Queue queue, Position position, StorageOperation operation) throws Exception {
        var entries = entriesOf(queue.getID());
        var replaced = find(queue, position.key())
                .or(() -> entries.size() < OF_QUEUE_MAX
                        ? Optional.empty()
                        : entries.stream().min(Comparator.comparingLong(Entry::recordId)));
        var storage = server.getStorageManager();
        var id = storage.generateID();
        var bytes = ByteBuffer.allocate(Long.BYTES + Position.BYTES)
                .putLong(queue.getID())
                .put(position.bytes())
                .array();
        try (var _ = storage.closeableReadLock()) {
            storage.getMessageJournal().appendAddRecordTransactional(tx.getID(), id, RECORD_TYPE, bytes);
        }
        if (replaced.isPresent()) {
            storage.deleteMapRecordTx(tx.getID(), replaced.get().recordId());
        }
        tx.setContainsPersistent();
        tx.commit();
        var entry = new Entry(id, position, operation.whenDurable(true));
        replaced.ifPresent(entries::remove);
        entries.add(entry);
        return entry;
    }

    /** Deletes the records of the queues that were deleted, or that a split has given to another shard. */
    void removeOrphans() throws Exception {
        for (var queueId : List.copyOf(byQueue.keySet())) {
            if (server.getPostOffice().findQueue(queueId) == null) {
                for (var entry : entriesOf(queueId)) {
                    server.getStorageManager().deleteMapRecord(entry.recordId(), false);
                }
                byQueue.remove(queueId);
            }
        }
    }
}
