/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.WriteGuard;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Appends records to the segments of an archive. Not thread-safe. After a failure it must be closed and opened again,
 * which removes a torn record.
 */
public final class ArchiveLog implements Closeable {
    private static final long SEGMENT_BYTES_FULL = 16 << 20;

    /** Limits what a copy of the closed segments lacks. */
    private static final Duration SEGMENT_AGE_MAX = Duration.ofMinutes(1);

    /** Exists, with the number of a shard, once the source has gone back in time. */
    private static final String DIVERGED = "diverged";

    private final WriteGuard guard;
    private final LastWrites lastWrites;
    private final LongSupplier nanoTicker;
    private ArchiveSegment segment;
    private ArchivePosition position;
    private RandomAccessFile file;
    private long openedAt;

    /**
     * Opens the archive in a directory, or creates it.
     *
     * @param start the position at which a new archive begins
     */
    public ArchiveLog(Path directory, UUID cluster, ArchivePosition start, WriteGuard guard, LongSupplier nanoTicker)
            throws IOException {
        this.guard = guard;
        this.nanoTicker = nanoTicker;
        OwnerOnlyFiles.createDirectory(directory);
        SyncedFiles.syncDirectory(directory.resolve(".."));
        var segments = ArchiveSegment.in(directory, cluster);
        var length = new AtomicInteger();
        position = start;
        lastWrites = new LastWrites(directory);
        if (segments.isEmpty()) {
            segment = new ArchiveSegment(directory, 1, cluster);
            length.set(segment.create(position));
        } else {
            segment = segments.getLast();
            segment.read((record, end) -> {
                position = record.advance(position);
                if (record instanceof ArchivePosition) {
                    lastWrites.load(position);
                }
                lastWrites.accept(record);
                length.set(end);
                return true;
            });
        }
        lastWrites.load(position);
        if (Files.exists(segment.closedFile())) {
            segment = new ArchiveSegment(directory, segment.number() + 1, cluster);
            length.set(segment.create(position));
        }
        file = open(segment, length.get());
        openedAt = nanoTicker.getAsLong();
    }

    /** Creates an archive that continues a backup. */
    public static ArchiveLog after(BackupFiles backup, Path directory, WriteGuard guard, LongSupplier nanoTicker)
            throws IOException {
        var metadata = BackupMetadata.read(backup.directory());
        var start = ArchivePosition.after(metadata);
        var lastWrites = new LastWrites(directory);
        lastWrites.set(backup.lastWrites());
        OwnerOnlyFiles.createDirectory(directory);
        lastWrites.save(start);
        return new ArchiveLog(directory, metadata.cluster(), start, guard, nanoTicker);
    }

    /** Returns whether a directory holds an archive whose source has not gone back in time. */
    public static boolean canContinue(Path directory, UUID cluster) throws IOException {
        return !ArchiveSegment.in(directory, cluster).isEmpty() && !hasDiverged(directory);
    }

    static boolean hasDiverged(Path directory) {
        return Files.exists(directory.resolve(DIVERGED));
    }

    /** Fails if the source has gone back in time. That is remembered, because the source can purge the evidence. */
    public void requireSameHistory() throws HistoryDivergedException {
        var shard = new DurableFile(directory().resolve(DIVERGED)).read();
        if (shard.isPresent()) {
            throw new HistoryDivergedException(Integer.parseInt(shard.get().strip()));
        }
    }

    void markDiverged(int shard) {
        new DurableFile(directory().resolve(DIVERGED)).write(shard + "\n");
    }

    List<Long> lastWrites() {
        return lastWrites.at(position);
    }

    /** Supplies the time of the last write up to an index, which a truncation or an earlier release has not left. */
    void knowLastWrite(int shard, long index, long millis) {
        if (ArchivePosition.indexOf(position.indexes(), shard) == index) {
            lastWrites.setIfUnknown(shard, millis);
        }
    }

    private static RandomAccessFile open(ArchiveSegment segment, int length) throws IOException {
        var opened = new RandomAccessFile(segment.openFile().toFile(), "rw");
        try {
            opened.setLength(length);
            opened.seek(length);
            opened.getFD().sync(); // A killed process may have written its last record without an fsync.
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    public Path directory() {
        return segment.directory();
    }

    UUID cluster() {
        return segment.cluster();
    }

    WriteGuard guard() {
        return guard;
    }

    public ArchivePosition position() {
        return position;
    }

    /** Returns the number of the open segment. */
    public long segmentNumber() {
        return segment.number();
    }

    /** Appends a record, and returns when it is durable. */
    public void append(ArchiveRecord record) throws IOException {
        ArchivePosition next;
        try {
            next = record.advance(position);
        } catch (IllegalArgumentException e) {
            throw new IOException("the received entries do not continue " + directory() + ": " + e.getMessage(), e);
        }
        var bytes = segment.frame(record);
        guard.beforeWrite(bytes.length);
        file.write(bytes);
        file.getFD().sync();
        position = next;
        lastWrites.accept(record);
        if (file.getFilePointer() >= SEGMENT_BYTES_FULL
                || nanoTicker.getAsLong() - openedAt >= SEGMENT_AGE_MAX.toNanos()) {
            closeSegment();
        }
    }

    /** Closes the open segment too, so that a copy of the closed ones has everything. Must not follow a failure. */
    public void finish() throws IOException {
        file.close();
        lastWrites.save(position);
        Files.move(segment.openFile(), segment.closedFile());
        SyncedFiles.syncDirectory(directory());
    }

    private void closeSegment() throws IOException {
        finish();
        segment = new ArchiveSegment(directory(), segment.number() + 1, cluster());
        file = open(segment, segment.create(position));
        openedAt = nanoTicker.getAsLong();
    }

    /** Removes everything after the end of a replay, and continues from there. Only a standby does this. */
    void truncateAfter(ArchiveReplay replay) throws IOException {
        file.close();
        while (segment.number() > replay.lastSegment().number()) {
            segment.delete();
            SyncedFiles.syncDirectory(directory());
            segment = new ArchiveSegment(directory(), segment.number() - 1, cluster());
        }
        if (Files.exists(segment.closedFile())) {
            Files.move(segment.closedFile(), segment.openFile());
            SyncedFiles.syncDirectory(directory());
        }
        file = open(segment, replay.endOffset());
        position = replay.end();
        lastWrites.set(List.of());
    }

    /**
     * Deletes the segments and the copies of shards that a state with the given indexes does not need.
     *
     * @param spared the number of such segments to keep anyway
     */
    public void deleteCoveredBy(List<Long> state, int spared) throws IOException {
        var segments = ArchiveSegment.in(directory(), cluster());
        var covered = ArchiveReplay.firstNeeded(segments, state);
        for (var obsolete : segments.subList(0, Math.max(0, covered - spared))) {
            obsolete.delete();
        }
        for (var base : ShardBase.in(directory())) {
            if (base.index() <= ArchivePosition.indexOf(state, base.shard())) {
                FileTrees.delete(base.directoryIn(directory()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
