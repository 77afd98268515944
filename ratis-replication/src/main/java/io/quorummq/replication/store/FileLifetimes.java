/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells whether files are deleted soon after they were written, as when consumers keep up. Such a file need never reach
 * the disk, because the Raft log has its bytes. This class is thread-safe.
 */
final class FileLifetimes {
    /** Below this, there is too little to save. */
    static final long DELETED_BYTES_MIN = 16 << 20;

    /** After this time, Linux writes a file to the disk by itself. */
    static final Duration SHORT_LIFE = Duration.ofSeconds(30);

    /** The files that were first written in the last {@link #SHORT_LIFE} or since the last checkpoint. */
    private final Map<FileId, RecentFile> recent = new HashMap<>();

    private long nowMillis;
    private long writtenBytes;
    private long shortLivedBytes;
    private long survivingBytes;
    private boolean areShort;

    synchronized void advance(long clockMillis) {
        nowMillis = clockMillis;
    }

    /** Returns whether the file is expected to be deleted before a checkpoint needs it. */
    synchronized boolean written(FileId id, long bytes) {
        var file = recent.computeIfAbsent(id, _ -> new RecentFile(nowMillis));
        file.bytes += bytes;
        file.bytesSinceCheckpoint += bytes;
        writtenBytes += bytes;
        survivingBytes += bytes;
        return isExpectedToEnd(id);
    }

    synchronized boolean isExpectedToEnd(FileId id) {
        var file = recent.get(id);
        return areShort && file != null && isYoung(file);
    }

    synchronized void deleted(FileId id) {
        var file = recent.remove(id);
        if (file != null) {
            survivingBytes -= file.bytesSinceCheckpoint;
            shortLivedBytes += isYoung(file) ? file.bytes : 0;
        }
    }

    /** Returns whether a checkpoint would now be spared most of the bytes that were written since the last one. */
    synchronized boolean haveMostlyEnded() {
        return areShort && survivingBytes <= writtenBytes / 4;
    }

    synchronized void checkpointBegins() {
        areShort = shortLivedBytes >= Math.max(DELETED_BYTES_MIN, writtenBytes / 2);
        writtenBytes = 0;
        shortLivedBytes = 0;
        survivingBytes = 0;
        recent.values().removeIf(file -> !isYoung(file));
        recent.values().forEach(file -> file.bytesSinceCheckpoint = 0);
    }

    private boolean isYoung(RecentFile file) {
        return nowMillis - file.firstWriteMillis < SHORT_LIFE.toMillis();
    }

    private static final class RecentFile {
        private final long firstWriteMillis;
        private long bytes;
        private long bytesSinceCheckpoint;

        RecentFile(long firstWriteMillis) {
            this.firstWriteMillis = firstWriteMillis;
        }
    }
}
