/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The files of one replica, which form the state machine behind the Raft log.
 *
 * <p>{@link #recover}, {@link #apply}, {@link #skip}, {@link #checkpoint}, {@link #writeBack},
 * {@link #tableHash} and {@link #logTruncatedAfter} must be called on the single apply thread. All other methods may be
 * called from any thread.
 *
 * <p>Applied bytes are only in memory or in the page cache. The state that survives a power failure is the newest finished
 * {@link Checkpoint}. At the next start, the log is replayed from the entry after it, over files that may already
 * contain newer bytes.
 */
public final class Store implements AutoCloseable {
    private final Disk disk;
    private final DataFiles data;
    private final DeferredWrites deferred;
    private final Writeback writeback;
    private final FileTable table;
    private final int blockBytes;
    private final ChangedFiles changed = new ChangedFiles();
    private final FileLifetimes lifetimes = new FileLifetimes();
    private final List<DamageException> damagedManifests;
    private final Object unlinks = new Object();
    private final Set<FileId> heldDeleted = new LinkedHashSet<>();
    private int holds;
    private Fence fence;
    private final long copiedUntil;
    private long redoUntil;
    private boolean recoverCalled;
    private volatile long clockMillis;
    private final SortedMap<String, ByteBuffer> labels;
    private volatile LogPosition applied;
    private volatile boolean redoing = true;
    private volatile @Nullable Manifest durable;
    private volatile @Nullable Checkpoint running;
    private volatile @Nullable Throwable failure;
    private volatile Consumer<DamageException> onDamage = damage -> {};

    private Store(Disk disk, StoreSettings settings, Optional<Manifest> found, List<DamageException> damagedManifests) {
        this.disk = disk;
        this.damagedManifests = damagedManifests;
        durable = found.orElse(null);
        var start = found.orElseGet(() -> new Manifest(
                LogPosition.START,
                -1,
                settings.blockBytes(),
                FileId.FIRST,
                new Fence.Open(0, 0),
                0,
                Collections.emptySortedMap(),
                List.of()));
        data = new DataFiles(disk, DataFiles.DIRECTORY, settings.openFilesMax());
        blockBytes = start.blockBytes();
        writeback = new Writeback(data, lifetimes);
        deferred = new DeferredWrites(data, writeback, blockBytes);
        table = new FileTable(
                start.nextId(), start.files(), deferred, new BlockChecksums(blockBytes), changed, writeback);
        fence = start.fence();
        clockMillis = start.clockMillis();
        labels = start.labels();
        applied = start.position();
        copiedUntil = start.redoUntil();
        redoUntil = copiedUntil;
    }

    /**
     * Opens the state of the newest intact manifest, after rolling forward a completed snapshot transfer. File contents
     * cannot be read until {@link #recover} has been called and the replay it requires has finished.
     *
     * @throws DamageException if there are manifests but none is intact; only a snapshot transfer can repair that
     * @throws FormatException if a newer release wrote the manifests
     */
    public static Store open(Disk disk, StoreSettings settings) {
        try {
            SnapshotImport.rollForward(disk);
            disk.makeDirectory(DataFiles.DIRECTORY);
            var manifests = new ManifestFiles(disk);
            var newest = manifests.newest();
            // A killed process may have left a manifest whose directory entry is not durable, and the log before it may
            // be purged from now on.
            disk.fsyncDirectory("");
            var store = new Store(disk, settings, newest, manifests.damaged());
            store.unlinkLeftOvers();
            return store;
        } catch (IOException e) {
            throw new StoreFailureException("opening the store", e);
        }
    }

    /** Moves a complete snapshot transfer into place, if there is one, so that another can begin. */
    public static void finishImport(Disk disk) throws IOException {
        if (SnapshotImport.isComplete(disk)) {
            SnapshotImport.rollForward(disk);
        }
    }

    private void unlinkLeftOvers() throws IOException {
        for (var file : DataFiles.idsIn(disk)) {
            if (file.compareTo(table.nextId()) < 0 && !table.has(file)) {
                data.unlink(file);
            }
        }
    }

    /**
     * Returns the errors of damaged manifests that were skipped in favor of an older one. The caller should log them.
     */
    public List<DamageException> damagedManifests() {
        return damagedManifests;
    }

    /** Returns the position of the last entry that was applied to the files. Replay begins at the next entry. */
    public LogPosition applied() {
        return applied;
    }

    /**
     * Returns the position of the last entry that would survive a power failure. The log up to it is not needed for
     * recovery.
     */
    public LogPosition checkpointed() {
        var last = durable;
        return last == null ? LogPosition.START : last.position();
    }

    /**
     * Sets the last index of the local log. The files may contain effects of entries up to that index that have not
     * been replayed yet. Must be called once after opening. Reads are possible as soon as that entry has been applied.
     */
    public void recover(long lastLogIndex) {
        redoUntil = Math.max(redoUntil, lastLogIndex);
        recoverCalled = true;
        finishRedoIfComplete();
    }

    /**
     * Reports that the log was truncated after an index. No later entry was ever applied, so the replay need not wait
     * for more.
     */
    public void logTruncatedAfter(long index) {
        redoUntil = Math.min(redoUntil, Math.max(index, copiedUntil));
        finishRedoIfComplete();
    }

    /**
     * Returns whether the log is still being replayed, during which the files cannot be read, hashed or checkpointed.
     */
    public boolean redoing() {
        return redoing;
    }

    /**
     * Returns the reason why this replica cannot continue: a disk error, or a bug encountered while applying an entry.
     * If there is one, the process must halt.
     */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Applies one committed entry. Positions must increase. Whether the entry takes effect depends only on its term and
     * sequence number, so every replica decides alike. Any exception makes this replica fail permanently. The store may keep the
     * bytes of the entry, so the caller must not reuse them.
     */
    @SuppressWarnings("ReferenceEquality")
    public ApplyResult apply(LogPosition position, Entry entry) {
        return orFail("apply at " + position, position, () -> {
            var judgement = fence.evaluate(position.term(), entry);
            fence = judgement.next();
            return judgement.result() == ApplyResult.APPLIED ? applyOperations(entry) : judgement.result();
        });
    }

    private ApplyResult applyOperations(Entry entry) {
        clockMillis = Math.max(clockMillis, entry.clockMillis());
        for (var operation : entry.operations()) {
            try {
                operation.applyTo(table);
            } catch (InvalidFileOperationException e) {
                fence = fence.close();
                return new ApplyResult.Dropped(ApplyResult.Reason.INVALID, String.valueOf(e.getMessage()));
            }
        }
        return ApplyResult.APPLIED;
    }

    /** Advances past a log entry that does not affect the files. */
    public void skip(LogPosition position) {
        orFail("skip to " + position, position, () -> ApplyResult.APPLIED);
    }

    /** Returns the cluster time as of the last applied entry. It never goes backward. */
    public long clockMillis() {
        return clockMillis;
    }

    /** Returns the size of the deleted files that the next checkpoint will remove from the disk. */
    public long deletedBytes() {
        return changed.deletedBytes();
    }

    /** Returns whether most of what was written since the last checkpoint has been deleted, so that one now would flush little. */
    public boolean isCheckpointCheap() {
        return lifetimes.haveMostlyEnded();
    }

    /** Returns the names, ids and lengths of the files as of the last applied entry. */
    public FileTable table() {
        return table;
    }

    /**
     * Fills the buffer with a file's bytes at an offset, after verifying the checksum of every block in the range. The
     * caller must have waited for all writes to the range and for any truncation of the file; writes to other parts of
     * the file may continue.
     *
     * @throws DamageException if a block differs from what was written; none of its bytes are returned as valid
     */
    public void read(FileId file, long offset, ByteBuffer into) {
        requireRedoFinished("read");
        try {
            table.live(file).read(offset, into);
        } catch (DamageException e) {
            onDamage.accept(e);
            throw e;
        }
    }

    /** Sets the listener that is called, on the reading thread, for each damaged block that a read finds. */
    public void onDamage(Consumer<DamageException> listener) {
        onDamage = listener;
    }

    /** Returns a new scrub that starts at the first file. */
    public Scrub scrub() {
        requireRedoFinished("scrub");
        return new Scrub(table, blockBytes);
    }

    /**
     * Captures the current state for hashing. The expensive hashing happens when the returned supplier is called, which
     * may be on any thread.
     */
    public Supplier<TableHash> tableHash() {
        requireRedoFinished("hash");
        var frozen = freeze();
        return () -> new TableHash(frozen.position(), HexFormat.of().formatHex(frozen.hash()));
    }

    /**
     * Captures the current state and returns the checkpoint that makes it durable, to be run outside the apply thread.
     * Only one checkpoint may run at a time.
     *
     * @throws StoreFailureException if the {@link DeferredWrites} fail
     */
    public Checkpoint checkpoint() {
        requireRedoFinished("checkpoint");
        requireHealthy();
        if (running != null) {
            throw new IllegalStateException(
                    "cannot start another checkpoint: a checkpoint at " + running.position() + " is still running");
        }
        if (applied.index() < 0) {
            throw new IllegalStateException("cannot take a checkpoint: no Raft log entry has been applied yet");
        }
        orFail("checkpoint at " + applied, deferred::materializeAll);
        lifetimes.checkpointBegins();
        var checkpoint = new Checkpoint(this, freeze(), changed.take(), data, disk);
        running = checkpoint;
        return checkpoint;
    }

    /**
     * Continues the {@link Writeback} after an entry was applied.
     *
     * @param checkpoints the sequential executor that also runs the checkpoints, which report a failed flush
     */
    public void writeBack(Executor checkpoints) {
        if (!redoing) {
            writeback.advance(clockMillis, checkpoints);
        }
    }

    /**
     * Exports the newest checkpoint to another replica while this one keeps running. Until the export is closed, no
     * deleted file is removed from the disk. The caller must also hold back purging of the log.
     */
    public SnapshotExport export() {
        requireRedoFinished("export");
        synchronized (unlinks) {
            var manifest = durable;
            if (manifest == null) {
                throw new IllegalStateException("cannot export a snapshot: there is no checkpoint yet");
            }
            holds++;
            return new SnapshotExport(this, manifest, data);
        }
    }

    /** Captures the current metadata of the selected files, for a {@link StoreCopy}. */
    public StoreImage image(Predicate<FileName> selected) {
        requireRedoFinished("copy");
        requireHealthy();
        var files = table.ids().stream()
                .flatMap(id -> table.ifLive(id).stream())
                .filter(file -> selected.test(file.name()))
                .map(StoredFile::concurrentImage)
                .toList();
        return new StoreImage(table, files, blockBytes, onDamage);
    }

    /** Closes the files. Entries after the last checkpoint are replayed at the next start. */
    @Override
    public void close() {
        data.close();
    }

    private Manifest freeze() {
        return new Manifest(applied, -1, blockBytes, table.nextId(), fence, clockMillis, labels, table.images());
    }

    private ApplyResult orFail(String what, LogPosition position, Supplier<ApplyResult> change) {
        requireHealthy();
        if (position.index() <= applied.index() || position.term() < applied.term()) {
            throw new IllegalStateException(what + " is out of order: Raft log entry " + applied
                    + " has already been applied;" + " this is an internal error");
        }
        try {
            var result = change.get();
            applied = position;
            finishRedoIfComplete();
            return result;
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    /** Runs a checkpoint step. If the step fails, the replica fails permanently. */
    void orFail(String what, Checkpoint.Step work) {
        requireHealthy();
        try {
            work.run();
        } catch (IOException e) {
            var fatal = new StoreFailureException(what, e);
            failure = fatal;
            throw fatal;
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    void checkpointDurable(Manifest manifest) {
        synchronized (unlinks) {
            durable = manifest;
        }
    }

    void checkpointEnded(Checkpoint checkpoint) {
        if (running == checkpoint) {
            running = null;
        }
    }

    void restoreChanges(ChangedFiles.Change change) {
        changed.restore(change);
    }

    void unlink(Set<FileId> deleted) {
        synchronized (unlinks) {
            if (holds > 0) {
                heldDeleted.addAll(deleted);
            } else {
                deleted.forEach(data::unlink);
            }
        }
    }

    void releaseHold() {
        synchronized (unlinks) {
            // An idle replica has no next checkpoint that could remove them.
            if (--holds == 0 && failure == null) {
                heldDeleted.forEach(data::unlink);
                heldDeleted.clear();
            }
        }
    }

    private void finishRedoIfComplete() {
        if (redoing && recoverCalled && applied.index() >= redoUntil) {
            table.redoPassed();
            redoing = false;
        }
    }

    private void requireRedoFinished(String what) {
        if (redoing) {
            throw new IllegalStateException(what + " is not possible until the replay has passed log entry " + redoUntil
                    + "; it is now at " + applied);
        }
    }

    private void requireHealthy() {
        if (failure != null) {
            throw new IllegalStateException(
                    "this replica has already failed with an earlier error, and its files can no longer be changed",
                    failure);
        }
    }
}
