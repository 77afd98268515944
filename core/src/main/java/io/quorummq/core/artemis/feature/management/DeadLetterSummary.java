/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.QueueManagement.DeadLetterGroup;
import io.quorummq.core.message.DeadLetter;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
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
    private final BacklogCursor backlog;
    private final List<Long> version;
    private final Map<DeadLetter, Group> groups = new HashMap<>();
    private final Map<Long, LongSummaryStatistics> idsOfPages = new HashMap<>();

    /**
     * The dead letters that have one cause.
     *
     * @param pages the pages that contain them, indexed backward from the last page
     */
    private record Group(LongSummaryStatistics times, BitSet pages) {}

    private DeadLetterSummary(Queue queue) {
        this.queue = queue;
        this.version = versionOf(queue);
        this.backlog = new BacklogCursor(queue);
    }

    /** Counts the dead letters by reading the whole queue, one page at a time. */
    static CompletableFuture<DeadLetterSummary> of(Queue queue) {
        var count = new DeadLetterSummary(queue);
        return count.backlog.step(count::countMemory).thenCompose(count::countRemainingPages);
    }

    private static List<Long> versionOf(Queue queue) {
        return List.of(
                queue.getMessagesAdded(),
                queue instanceof GateQueue gate ? gate.activeCount() : queue.getMessageCount());
    }

    private CompletableFuture<DeadLetterSummary> countRemainingPages(boolean hasPage) {
        return hasPage
                ? backlog.step(this::countPage).thenCompose(this::countRemainingPages)
                : CompletableFuture.completedFuture(this);
    }

    private boolean countMemory() {
        backlog.readMemory(this::add);
        return backlog.nextPage(page -> true);
    }

    private boolean countPage() throws Exception {
        var ids = new LongSummaryStatistics();
        for (var ref : backlog.readPage()) {
            ids.accept(MessageSelector.idOf(ref));
            add(ref).ifPresent(group -> group.pages().set(fromLast(backlog.page())));
        }
        idsOfPages.put(backlog.page(), ids);
        return backlog.nextPage(page -> true);
    }

    private Optional<Group> add(MessageReference ref) {
        return MessageMapper.deadLetter(ref.getMessage()).map(letter -> {
            var cause = new DeadLetter(letter.sourceQueue(), letter.reason());
            var key = groups.size() < GROUPS_MAX || groups.containsKey(cause) ? cause : OTHERS;
            var group = groups.computeIfAbsent(key, first -> new Group(new LongSummaryStatistics(), new BitSet()));
            group.times().accept(DeadLetterHistory.deadLetteredMillis(ref.getMessage()));
            return group;
        });
    }

    private int fromLast(long page) {
        return Math.toIntExact(backlog.lastPage() - page);
    }

    boolean isOutdated() {
        return !version.equals(versionOf(queue));
    }

    Stream<DeadLetterGroup> groups() {
        return groups.entrySet().stream().map(group -> {
            var times = group.getValue().times();
            return new DeadLetterGroup(
                    queue.getName().toString(), group.getKey(), times.getCount(), times.getMin(), times.getMax());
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
        return page -> {
            var ids = idsOfPages.get(page);
            if (ids == null || page >= backlog.lastPage()) {
                return true;
            }
            return (!selection.isForDeadLetters() || ofCause.get(fromLast(page)))
                    && (selection.ids().isEmpty()
                            || selection.ids().stream().anyMatch(id -> id >= ids.getMin() && id <= ids.getMax()));
        };
    }
}
