/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The latest reports of a tenant's other shards. The counts of a shard that stops reporting stay in force, because its
 * queues and messages still exist. Its rates and connections expire. Thread-safe.
 */
public final class RemoteUsage {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private final RateLimiter rate;
    private final LongSupplier nanoTime;
    private final Map<Integer, ReceivedReport> reports = new HashMap<>();
    private volatile Map<Quota, Long> totals = Map.of();

    /** Creates an empty record, which tells the given limiter the rates of the other shards. */
    public RemoteUsage(RateLimiter rate, LongSupplier nanoTime) {
        this.rate = rate;
        this.nanoTime = nanoTime;
    }

    /** Returns how much the other shards use together. Takes no lock. */
    public long of(Quota quota) {
        return totals.getOrDefault(quota, 0L);
    }

    public synchronized void accept(UsageReport report) {
        reports.put(report.shard(), new ReceivedReport(report, nanoTime.getAsLong()));
        refresh();
    }

    /** Recomputes the totals, without the rates and connections of shards that have stopped reporting. */
    public synchronized void refresh() {
        var now = nanoTime.getAsLong();
        var sums = new EnumMap<Quota, Long>(Quota.class);
        var rates = new ArrayList<UsageReport.Rates>();
        for (var received : reports.values()) {
            var isRecent = now - received.nanos() < SILENCE_MAX.toNanos();
            received.report().used().forEach((quota, used) -> {
                if (isRecent || quota != Quota.CONNECTIONS) {
                    sums.merge(quota, used, Long::sum);
                }
            });
            if (isRecent) {
                rates.add(received.report().rates());
            }
        }
        totals = sums;
        rate.shareWith(rates);
    }

    private record ReceivedReport(UsageReport report, long nanos) {}
}
