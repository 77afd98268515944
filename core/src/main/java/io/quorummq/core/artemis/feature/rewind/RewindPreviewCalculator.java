/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.queue.RewindPreview;
import java.time.Instant;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** Counts the consumed messages that rewinding a queue to a given time would replay. */
final class RewindPreviewCalculator {
    private final PageRetention retention;
    private final long since;
    private final long clearedBelow;
    private long messages;
    private long first = Long.MAX_VALUE;
    private long last;

    RewindPreviewCalculator(PageRetention retention, long since, long clearedBelow) {
        this.clearedBelow = clearedBelow;
        this.retention = retention;
        this.since = since;
    }

    /** Computes the preview for the queue. Runs on the paging thread. */
    RewindPreview of(GateQueue queue) throws Exception {
        var store = retention.store();
        for (var page = store.getFirstPage(); page <= store.getCurrentWritingPage(); page++) {
            var kept = retention.retainedPage(page);
            if (kept != null
                    && kept.firstId() >= clearedBelow
                    && retention.isComplete(page)
                    && (kept.first() >= since || kept.last() < since)) {
                add(kept.first() >= since ? kept.messages() : 0, kept.first(), kept.last());
            } else {
                count(page);
            }
        }
        return new RewindPreview(
                messages,
                messages == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(first)),
                messages == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(last)),
                queue.getConsumers().stream()
                        .filter(ServerConsumer.class::isInstance)
                        .map(consumer -> ((ServerConsumer) consumer).getConnectionRemoteAddress())
                        .sorted()
                        .toList());
    }

    private void count(long page) throws Exception {
        var consumed = retention.consumedOf(page);
        if (consumed.isEmpty()) {
            return;
        }
        try (var all = retention.messages(page).iterator()) {
            while (all.hasNext()) {
                var message = all.next();
                var produced = PageRetention.produced(message);
                if (consumed.get(message.getMessageNumber())
                        && produced >= since
                        && message.getMessage().getMessageID() >= clearedBelow) {
                    add(1, produced, produced);
                }
            }
        }
    }

    private void add(int count, long oldest, long youngest) {
        if (count > 0) {
            messages += count;
            first = Math.min(first, oldest);
            last = Math.max(last, youngest);
        }
    }
}
