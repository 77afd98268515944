/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.backup.WriteGuard;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

    private final WriteGuard guard;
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
        if (segments.isEmpty()) {
            segment = new ArchiveSegment(directory, 1, cluster);
            length.set(segment.create(position));
        } else {
            segment = segments.get(segments.size() - 1);
            segment.read((record, end) -> {
                position = record.advance(position);
                length.set(end);
                return true;
            });
        }
        if (Files.exists(segment.closedFile())) {
            segment = new ArchiveSegment(directory, segment.number() + 1, cluster);
            length.set(segment.create(position));
        }
        file = open(segment, length.get());
        openedAt = nanoTicker.getAsLong();
    }

    /** Returns the cluster whose archive a directory holds, or empty if it holds none. */
    public static Optional<UUID> clusterOf(Path directory) throws IOException {
        var segments =
                Files.isDirectory(directory) ? ArchiveSegment.in(directory, new UUID(0, 0)) : List.<ArchiveSegment>of();
        return segments.isEmpty()
                ? Optional.empty()
                : Optional.of(segments.get(0).owner());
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
        if (file.getFilePointer() >= SEGMENT_BYTES_FULL
                || nanoTicker.getAsLong() - openedAt >= SEGMENT_AGE_MAX.toNanos()) {
            closeSegment();
        }
    }

    private void closeSegment() throws IOException {
        file.close();
        Files.move(segment.openFile(), segment.closedFile());
        SyncedFiles.syncDirectory(directory());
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
        try (var bases = Files.newDirectoryStream(directory(), ShardBase.PREFIX + "*")) {
            for (var base : bases) {
                var name = String.valueOf(base.getFileName());
                var words = name.split("-", -1);
                if (name.matches(ShardBase.PREFIX + "\\d{1,2}-\\d{1,18}")
                        && Long.parseLong(words[2]) <= ArchivePosition.indexOf(state, Integer.parseInt(words[1]))) {
                    FileTrees.delete(base);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
