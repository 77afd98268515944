/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * Tells whether a queue's counts are provisional, because its paged or delayed messages are still being counted after a
 * start. Ask before reading the counts, or a provisional count could be reported as final.
 */
public record ProvisionalCounts(EngineContext context) {
    public boolean isCounting(Queue queue) {
        var pages = queue.getPagingStore();
        return (pages != null && !pages.getCursorProvider().isRebuildDone())
                || !context.part(DelayEngine.class).hasCounted();
    }

    /** Works like {@link #isCounting}, and has the queue's pages counted before those that nobody has asked for. */
    public boolean request(Queue queue) {
        if (queue.getPagingStore() instanceof EnginePagingStore pages) {
            pages.requestCount();
        }
        return isCounting(queue);
    }
}
