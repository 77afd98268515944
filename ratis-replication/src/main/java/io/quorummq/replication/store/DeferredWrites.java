/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps new files that grow in large pieces in memory for a moment, so that a large message that is consumed at once
 * never gets a file. The pieces are those of the log entries, and are not copied. No checkpoint contains such a file, so
 * a restart replays it from its creation. Only the apply thread modifies files, and any thread may read them.
 */
final class DeferredWrites {
    /** A file is written when this many blocks have been deferred since its creation, which is 16 MB by default. */
    static final int WINDOW_BLOCKS = 256;

    /** The window is smaller on a small heap, because each shard has its own. */
    private static final int WINDOWS_IN_HEAP = 128;

    private final DataFiles data;
    private final Writeback writeback;
    private final int blockBytes;
    private final long windowBytes;

    /** The order of the ids is that of creation. */
    private final ConcurrentNavigableMap<FileId, DeferredFile> files = new ConcurrentSkipListMap<>();

    /** Counts the whole array of an entry, which one piece keeps on the heap, and at least a block for each operation. */
    private long deferredBytes;

    private byte @Nullable [] lastArray;

    private record DeferredFile(long deferredBefore, NavigableMap<Long, ByteBuffer> pieces) {
        long length() {
            var last = pieces.lastEntry();
            return last == null ? 0 : last.getKey() + last.getValue().remaining();
        }
    }

    DeferredWrites(DataFiles data, Writeback writeback, int blockBytes) {
        this.data = data;
        this.writeback = writeback;
        windowBytes =
                Math.min((long) WINDOW_BLOCKS * blockBytes, Runtime.getRuntime().maxMemory() / WINDOWS_IN_HEAP);
        this.blockBytes = blockBytes;
    }

    String path(FileId file) {
        return data.path(file);
    }

    void create(FileId file) {
        files.put(file, new DeferredFile(deferredBytes, new ConcurrentSkipListMap<>()));
        advance(blockBytes);
    }

    /** Writes the bytes, which the caller must never modify. */
    @SuppressWarnings({"ByteBufferBackingArray", "ReferenceEquality"}) // The whole array counts, and only once.
    void write(FileId file, long offset, ByteBuffer bytes) {
        var deferred = files.get(file);
        if (deferred != null
                && offset == deferred.length()
                && offset + bytes.remaining() >= blockBytes / 2
                && bytes.hasArray()) {
            deferred.pieces().put(offset, bytes.slice());
            var array = bytes.array();
            var keptBytes = array == lastArray ? 0 : array.length;
            lastArray = array;
            advance(Math.max(blockBytes, keptBytes));
        } else {
            materialize(file);
            data.write(file, offset, bytes);
        }
    }

    void zero(FileId file, long from, long length) {
        materialize(file);
        data.zero(file, from, length);
    }

    void truncate(FileId file, long length) {
        materialize(file);
        data.truncate(file, length);
    }

    /** Works like {@link DataFiles#read}. */
    int read(FileId file, long offset, ByteBuffer into) throws IOException {
        var deferred = files.get(file);
        if (deferred == null) {
            return data.read(file, offset, into);
        }
        var at = offset;
        while (into.hasRemaining() && at < deferred.length()) {
            var piece = deferred.pieces().floorEntry(at);
            var from = (int) (at - piece.getKey());
            var count = Math.min(into.remaining(), piece.getValue().remaining() - from);
            into.put(piece.getValue().slice(from, count));
            at += count;
        }
        return (int) (at - offset);
    }

    void deleted(FileId file) {
        files.remove(file);
    }

    /** Writes all files to the disk, which must precede a checkpoint. */
    void materializeAll() {
        files.keySet().forEach(this::materialize);
        lastArray = null;
    }

    private void advance(int bytes) {
        deferredBytes += bytes;
        for (var oldest : files.entrySet()) {
            if (deferredBytes - oldest.getValue().deferredBefore() <= windowBytes) {
                return;
            }
            materialize(oldest.getKey());
        }
    }

    /** Readers use the pieces until the file is complete. */
    private void materialize(FileId file) {
        var deferred = files.get(file);
        if (deferred != null) {
            data.create(file);
            deferred.pieces().forEach((offset, piece) -> data.write(file, offset, piece.duplicate()));
            files.remove(file);
            writeback.materialized(file, deferred.length());
        }
    }
}
