/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.limit.Limit;
import io.quorummq.core.limit.ResourceLimits;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** The resource counters of the broker or of one connection, each checked against its limit. */
final class Counts {
    private final ResourceLimits limits;
    private final Map<Limit, AtomicLong> counts = new EnumMap<>(Limit.class);

    Counts(ResourceLimits limits) {
        this.limits = limits;
        for (var limit : Limit.values()) {
            counts.put(limit, new AtomicLong());
        }
    }

    /** Adds one unless the limit is reached. */
    boolean tryIncrement(Limit limit) {
        var max = limits.max(limit);
        return count(limit).getAndUpdate(used -> used < max ? used + 1 : used) < max;
    }

    /** Changes a count regardless of its limit. */
    void add(Limit limit, long change) {
        count(limit).addAndGet(change);
    }

    long get(Limit limit) {
        return count(limit).get();
    }

    private AtomicLong count(Limit limit) {
        return Objects.requireNonNull(counts.get(limit));
    }
}
