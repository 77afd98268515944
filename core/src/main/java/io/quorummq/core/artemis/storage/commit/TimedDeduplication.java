/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import io.quorummq.core.CmqError;
import io.quorummq.core.Digests;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.DigestRing;
import io.quorummq.core.message.DigestRing.Digest;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.tenant.TenantName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the keys of sent messages for {@link DeduplicationId#WINDOW}. The keys of a send are one journal record in
 * the transaction of its messages: the cluster time, the hash of the tenant's name, and then a digest and a message ID for each key. A digest covers
 * the queue's ID, so the records of a deleted queue, or of the other side of a split, match nothing and simply expire.
 */
public final class TimedDeduplication implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(TimedDeduplication.class);
    private static final byte RECORD_TYPE = 114;
    private static final int KEY_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** The memory of a record, here and in the journal's index. */
    private static final int RECORD_BYTES = 120;

    private static final int CLEANUP_SECONDS = 5;

    private final ActiveMQServer server;
    private final InstantSource clock;
    private final long bytesMax;
    private final List<RecordInfo> loaded = new ArrayList<>();

    /** Has only durable keys, in the order of {@link #records}. This object guards it and the following fields. */
    private final DigestRing ring = new DigestRing();

    private final Deque<StoredKeys> records = new ArrayDeque<>();
    private final Map<Digest, CompletableFuture<?>> pending = new HashMap<>();
    private final Map<Integer, Long> bytesByTenant = new HashMap<>();
    private List<Long> expiredRecords = new ArrayList<>();
    private @Nullable ScheduledFuture<?> cleanup;

    private record StoredKeys(long recordId, long millis, int tenant, int count) {}

    /** Stores the messages of a send that are no duplicates. */
    public interface Store {
        /**
         * Stores the messages at these indexes, and completes when they are durable.
         *
         * @param keys must be applied to their transaction before it is committed
         */
        CompletableFuture<?> store(List<Integer> indexes, Addition keys);
    }

    /** Writes something more in a transaction. */
    public interface Addition {
        void addTo(Transaction tx) throws Exception;
    }

    public TimedDeduplication(ActiveMQServer server, MemoryBudget budget, InstantSource clock) {
        this.server = server;
        this.clock = clock;
        this.bytesMax = budget.bytes(Share.TIMED_IDS);
    }

    /**
     * Stores the messages whose keys are new, and completes with the ID of each message or of the one that it repeats.
     *
     * @param ids the IDs under which the messages would be stored
     */
    public CompletableFuture<List<MessageId>> send(
            TenantName tenant, long queueId, List<String> keys, List<MessageId> ids, Store store) {
        var queue = ByteBuffer.allocate(Long.BYTES).putLong(queueId).array();
        var digests = keys.stream()
                .map(key -> digestIn(ByteBuffer.wrap(Digests.sha256(queue, key.getBytes(StandardCharsets.UTF_8)))))
                .toList();
        return attempt(tenant.value().hashCode(), digests, ids, store);
    }

    private CompletableFuture<List<MessageId>> attempt(
            int tenant, List<Digest> digests, List<MessageId> ids, Store store) {
        var now = clock.millis();
        var fresh = new LinkedHashMap<Digest, MessageId>();
        var results = new ArrayList<MessageId>();
        var ended = new CompletableFuture<Boolean>();
        var earlier = claim(tenant, digests, ids, fresh, results, ended);
        if (earlier != null) {
            // If that send fails, its messages must not be overtaken by the others of this one.
            return earlier.thenCompose(_ -> attempt(tenant, digests, ids, store));
        }
        if (fresh.isEmpty()) {
            return CompletableFuture.completedFuture(results);
        }
        var indexes = IntStream.range(0, ids.size())
                .filter(i -> results.get(i).equals(ids.get(i)))
                .boxed()
                .toList();
        var bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + fresh.size() * KEY_BYTES)
                .putLong(now)
                .putInt(tenant);
        fresh.forEach((digest, id) ->
                bytes.putLong(digest.high()).putInt(digest.low()).putLong(id.value()));
        return CompletableFuture.completedFuture(server.getStorageManager())
                .thenApply(storage -> storage.generateID())
                .thenCompose(recordId -> store.store(indexes, tx -> write(tx, recordId, bytes.array()))
                        .thenRun(() -> remember(recordId, bytes.array())))
                .whenComplete((_, _) -> {
                    synchronized (this) {
                        fresh.keySet().forEach(pending::remove);
                    }
                    ended.complete(true);
                })
                .thenApply(_ -> results);
    }

    /** Fills {@code fresh} and {@code results} and claims the fresh keys, or returns a send that has claimed one of the keys. */
    private synchronized @Nullable CompletableFuture<?> claim(
            int tenant,
            List<Digest> digests,
            List<MessageId> ids,
            Map<Digest, MessageId> fresh,
            List<MessageId> results,
            CompletableFuture<?> ended) {
        expire();
        for (var digest : digests) {
            var earlier = pending.get(digest);
            if (earlier != null) {
                return earlier;
            }
            var own = ids.get(results.size());
            var known = ring.find(digest);
            results.add(known.isPresent() ? new MessageId(known.getAsLong()) : fresh.computeIfAbsent(digest, _ -> own));
        }
        if (!fresh.isEmpty()) {
            requireRoom(tenant, fresh.size());
        }
        fresh.keySet().forEach(digest -> pending.put(digest, ended));
        return null;
    }

    /** The last tenth of the memory is for the tenants that use little of it, so that a busy one cannot stop them. */
    private void requireRoom(int tenant, int keys) {
        var isBusy = bytesByTenant.getOrDefault(tenant, 0L) > bytesMax / 50;
        if (bytesOf(ring.size() + pending.size() + keys, records.size() + 1)
                > (isBusy ? bytesMax / 10 * 9 : bytesMax)) {
            throw CmqError.THROTTLED.explained(
                    "the deduplication IDs of the last " + DeduplicationId.WINDOW.toMinutes() + " minutes fill their "
                            + bytesMax + " bytes; send fewer messages or larger batches, or increase the heap");
        }
    }

    private static long bytesOf(long keys, long records) {
        return keys * DigestRing.ENTRY_BYTES + records * RECORD_BYTES;
    }

    private void write(Transaction tx, long recordId, byte[] record) throws Exception {
        var storage = server.getStorageManager();
        try (var _ = storage.closeableReadLock()) {
            storage.getMessageJournal().appendAddRecordTransactional(tx.getID(), recordId, RECORD_TYPE, record);
        }
        tx.setContainsPersistent();
    }

    private synchronized void remember(long recordId, byte[] record) {
        var in = ByteBuffer.wrap(record);
        var stored = new StoredKeys(recordId, in.getLong(), in.getInt(), in.remaining() / KEY_BYTES);
        records.add(stored);
        bytesByTenant.merge(stored.tenant(), bytesOf(stored.count(), 1), Long::sum);
        while (in.remaining() >= KEY_BYTES) {
            ring.add(digestIn(in), in.getLong());
        }
    }

    private static Digest digestIn(ByteBuffer in) {
        return new Digest(in.getLong(), in.getInt());
    }

    private void expire() {
        var limit = clock.millis() - DeduplicationId.WINDOW.toMillis();
        while (!records.isEmpty() && records.getFirst().millis() < limit) {
            var oldest = records.removeFirst();
            ring.removeOldest(oldest.count());
            bytesByTenant.merge(
                    oldest.tenant(),
                    -bytesOf(oldest.count(), 1),
                    (bytes, change) -> bytes + change == 0 ? null : bytes + change);
            expiredRecords.add(oldest.recordId());
        }
    }

    private void deleteExpired() {
        List<Long> ids;
        synchronized (this) {
            expire();
            ids = expiredRecords;
            expiredRecords = new ArrayList<>();
        }
        try {
            for (var id : ids) {
                server.getStorageManager().deleteMapRecord(id, false);
            }
        } catch (Exception e) {
            LOG.warn("Failed to delete expired deduplication IDs. The next leader deletes them.", e);
        }
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(RECORD_TYPE, loaded::add);
    }

    @Override
    public void load() {
        loaded.sort(Comparator.comparingLong(record -> record.id));
        loaded.forEach(record -> remember(record.id, record.data));
        loaded.clear();
    }

    @Override
    public synchronized void start() {
        cleanup = server.getScheduledPool()
                .scheduleWithFixedDelay(this::deleteExpired, CLEANUP_SECONDS, CLEANUP_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public synchronized void close() {
        if (cleanup != null) {
            cleanup.cancel(false);
        }
    }
}
