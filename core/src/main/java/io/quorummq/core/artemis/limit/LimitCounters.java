/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the sessions, transactions and other limited resources of the broker or of one connection, and checks each
 * count against its limit.
 */
final class LimitCounters {
    private final ResourceLimits limits;
    private final Map<ResourceLimit, AtomicLong> counts = new EnumMap<>(ResourceLimit.class);

    LimitCounters(ResourceLimits limits) {
        this.limits = limits;
        for (var limit : ResourceLimit.values()) {
            counts.put(limit, new AtomicLong());
        }
    }

    /** Adds one unless the limit is reached. */
    boolean tryIncrement(ResourceLimit limit) {
        var max = limits.max(limit);
        return count(limit).getAndUpdate(used -> used < max ? used + 1 : used) < max;
    }

    /** Changes a count regardless of its limit. */
    void add(ResourceLimit limit, long change) {
        count(limit).addAndGet(change);
    }

    long get(ResourceLimit limit) {
        return count(limit).get();
    }

    private AtomicLong count(ResourceLimit limit) {
        return Objects.requireNonNull(counts.get(limit));
    }
}
