/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.apache.ratis.metrics.Timekeeper;

/** How long the last fsyncs of a log took. */
public final class FsyncTimes implements Timekeeper {
    static final int KEPT = 1_000;

    private final LongSupplier nanoTicker;
    private final long[] nanos = new long[KEPT];
    private long count;

    /** The count is of all, the nanoseconds are of the last ones. */
    public record Summary(long count, long mean, long p99, long max) {
        /** Where no log is open. */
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
        var last = Arrays.copyOf(nanos, (int) Math.max(1, Math.min(count, KEPT)));
        Arrays.sort(last);
        return new Summary(
                count, Arrays.stream(last).sum() / last.length, last[last.length * 99 / 100], last[last.length - 1]);
    }
}
