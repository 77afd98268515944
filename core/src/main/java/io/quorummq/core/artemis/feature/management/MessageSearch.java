/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.feature.management.SearchCursor.Place;
import io.quorummq.core.artemis.limit.TransactionLimiter;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.delay.BucketQueue;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.management.Search;
import io.quorummq.core.management.SearchResult;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Executes one request of a search through all messages of a queue. Each message has one place, whatever its state: a delay
 * bucket, a page, or else the memory. The search therefore finds a message once while consumers take and return it.
 */
final class MessageSearch<T> {
    private static final long REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int PORTION_MESSAGES = 1000;

    /** While consumers are working, each step is followed by a pause of this multiple of its duration. */
    private static final int REST = 4;

    private final Context context;
    private final Queue queue;
    private final Search search;
    private final MessageSelector selector;
    private final Renderer<T> renderer;
    private final List<Place> places;
    private long deadlineNanos;
    private final List<T> found = new ArrayList<>();
    private final CompletableFuture<SearchResult<T>> result = new CompletableFuture<>();

    private Map<Long, FoundMessage> loaded = Map.of();
    private Iterator<FoundMessage> unpaged = Collections.emptyIterator();
    private final Deque<BucketQueue> buckets = new ArrayDeque<>();
    private PageCursor pages;

    private Place place;
    private long major;
    private long minor;
    private long examined;
    private long toSkip;
    private long matches;
    private long acknowledged;
    private boolean isFull;

    /** What searches and moves need of the engine. */
    record Context(
            ActiveMQServer server,
            DelayEngine delays,
            DeadLetterCounter census,
            TransactionLimiter transactions,
            LongSupplier nanoTime) {
        /** Returns a cursor that skips the pages of the queue without a selected message. */
        PageCursor pagesOf(Queue queue, MessageSelection selection) {
            var mayBeUnread = selection.includes(MessageState.VISIBLE)
                    || !selection.ids().isEmpty()
                    || (queue instanceof GateQueue gate && gate.table().hidesUnread());
            var pages = new PageCursor(queue, selection.ids(), census.pagesOf(queue, selection));
            return mayBeUnread ? pages : pages.at(Long.MAX_VALUE - 1, 0);
        }

        List<BucketQueue> bucketsOf(Queue queue, MessageSelection selection) {
            return selection.includes(MessageState.DELAYED) || selection.includes(MessageState.BACKING_OFF)
                    ? delays.bucketsOf(queue)
                    : List.of();
        }
    }

    /** Turns a match into a result. */
    interface Renderer<T> {
        /** Returns false if the response has no room for the message, which the next request then finds. */
        boolean add(FoundMessage message, List<T> results);
    }

    MessageSearch(Context context, Queue queue, Search search, Renderer<T> renderer) {
        this.context = context;
        this.queue = queue;
        this.search = search;
        this.renderer = renderer;
        this.selector = new MessageSelector(search.selection());

        this.pages = context.pagesOf(queue, search.selection());
        this.acknowledged = queue.getMessagesAcknowledged();
        // A message that becomes due moves from its bucket to the queue. If it is then still selected, it must not pass
        // the search.
        this.places = search.selection().includes(MessageState.VISIBLE)
                ? List.of(Place.BUCKETS, Place.MEMORY, Place.PAGES)
                : List.of(Place.MEMORY, Place.PAGES, Place.BUCKETS);
        this.place = places.getFirst();
    }

    CompletableFuture<SearchResult<T>> run() {
        var from = search.cursor().isEmpty()
                ? new SearchCursor(place, "", Long.MIN_VALUE, 0, 0, search.offset())
                : SearchCursor.parse(search.cursor());
        examined = from.examined();
        toSkip = from.toSkip();
        var memory = new LoadedMessages(queue);
        var ready = memory.whenSettled(pages, () -> true)
                .thenRunAsync(
                        () -> {
                            var begun = context.nanoTime().getAsLong();
                            loaded = memory.all(context.transactions());
                            enter(from.place(), from.bucket(), from.major(), from.minor());
                            // Each request lists the memory again, which must remain the smaller part of its work.
                            var now = context.nanoTime().getAsLong();
                            deadlineNanos = now + Math.max(REQUEST_NANOS, 2 * (now - begun));
                        },
                        context.server().getThreadPool());
        BackgroundTasks.whenDone(ready, (_, failure) -> next(failure, 0));
        return result;
    }

    private void enter(Place entered, String bucket, long firstMajor, long firstMinor) {
        place = entered;
        major = firstMajor;
        minor = firstMinor;
        switch (entered) {
            case MEMORY ->
                unpaged = loaded.values().stream()
                        .filter(message -> !isOnPage(message))
                        .filter(message -> rankOf(message) > firstMajor
                                || (rankOf(message) == firstMajor
                                        && message.ref().getMessageID() >= firstMinor))
                        .sorted(Comparator.comparingLong(this::rankOf)
                                .thenComparingLong(message -> message.ref().getMessageID()))
                        .iterator();
            case PAGES -> {
                pages = context.pagesOf(queue, search.selection());
                if (!pages.isAtEnd()) {
                    pages.at(Math.max(0, firstMajor), (int) firstMinor);
                }
            }
            case BUCKETS -> {
                context.bucketsOf(queue, search.selection()).stream()
                        .filter(other -> other.getName().toString().compareTo(bucket) >= 0)
                        .forEach(buckets::add);
                openBucket();
                if (bucketName().equals(bucket)) {
                    pages.at(Math.max(0, firstMajor), (int) firstMinor);
                }
            }
        }
    }

