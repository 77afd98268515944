/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import io.quorummq.core.artemis.storage.DiskLimit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the oldest pages of consumed messages that are retained for replay (rewind), across all queues, when
 * retention uses too much disk space. It acts before producers would be rejected for lack of space.
 */
final class RewindDiskLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(RewindDiskLimiter.class);

    private final Configuration configuration;
    private final long bytesMax;
    private boolean isDeletingEarly;

    RewindDiskLimiter(Configuration configuration, long bytesMax) {
        this.configuration = configuration;
        this.bytesMax = bytesMax;
    }

    /** A retained page together with the retention that owns it. */
    private record OwnedPage(PageRetention by, RetainedPage page) {}

    void check(Collection<PageRetention> retentions, PagingManager paging) {
        var kept = new ArrayList<OwnedPage>();
        retentions.forEach(
                retention -> retention.completePages().forEach(page -> kept.add(new OwnedPage(retention, page))));
        var total = kept.stream().mapToLong(one -> one.page().bytes()).sum();
        var missing = Math.max(total - bytesMax, missingOnDisk(paging));
        if (missing <= 0) {
            isDeletingEarly = false;
            return;
        }
        kept.sort(Comparator.comparingLong(one -> one.page().last()));
        var toDelete = new HashMap<PageRetention, List<RetainedPage>>();
        for (var one : kept) {
            if (missing > 0) {
                missing -= one.page().bytes();
                toDelete.computeIfAbsent(one.by(), retention -> new ArrayList<>())
                        .add(one.page());
            }
        }
        if (!toDelete.isEmpty() && !isDeletingEarly) {
            isDeletingEarly = true;
            LOG.warn(
                    "Consumed messages retained for rewind use {} MB of disk space. Deleting the"
                            + " oldest of them early (rewind-disk-max={}, {} MB free).",
                    total >> 20,
                    bytesMax,
                    paging.getDiskUsableSpace() >> 20);
        }
        toDelete.forEach(PageRetention::deleteEarly);
    }

    /**
     * Returns how many more bytes must be free on the disk. Producers are rejected below the disk limit, so no page is
     * retained unless 1.5 times that limit is free.
     */
    private long missingOnDisk(PagingManager paging) {
        var usable = paging.getDiskUsableSpace();
        if (paging.getDiskTotalSpace() <= 0) {
            return 0; // The disk has not been measured yet.
        }
        var limit = DiskLimit.of(configuration).requiredFreeBytes(paging.getDiskTotalSpace());
        return limit + limit / 2 - usable;
    }
}
