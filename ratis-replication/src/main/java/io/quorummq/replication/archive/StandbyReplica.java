/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.store.Checkpoint;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A standby node's copy of all shards: an archive, and the stores to which it is applied. The stores only ever move
 * from one consistent state to the next, so they can be promoted at any time. Not thread-safe. After a failure, the
 * replica must be closed and opened again.
 */
public final class StandbyReplica implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyReplica.class);

    /** The segments that are kept for the other standby nodes, which catch up from them before a promotion. */
    private static final int SPARE_SEGMENTS = 16;

    private static final long CATCH_UP_BYTES_MAX = 64 << 20;

    private final Path directory;
    private final Path attic;
    private final ArchiveLog log;
    private final List<Store> stores = new ArrayList<>();
    private final ExecutorService checkpointer = Threads.single("standby-checkpoint");
    private CompletableFuture<Void> checkpoints = CompletableFuture.completedFuture(null);
    private ArchivePosition applied = ArchivePosition.EMPTY;
    private long checkpointedSegment;

    /**
     * Opens the replica of a primary cluster in a directory, or creates it, and applies what its archive has.
     *
     * @param attic receives the store of a shard that the primary has recovered, because it may hold what that has lost,
     *     and the {@link UnverifiedCopies}
     */
    public StandbyReplica(Path directory, Path attic, UUID primary, WriteGuard guard, LongSupplier nanoTicker)
            throws IOException {
        this.directory = directory;
        this.attic = attic;
        log = new ArchiveLog(directory, primary, ArchivePosition.EMPTY, guard, nanoTicker);
        checkpointedSegment = log.segmentNumber();
        try {
            replay();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the directory of a shard's store in a replica's directory. */
    public static Path storeDirectory(Path directory, int shard) {
        return directory.resolve("shard-" + shard);
    }

    /** Returns whether the directory of a replica has a whole copy of any shard. */
    public static boolean hasShards(Path directory) throws IOException {
        return Files.exists(storeDirectory(directory, 0))
                || !ShardBase.in(directory).isEmpty();
    }

    Path directory() {
        return directory;
    }

    public ArchiveLog log() {
        return log;
    }

    /** Returns a follower of the primary that keeps the stores aside before a copy of an unproven history replaces one. */
    public LogFollower follow(LogSource primary, Poller poller) {
        return new LogFollower(log, primary, copyListener(), poller);
    }

    /** The stores do not change between the two calls, because the log is not consistent while a shard is absent. */
    LogFollower.CopyListener copyListener() {
        return new LogFollower.CopyListener() {
            // A store that is put aside must be readable without the archive.
            @Override
            public void beforeCopy() throws IOException {
                awaitCheckpoints();
                beginCheckpoints(false);
                awaitCheckpoints();
            }

            @Override
            public void afterCopy(ShardBase base, Path files) throws IOException {
                if (base.shard() < stores.size() && !isContinuedBy(base, files)) {
                    new UnverifiedCopies(attic).keep(directory, log.cluster(), applied, log.guard());
                }
            }
        };
    }

    /** Takes the proof from the copy, because the primary may have changed since it reported the shard, or may run release 0.5.0. */
    private boolean isContinuedBy(ShardBase base, Path files) {
        var store = stores.get(base.shard());
        if (Generation.ofIndex(base.index())
                .isAfter(Generation.ofIndex(store.applied().index()))) {
            return true; // The store moves to the attic.
        }
        try (var copy = StoredBackup.open(LocalDisk.forReading(files))) {
            var gaps = new WriteGaps(copy.text(WriteGaps.FILE).orElse(""));
            return gaps.verdictOn(store.clockMillis(), base.millis()) == HistoryVerdict.SAME;
        }
    }

    /** Returns the position of the stores, which is not consistent until all shards have been copied once. */
    public ArchivePosition applied() {
        return applied;
    }

    /** Returns the stores, in the order of their shards. */
    public List<Store> stores() {
        return List.copyOf(stores);
    }

    /** Brings the stores up to the log if that is consistent, given the last batch that it has received. */
    public void apply(LogBatch last) throws IOException {
        var position = log.position();
        if (position.isConsistent() && isNext(last)) {
            last.entries().forEach(entry -> entry.entry().applyTo(stores.get(entry.shard())));
            applied = position;
        } else if (position.isConsistent()) {
            replay();
        }
        if (checkpoints.isDone() && log.segmentNumber() > checkpointedSegment) {
            awaitCheckpoints();
            log.deleteCoveredBy(checkpointedIndexes(), SPARE_SEGMENTS);
            beginCheckpoints(false);
            checkpointedSegment = log.segmentNumber();
        }
    }

    private boolean isNext(LogBatch batch) {
        try {
            return applied.isConsistent()
                    && batch.advance(applied).indexes().equals(log.position().indexes());
        } catch (IllegalArgumentException gap) {
            return false;
        }
    }

    /** Opens the stores at their checkpoints, and applies the archive up to its last consistent state. */
    private void replay() throws IOException {
        closeStores();
        var plan = ArchiveReplay.plan(directory, log.cluster(), checkpointedIndexes());
        var isBroken = plan.map(
                        found -> found.end().untilMillis() < log.position().untilMillis())
                .orElse(log.position().untilMillis() > 0);
        if (isBroken) {
            throw new IOException("a segment or the files of a shard are missing from " + directory);
        }
        if (plan.isEmpty()) {
            return;
        }
        var replay = plan.get();
        for (var base : replay.bases().values()) {
            install(base);
        }
        for (var index : replay.end().indexes()) {
            var store = Store.open(new LocalDisk(storeDirectory(directory, stores.size())), StoreSettings.DEFAULT);
            stores.add(store);
            store.recover(index);
        }
        replay.forEachEntry(indexes(), entry -> entry.entry().applyTo(stores.get(entry.shard())));
        applied = replay.end();
        shareLastWrites();
    }

    private void shareLastWrites() {
        for (var shard = 0; shard < stores.size(); shard++) {
            log.knowLastWrite(
                    shard,
                    stores.get(shard).applied().index(),
                    stores.get(shard).clockMillis());
        }
    }

    private void install(ShardBase base) throws IOException {
        var store = storeDirectory(directory, base.shard());
        var replaced = directory.resolve("replaced");
        FileTrees.delete(replaced);
        var generation = Generation.ofIndex(base.index());
        if (Files.exists(store)
                && generation.isAfter(Generation.ofIndex(checkpointedIndexes().get(base.shard())))) {
            var kept = ShardId.abandonedIn(attic, base.shard(), generation);
            OwnerOnlyFiles.createDirectory(kept);
            SyncedFiles.syncDirectory(attic);
            Files.move(store, ShardId.filesIn(kept));
            SyncedFiles.syncDirectory(kept);
            LOG.warn(
                    "Shard {} of the primary was recovered. Moved this node's old copy to {}, which can be deleted afterward",
                    base.shard(),
                    kept);
        } else if (Files.exists(store)) {
            Files.move(store, replaced);
        }
        Files.move(base.directoryIn(directory), store);
        SyncedFiles.syncDirectory(directory);
        FileTrees.delete(replaced);
    }

    private List<Long> indexes() {
        return stores.stream().map(store -> store.applied().index()).toList();
    }

    private List<Long> checkpointedIndexes() {
        return IntStream.range(0, ReplicationSettings.SHARDS_MAX)
                .mapToObj(shard -> shard < stores.size()
                        ? stores.get(shard).checkpointed()
                        : StoredBackup.summaryOf(LocalDisk.forReading(storeDirectory(directory, shard)))
                                .position())
                .map(LogPosition::index)
                .toList();
    }

    private void beginCheckpoints(boolean includesUnchanged) {
        var begun = stores.stream()
                .filter(store -> includesUnchanged || !store.applied().equals(store.checkpointed()))
                .map(Store::checkpoint)
                .toList();
        checkpoints = CompletableFuture.runAsync(() -> begun.forEach(Checkpoint::finish), checkpointer);
    }

    private void awaitCheckpoints() throws IOException {
        try {
            checkpoints.join();
        } catch (CompletionException e) {
            checkpoints = CompletableFuture.completedFuture(null);
            throw new IOException("a checkpoint in " + directory + " failed: " + FutureFailure.text(e), e);
        }
    }

    /** Forgets what the log has received since its last consistent state. No follower may be running. */
    public void dropUnapplied() throws IOException {
        if (applied.isConsistent() && !log.position().isConsistent()) {
            awaitCheckpoints();
            log.truncateAfter(ArchiveReplay.plan(directory, log.cluster(), checkpointedIndexes())
                    .orElseThrow());
            shareLastWrites();
        }
    }

    /** Returns the cluster time of the last write in each store, which identifies its history. */
    public List<Long> lastWrites() {
        return stores.stream().map(Store::clockMillis).toList();
    }

    /**
     * Returns the applied entries that another standby node lacks. The union of two consistent states is consistent.
     *
     * @param lastWrites that node's {@link #lastWrites}
     * @throws IOException if that node is too far behind, or has followed another history of the primary
     */
    public LogBatch entriesAfter(List<Long> other, List<Long> lastWrites) throws IOException {
        if (hasOtherHistory(other, lastWrites)) {
            throw new IOException(
                    "the standby nodes have different histories, or no proof of the same one: the primary may have gone back in time."
                            + " See 'quorummq standby status', and leave out all nodes of the history that you do not want");
        }
        var behind = "it is too far behind to catch up";
        var replay = ArchiveReplay.plan(directory, log.cluster(), other)
                .filter(found ->
                        found.bases().isEmpty() && found.end().indexes().equals(applied.indexes()))
                .orElseThrow(() -> new IOException(behind));
        var entries = new ArrayList<ShippedEntry>();
        var bytes = new AtomicLong();
        replay.forEachEntry(other, entry -> {
            if (bytes.addAndGet(entry.encodedBytes()) <= CATCH_UP_BYTES_MAX) {
                entries.add(entry);
            }
        });
        if (bytes.get() > CATCH_UP_BYTES_MAX) {
            throw new IOException(behind);
        }
        return new LogBatch(entries, applied.untilMillis(), true, 0, Set.of());
    }

    private boolean hasOtherHistory(List<Long> other, List<Long> lastWrites) throws IOException {
        var isKnown = findWrites(other, lastWrites);
        return IntStream.range(0, Math.min(stores.size(), lastWrites.size())).anyMatch(shard -> {
            var store = stores.get(shard);
            return other.get(shard) > store.applied().index()
                    ? store.clockMillis() > lastWrites.get(shard)
                    : !isKnown.computeIfAbsent(
                            shard,
                            any -> WriteGaps.of(store).verdictOn(lastWrites.get(shard), store.clockMillis())
                                    == HistoryVerdict.SAME);
        });
    }

    /** Returns for each shard whether a write up to the given index has the given time, if the segments reach back that far. */
    private Map<Integer, Boolean> findWrites(List<Long> indexes, List<Long> times) throws IOException {
        var isFound = new HashMap<Integer, Boolean>();
        for (var segment : ArchiveSegment.in(directory, log.cluster())) {
            try {
                segment.read((record, end) -> {
                    if (record instanceof ShardBase base) {
                        isFound.remove(base.shard());
                        if (base.index() <= ArchivePosition.indexOf(indexes, base.shard())) {
                            isFound.put(base.shard(), base.millis() == ArchivePosition.indexOf(times, base.shard()));
                        }
                    } else if (record instanceof LogBatch batch) {
                        for (var entry : batch.entries()) {
                            var shard = entry.shard();
                            if (entry.index() <= ArchivePosition.indexOf(indexes, shard) && entry.millis() > 0) {
                                isFound.merge(
                                        shard,
                                        entry.millis() == ArchivePosition.indexOf(times, shard),
                                        Boolean::logicalOr);
                            }
                        }
                    }
                    return true;
                });
            } catch (IOException damaged) {
                isFound.clear(); // The replay fails if it needs this segment.
            }
        }
        return isFound;
    }

    /** Returns a hash that is equal on two nodes if their stores have the same files. */
    public String hash() {
        return BackupMetadata.hashOf(
                stores.stream().map(store -> store.tableHash().get()).toList());
    }

    /** Makes the stores durable without the archive, and replaces manifests that may have decayed. */
    public void checkpoint() throws IOException {
        awaitCheckpoints();
        beginCheckpoints(true);
        awaitCheckpoints();
    }

    private void closeStores() throws IOException {
        try {
            awaitCheckpoints();
        } finally {
            stores.forEach(Store::close);
            stores.clear();
        }
    }

    @Override
    public void close() throws IOException {
        try (log) {
            closeStores();
        } finally {
            checkpointer.shutdown();
        }
    }
}