    /** A search for hidden messages takes them from memory, so that it need not read the pages of the visible ones. */
    private boolean isOnPage(FoundMessage message) {
        return message.ref().isPaged() && readsAllPages();
    }

    private boolean readsAllPages() {
        return search.selection().includes(MessageState.VISIBLE);
    }

    private long rankOf(FoundMessage message) {
        var isByTime = !readsAllPages() && !search.selection().includes(MessageState.LEASED);
        return isByTime ? message.dueMillis() : -message.ref().getMessage().getPriority();
    }

    private void openBucket() {
        if (!buckets.isEmpty()) {
            pages = new PageCursor(buckets.getFirst(), search.selection().ids(), _ -> true);
        }
    }

    private String bucketName() {
        return buckets.isEmpty() ? "" : buckets.getFirst().getName().toString();
    }

    private boolean isAtEndOfPlace() {
        return switch (place) {
            case MEMORY -> !unpaged.hasNext();
            case PAGES -> pages.isAtEnd();
            case BUCKETS -> {
                while (!buckets.isEmpty() && pages.isAtEnd()) {
                    buckets.removeFirst();
                    openBucket();
                    major = 0;
                    minor = 0;
                }
                yield buckets.isEmpty();
            }
        };
    }

    private void next(@Nullable Throwable failure, long stepNanos) {
        if (failure != null) {
            result.completeExceptionally(FutureFailure.cause(failure));
            return;
        }
        while (!isFull && isAtEndOfPlace()) {
            if (place == places.getLast()) {
                finish("");
                return;
            }
            enter(places.get(places.indexOf(place) + 1), "", Long.MIN_VALUE, 0);
        }
        var hasConsumers = acknowledged != queue.getMessagesAcknowledged();
        acknowledged = queue.getMessagesAcknowledged();
        if (isFull || (stepNanos > 0 && context.nanoTime().getAsLong() - deadlineNanos > 0)) {
            finish(new SearchCursor(place, bucketName(), major, minor, examined, toSkip).text());
        } else if (hasConsumers) {
            BackgroundTasks.after(context.server().getScheduledPool(), Duration.ofNanos(REST * stepNanos), this::step);
        } else {
            step();
        }
    }

    private void finish(String cursor) {
        result.complete(new SearchResult<>(found, matches, cursor, examined, queue.getMessageCount()));
    }

    private void step() {
        var begun = context.nanoTime().getAsLong();
        var pool = context.server().getThreadPool();
        var done = place == Place.MEMORY
                ? CompletableFuture.runAsync(this::examineMemory, pool)
                : CompletableFuture.supplyAsync(pages::next, pages.executor())
                        .thenAcceptAsync(this::examinePaged, pool);
        var continued = done.whenComplete(
                (_, failure) -> next(failure, Math.max(1, context.nanoTime().getAsLong() - begun)));
        BackgroundTasks.whenDone(continued, (_, failure) -> {
            if (failure != null) {
                result.completeExceptionally(FutureFailure.cause(failure));
            }
        });
    }

    private void examineMemory() {
        for (var i = 0; i < PORTION_MESSAGES && !isFull && unpaged.hasNext(); i++) {
            var message = unpaged.next();
            major = rankOf(message);
            minor = message.ref().getMessageID();
            examine(message);
        }
    }

    private void examinePaged(List<PagedReference> refs) {
        for (var ref : refs) {
            major = ref.getPagedMessage().getPageNumber();
            minor = ref.getPagedMessage().getMessageNumber();
            describe(ref).ifPresent(this::examine);
            if (isFull) {
                return;
            }
        }
        major = pages.page();
        minor = pages.number();
    }

    private Optional<FoundMessage> describe(PagedReference ref) {
        if (place == Place.BUCKETS) {
            return context.delays()
                    .ticketFor(queue, ref.getMessage())
                    .map(ticket -> FoundMessage.inBucket(ref, ticket));
        }
        var known = loaded.get(ref.getMessageID());
        if (known == null) {
            return Optional.of(FoundMessage.unread(ref));
        }
        return isOnPage(known)
                ? Optional.of(new FoundMessage(ref, known.state(), known.attempts(), known.dueMillis()))
                : Optional.empty();
    }

    /** Moves the position past the message, unless the response is full. */
    private void examine(FoundMessage message) {
        var _ = message.testUnlessConsumed(_ -> {
            if (selector.test(message)) {
                onMatch(message);
            }
            return true;
        });
        if (!isFull) {
            examined++;
            minor++;
        }
    }

    private void onMatch(FoundMessage message) {
        if (toSkip > 0) {
            toSkip--;
        } else if (search.limit() == 0 || (matches < search.limit() && renderer.add(message, found))) {
            matches++;
        } else {
            isFull = true;
        }
    }
}
