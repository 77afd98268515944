/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.management.QueueManagement.BrowseRequest;
import io.quorummq.core.management.QueueManagement.BrowseResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;

/** Finds one page of results for an operator who is browsing a queue. */
final class BacklogBrowser {
    /** The time limit of a search, after which no further page is read. */
    private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private final Queue queue;
    private final BacklogCursor backlog;
    private final BrowseRequest what;
    private final MessageSelector selector;
    private final LongPredicate mayHold;
    private final LongSupplier nanoTime;
    private final List<MessageView> found = new ArrayList<>();
    private int matches;

    /**
     * Creates a browser.
     *
     * @param mayHold returns false for a page that is known to contain no selected messages
     */
    BacklogBrowser(Queue queue, BrowseRequest what, LongPredicate mayHold, LongSupplier nanoTime) {
        this.queue = queue;
        this.backlog = new BacklogCursor(queue);
        this.what = what;
        this.selector = new MessageSelector(what.selection());
        this.mayHold = mayHold;
        this.nanoTime = nanoTime;
    }

    /** Browses the delayed messages. Blocks while bucket pages are read. */
    BrowseResult delayed() {
        var delayed = queue.getScheduledMessages();
        delayed.forEach(this::examine);
        return result(isFull() || delayed.size() < queue.getScheduledCount());
    }

    CompletableFuture<BrowseResult> visible() {
        var end = nanoTime.getAsLong() + SEARCH_NANOS;
        return backlog.step(() -> {
            backlog.readMemory(this::examine);
            for (var pages = 0; !isFull() && !hasAllIds() && backlog.nextPage(mayHold); pages++) {
                if (pages > 0 && nanoTime.getAsLong() - end > 0) {
                    return result(true);
                }
                backlog.readPage().forEach(this::examine);
            }
            return result(isFull());
        });
    }

    private BrowseResult result(boolean hasMore) {
        return new BrowseResult(
                found.stream().map(view -> view.withBody(what.bodyLength())).toList(), hasMore);
    }

    private void examine(MessageReference ref) {
        if (!isFull() && selector.test(ref)) {
            matches++;
            if (matches > what.offset() && !isFull()) {
                found.add(new MessageView(ref));
            }
        }
    }

    /** Returns whether more messages have matched than were requested. */
    private boolean isFull() {
        return matches > what.offset() + what.limit();
    }

    private boolean hasAllIds() {
        return matches > 0 && matches == what.selection().ids().size();
    }
}
