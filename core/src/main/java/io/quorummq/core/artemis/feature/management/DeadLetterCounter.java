/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.queue.FirstMessage;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.QueueManagement.DeadLetterGroup;
import io.quorummq.core.management.QueueManagement.DeadLetterGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts dead letters on demand, one queue at a time, and responds with the latest available counts. */
final class DeadLetterCounter {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterCounter.class);

    /** How long after its start requests wait for a count. Most queues are counted by then, so their result is exact. */
    private static final long WAIT_MILLIS = 300;

    /**
     * The back-off factor. A queue that takes longer to count and keeps changing is not recounted for this multiple of
     * the extra time.
     */
    private static final int REST = 3;

    private final ActiveMQServer server;
    private final GateQueueRegistry gates;
    private final LongSupplier nanoTime;
    private final Map<Long, CachedCount> counted = new ConcurrentHashMap<>();
    private CompletableFuture<Boolean> counting = CompletableFuture.completedFuture(true);
    private CompletableFuture<Boolean> awaited = counting;

    private record CachedCount(DeadLetterSummary count, long restsUntil) {}

    DeadLetterCounter(ActiveMQServer server, GateQueueRegistry gates, LongSupplier nanoTime) {
        this.server = server;
        this.gates = gates;
        this.nanoTime = nanoTime;
    }

    /** Returns the dead-letter groups of the given queues. */
    CompletionStage<DeadLetterGroups> of(Stream<Queue> queues) {
        var addresses = deadLetterAddresses();
        var holders = queues.filter(queue -> queue.getMessageCount() > 0
                        && (addresses.contains(queue.getAddress()) || beginsWithDeadLetter(queue)))
                .toList();
        return count(holders).thenApplyAsync(isDone -> latestGroups(holders), server.getThreadPool());
    }

    private Set<SimpleString> deadLetterAddresses() {
        return Stream.concat(
                        server.getAddressSettingsRepository().values().stream()
                                .flatMap(settings ->
                                        Stream.of(settings.getDeadLetterAddress(), settings.getExpiryAddress())),
                        gates.all().stream().flatMap(queue -> queue.rules().deadLetterTarget().stream()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static boolean beginsWithDeadLetter(Queue queue) {
        return FirstMessage.of(queue).filter(FirstMessage::isDeadLetter).isPresent();
    }

    private synchronized CompletableFuture<Boolean> count(List<Queue> holders) {
        if (counting.isDone()) {
            var due = holders.stream()
                    .filter(queue -> needsRecount(queue) && !isBackingOff(queue))
                    .toList();
            for (var queue : due) {
                counting = counting.thenCompose(before -> count(queue));
            }
            awaited = counting.copy().completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return awaited;
    }

    private CompletableFuture<Boolean> count(Queue queue) {
        var begun = nanoTime.getAsLong();
        return CompletableFuture.completedFuture(queue)
                .thenCompose(DeadLetterSummary::of)
                .handle((count, failure) -> {
                    if (count == null) {
                        LOG.warn(
                                "Queue {}: failed to count dead letters: {}", queue.getName(), String.valueOf(failure));
                        return false;
                    }
                    var now = nanoTime.getAsLong();
                    counted.put(
                            queue.getID(),
                            new CachedCount(
                                    count, now + REST * (now - begun - TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS))));
                    return true;
                });
    }

    private boolean needsRecount(Queue queue) {
        return last(queue).map(DeadLetterSummary::isOutdated).orElse(true);
    }

    private boolean isBackingOff(Queue queue) {
        var last = counted.get(queue.getID());
        return last != null && last.restsUntil() - nanoTime.getAsLong() > 0;
    }

    private Optional<DeadLetterSummary> last(Queue queue) {
        return Optional.ofNullable(counted.get(queue.getID())).map(CachedCount::count);
    }

    private DeadLetterGroups latestGroups(List<Queue> holders) {
        // Check this first, because a count may finish in the meantime.
        var isBehind = holders.stream().anyMatch(this::needsRecount);
        var groups = holders.stream()
                .flatMap(queue -> last(queue).stream())
                .flatMap(DeadLetterSummary::groups)
                .sorted(Comparator.comparingLong(DeadLetterGroup::count)
                        .reversed()
                        .thenComparing(group -> group.cause().sourceQueue()))
                .toList();
        return new DeadLetterGroups(groups, isBehind);
    }

    /** Returns a predicate that is false for the queue's pages that are known to contain no selected messages. */
    LongPredicate pagesOf(Queue queue, MessageSelection selection) {
        return last(queue).map(count -> count.pagesOf(selection)).orElse(page -> true);
    }

    void forget(Queue deleted) {
        counted.remove(deleted.getID());
    }
}
