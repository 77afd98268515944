/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.trace.TraceSearch;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;

/**
 * Manages the trace segment files, each of which is named after the time at which it was started. Segments are only
 * appended to and are deleted as a whole. Not thread-safe.
 */
final class TraceSegments {
    /** The target size of a segment, which is read into memory in one piece. */
    static final int BYTES = 1 << 20;

    private static final String EXTENSION = "trace";

    private final SequentialFileFactory files;
    private final TraceSettings settings;
    private final NavigableMap<Long, Long> sizes = new TreeMap<>();
    private long bytes;

    /**
     * Whether the last segment may be appended to. False after a start or a failure, because the segment may end in the
     * middle of a block.
     */
    private boolean isLastOpen;

    TraceSegments(SequentialFileFactory files, TraceSettings settings) throws Exception {
        this.files = files;
        this.settings = settings;
        files.createDirs();
        for (var name : files.listFiles(EXTENSION)) {
            addSize(
                    Long.parseLong(name.substring(0, name.indexOf('.'))),
                    files.createSequentialFile(name).size());
        }
    }

    private void addSize(long segment, long by) {
        sizes.merge(segment, by, Long::sum);
        bytes += by;
    }

    /** Appends a block without waiting until it is durable. */
    void append(ByteBuffer block, long now) throws Exception {
        var segment = current(now);
        var end = sizes.getOrDefault(segment, 0L);
        isLastOpen = false;
        addSize(segment, block.remaining());
        var file = file(segment);
        file.open();
        try {
            file.position(end);
            file.writeDirect(block, false);
        } finally {
            file.close();
        }
        isLastOpen = true;
    }

    private long current(long now) {
        var last = sizes.lastEntry();
        if (last == null) {
            return now;
        }
        return isLastOpen && last.getValue() < BYTES && now < endOf(last.getKey())
                ? last.getKey()
                : Math.max(now, last.getKey() + 1);
    }

    /**
     * Returns the time at which a segment is closed. Without this limit, an idle queue would never fill a segment, and
     * its events would never expire.
     */
    private long endOf(long segment) {
        return segment + settings.retention().toMillis() / 8;
    }

    /** Deletes the oldest segments while they exceed the retention time or the disk limit. */
    void trim(long now) throws Exception {
        while (!sizes.isEmpty()
                && (bytes > settings.diskMax()
                        || endOf(sizes.firstKey()) + settings.retention().toMillis() < now)) {
            deleteOldest();
        }
    }

    void deleteOldest() throws Exception {
        var oldest = sizes.firstEntry();
        if (oldest != null) {
            file(oldest.getKey()).delete();
            sizes.remove(oldest.getKey());
            bytes -= oldest.getValue();
        }
    }

    /** Passes the next segment that the search needs to it. Returns false if there is none. */
    boolean searchNextSegment(TraceSearch search) throws Exception {
        long begunBefore = Objects.requireNonNullElse(sizes.lowerKey(search.from()), 0L);
        var segment = sizes.ceilingEntry(Math.max(begunBefore, search.nextSegment()));
        if (segment == null) {
            return false;
        }
        var content = ByteBuffer.allocate(Math.toIntExact(segment.getValue()));
        var file = file(segment.getKey());
        file.open();
        try {
            file.read(content);
        } finally {
            file.close();
        }
        search.read(segment.getKey(), content);
        return true;
    }

    private SequentialFile file(long segment) {
        return files.createSequentialFile(segment + "." + EXTENSION);
    }
}
