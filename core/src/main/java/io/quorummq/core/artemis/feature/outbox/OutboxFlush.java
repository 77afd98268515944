/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.queue.OutboxFlushResult;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * Follows the messages that an outbox had at one moment until they have left it, and chooses those that are discarded
 * instead of forwarded. It is used on the executor of the outbox's queue.
 */
final class OutboxFlush {
    private final long nextId;
    private final Predicate<Message> isUnwanted;
    private final long discardsMax;
    private final CompletableFuture<Boolean> completion = new CompletableFuture<>();
    private final AtomicLong discarded = new AtomicLong();
    private Set<Long> lastChosen = Set.of();

    /**
     * Creates the flush.
     *
     * @param nextId a storage id that is higher than those of all messages so far
     * @param discardsMax the number of discarded messages after which the flush is complete
     */
    OutboxFlush(long nextId, Predicate<Message> isUnwanted, long discardsMax) {
        this.nextId = nextId;
        this.isUnwanted = isUnwanted;
        this.discardsMax = discardsMax;
    }

    /** Ends the flush after the given time at the latest, and returns its outcome. */
    CompletableFuture<OutboxFlushResult> resultWithin(Duration limit) {
        return completion
                .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(isComplete -> new OutboxFlushResult(discarded.get(), isComplete));
    }

    boolean hasEnded() {
        return completion.isDone();
    }

    /** Returns the ids of the held messages that the caller must discard now. */
    List<Long> choose(List<MessageReference> held) {
        var chosen = held.stream()
                .filter(ref -> !hasEnded() && ref.getMessageID() < nextId && isUnwanted.test(ref.getMessage()))
                .limit(discardsMax - discarded.get())
                .map(MessageReference::getMessageID)
                .toList();
        discarded.addAndGet(chosen.size());
        lastChosen = Set.copyOf(chosen);
        return chosen;
    }

    /** Completes the flush if its messages are gone. A message is held until its removal is durable. */
    void check(List<MessageReference> held, BooleanSupplier isOutboxEmpty) {
        var ids = held.stream().map(MessageReference::getMessageID).toList();
        var hasDiscardedEnough = discarded.get() == discardsMax && ids.stream().noneMatch(lastChosen::contains);
        if (hasDiscardedEnough
                || (ids.isEmpty() ? isOutboxEmpty.getAsBoolean() : ids.stream().allMatch(id -> id > nextId))) {
            completion.complete(true);
        }
    }
}
