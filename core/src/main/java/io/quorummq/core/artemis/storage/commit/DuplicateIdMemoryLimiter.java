/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import io.quorummq.core.LogLimiter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total memory used by the duplicate ids of all addresses. The largest windows lose their oldest ids first.
 */
final class DuplicateIdMemoryLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(DuplicateIdMemoryLimiter.class);
    /** Eviction frees an extra one percent of the limit, so that the windows rarely need to be compared. */
    private static final int SLACK_PARTS = 100;

    private final long bytesMax;
    private final LogLimiter warnings;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<DuplicateIdWindow> inUse = ConcurrentHashMap.newKeySet();

    DuplicateIdMemoryLimiter(long bytesMax, InstantSource clock) {
        this.bytesMax = bytesMax;
        this.warnings = new LogLimiter(Duration.ofMinutes(10), clock);
    }

    /** Called by a window, with its lock held, whenever its size changes. */
    void resized(DuplicateIdWindow window, long before, long after) {
        bytes.addAndGet(after - before);
        if (after == 0) {
            inUse.remove(window);
        } else if (before == 0) {
            inUse.add(window);
        }
    }

    /** Evicts ids if the limit is exceeded. Call this after adding ids, without holding the lock of any window. */
    void enforce() {
        if (bytes.get() > bytesMax) {
            shrink();
        }
    }

    private synchronized void shrink() {
        if (bytes.get() <= bytesMax) {
            return;
        }
        var smallestFirst = inUse.stream()
                .map(window -> new Usage(window, window.bytes()))
                .sorted(Comparator.comparingLong(Usage::bytes))
                .toList();
        var left = bytesMax - bytesMax / SLACK_PARTS;
        for (var i = 0; i < smallestFirst.size(); i++) {
            var usage = smallestFirst.get(i);
            var share = left / (smallestFirst.size() - i);
            if (usage.bytes() > share) {
                warn(usage.window(), usage.window().shrinkTo(share));
            }
            left -= Math.min(share, usage.bytes());
        }
    }

    private void warn(DuplicateIdWindow window, int remaining) {
        if (warnings.allows()) {
            LOG.warn(
                    "Duplicate ids have reached their memory limit of {} bytes. Address {} now detects duplicates among its "
                            + "last {} ids instead of {} (id-cache-size), and other busy addresses may be affected too. "
                            + "Increase the heap or use shorter ids.",
                    bytesMax,
                    window.address(),
                    remaining,
                    window.getSize());
        }
    }

    private record Usage(DuplicateIdWindow window, long bytes) {}
}
