/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.QueueManagement.DeadLetterGroup;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeliveryFailure;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * The visible dead letters of one queue, grouped by cause, and the pages that contain them. Memory use grows with the
 * number of causes and pages, not with the number of messages.
 */
final class DeadLetterSummary {
    private static final int GROUPS_MAX = 20_000;
    private static final DeadLetter OTHERS = new DeadLetter("", "other causes");

    private final Queue queue;
    private final LoadedMessages memory;
    private final PageCursor pages;
    private final List<Long> version;
    private final Map<DeadLetter, Group> groups = new HashMap<>();

    /** The page that {@link Group#pages} begin with, and the last one, which may have grown since. */
    private long firstPage = Long.MAX_VALUE;

    private long lastPage = -1;

    /**
     * The dead letters that have one cause.
     *
     * @param pages the pages that contain them, indexed backward from the last page
     * @param failures how many of them have each kind of last failure
     */
    private record Group(LongSummaryStatistics times, BitSet pages, Map<DeliveryFailure.Kind, Long> failures) {
        void count(MessageReference ref, DeadLetter letter) {
            letter.lastFailure().ifPresent(failure -> failures.merge(failure.kind(), 1L, Long::sum));
            times.accept(DeadLetterHistory.deadLetteredMillis(ref.getMessage()));
        }
    }

    private DeadLetterSummary(Queue queue) {
        this.queue = queue;
        this.version = versionOf(queue);
        this.memory = new LoadedMessages(queue);
        this.pages = new PageCursor(queue, Set.of(), _ -> true);
    }

    /** Counts the dead letters by reading the whole queue, one page at a time. */
    static CompletableFuture<DeadLetterSummary> of(Queue queue) {
        var count = new DeadLetterSummary(queue);
        return count.memory.whenSettled(count.pages, count::countMemory).thenCompose(count::countRemainingPages);
    }

    private static List<Long> versionOf(Queue queue) {
        return List.of(
                queue.getMessagesAdded(),
                queue instanceof GateQueue gate ? gate.activeCount() : queue.getMessageCount());
    }

    private CompletableFuture<DeadLetterSummary> countRemainingPages(boolean hasPage) {
        return hasPage
                ? memory.whenSettled(pages, this::countPage).thenCompose(this::countRemainingPages)
                : CompletableFuture.completedFuture(this);
    }

    private boolean countMemory() {
        memory.readVisible(ref -> {
            MessageMapper.deadLetter(ref.getMessage())
                    .ifPresent(letter -> groupOf(letter).count(ref, letter));
            return true;
        });
        return !pages.isAtEnd();
    }

    private boolean countPage() {
        for (var ref : pages.next()) {
            lastPage = ref.getPagedMessage().getPageNumber();
            firstPage = Math.min(firstPage, lastPage);
            MessageMapper.deadLetter(ref.getMessage()).ifPresent(letter -> {
                var group = groupOf(letter);
                group.pages().set(Math.toIntExact(lastPage - firstPage));
                if (pages.isUnread(ref) && ((GateQueue) queue).gate().isVisible(ref)) {
                    group.count(ref, letter);
                }
            });
        }
        return !pages.isAtEnd();
    }

    private Group groupOf(DeadLetter letter) {
        var cause = new DeadLetter(letter.sourceQueue(), letter.reason());
        var key = groups.size() < GROUPS_MAX || groups.containsKey(cause) ? cause : OTHERS;
        return groups.computeIfAbsent(
                key,
                _ -> new Group(new LongSummaryStatistics(), new BitSet(), new EnumMap<>(DeliveryFailure.Kind.class)));
    }

    boolean isOutdated() {
        return !version.equals(versionOf(queue));
    }

    Stream<DeadLetterGroup> groups() {
        return groups.entrySet().stream()
                .filter(group -> group.getValue().times().getCount() > 0)
                .map(group -> {
                    var times = group.getValue().times();
                    return new DeadLetterGroup(
                            queue.getName().toString(),
                            group.getKey(),
                            times.getCount(),
                            times.getMin(),
                            times.getMax(),
                            Collections.unmodifiableMap(group.getValue().failures()));
                });
    }

    /**
     * Returns a predicate that is false for pages that contained no selected messages and were no longer being written.
     */
    LongPredicate pagesOf(MessageSelection selection) {
        var ofCause = new BitSet();
        groups.forEach((cause, group) -> {
            if (selection.includes(cause) || cause.equals(OTHERS)) {
                ofCause.or(group.pages());
            }
        });
        return page -> !selection.isForDeadLetters()
                || page < firstPage
                || page >= lastPage
                || ofCause.get(Math.toIntExact(page - firstPage));
    }
}
