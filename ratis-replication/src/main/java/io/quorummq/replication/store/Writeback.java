/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Flushes growing files in small steps. A checkpoint or the operating system would otherwise flush tens of megabytes at
 * once, and the next fsync of the Raft log would wait behind them. Files that will {@linkplain FileLifetimes soon be deleted} are left alone. Durability does not depend on this class, whose
 * methods are called on the apply thread.
 */
final class Writeback {
    static final int STEP_BYTES = 512 << 10;
    static final long PERIOD_MILLIS = 100;

    private final DataFiles data;
    private final FileLifetimes lifetimes;
    private final Map<FileId, Long> unflushedBytes = new HashMap<>();
    private final Set<FileId> grown = new HashSet<>();

    /** The files that grew in the previous period. The delay spares those of large messages that are consumed at once. */
    private final Set<FileId> due = new HashSet<>();

    private long periodBegan;
    private volatile boolean isFlushing;

    Writeback(DataFiles data, FileLifetimes lifetimes) {
        this.data = data;
        this.lifetimes = lifetimes;
    }

    void written(FileId file, long bytes) {
        if (!lifetimes.written(file, bytes) && unflushedBytes.merge(file, bytes, Long::sum) >= STEP_BYTES) {
            unflushedBytes.remove(file);
            grown.add(file);
        }
    }

    /** A file could not be flushed while its writes were {@linkplain DeferredWrites deferred}. */
    void materialized(FileId file, long bytes) {
        if (bytes >= STEP_BYTES && !lifetimes.isExpectedToEnd(file)) {
            grown.add(file);
        }
    }

    void deleted(FileId file) {
        lifetimes.deleted(file);
        unflushedBytes.remove(file);
        grown.remove(file);
        due.remove(file);
    }

    /** Starts to flush the files that are due, if a period has ended and the previous flush is complete. */
    void advance(long clockMillis, Executor background) {
        lifetimes.advance(clockMillis);
        if (isFlushing || Math.abs(clockMillis - periodBegan) < PERIOD_MILLIS) {
            return;
        }
        periodBegan = clockMillis;
        var files = List.copyOf(due);
        due.clear();
        due.addAll(grown);
        grown.clear();
        if (!files.isEmpty()) {
            isFlushing = true;
            background.execute(() -> {
                try {
                    files.forEach(data::flush);
                } finally {
                    isFlushing = false;
                }
            });
        }
    }
}
