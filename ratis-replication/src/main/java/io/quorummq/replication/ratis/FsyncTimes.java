/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.apache.ratis.metrics.Timekeeper;

/** Records the durations of the most recent fsyncs of a Raft log, and summarizes them for the replication metrics. */
public final class FsyncTimes implements Timekeeper {
    static final int KEPT = 1_000;

    private final LongSupplier nanoTicker;
    private final long[] nanos = new long[KEPT];
    private long count;

    /**
     * Fsync statistics. The count covers all fsyncs; the durations, in nanoseconds, cover only the most recent ones.
     */
    public record Summary(long count, long mean, long p99, long max) {
        /** The summary that is used while no log is open. */
        public static final Summary NONE = new Summary(0, -1, -1, -1);
    }

    FsyncTimes(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
    }

    @Override
    public Context time() {
        var begun = nanoTicker.getAsLong();
        return () -> add(nanoTicker.getAsLong() - begun);
    }

    private synchronized long add(long taken) {
        nanos[(int) (count++ % KEPT)] = taken;
        return taken;
    }

    public synchronized Summary summary() {
        var last = Arrays.copyOf(nanos, Math.clamp(count, 1, KEPT));
        Arrays.sort(last);
        return new Summary(
                count, Arrays.stream(last).sum() / last.length, last[last.length * 99 / 100], last[last.length - 1]);
    }
}
