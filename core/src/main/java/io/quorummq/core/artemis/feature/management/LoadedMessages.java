/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import io.quorummq.core.artemis.limit.TransactionLimiter;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.WaitingMessages;
import io.quorummq.core.artemis.queue.delay.BucketQueue;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.thread.FutureExecutor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** The messages that a queue has in memory: those that wait in its list, the hidden ones, and those that consumers hold. */
record LoadedMessages(Queue queue) {
    private static final long SETTLE_MILLIS_MAX = 300;

    /**
     * Runs work on the executor that reads the queue's pages, so that no page is read concurrently. Messages that the
     * queue read earlier are in its list by then.
     */
    <T> CompletableFuture<T> whenSettled(PageCursor pages, Callable<T> work) {
        var settled =
                new CompletableFuture<Boolean>().completeOnTimeout(false, SETTLE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        queue.flushOnIntermediate(() -> settled.complete(true));
        return settled.thenCompose(done -> new FutureExecutor(pages.executor()).call(work));
    }

    /** Passes each visible message to a reader until that returns false. The reader must not look up, create or route. */
    void readVisible(Predicate<MessageReference> reader) {
        try (var declined = new WaitingMessages(queue, reader.negate())) {
            var _ = declined.hasNext();
        }
    }

    List<FoundMessage> hidden() {
        if (queue instanceof GateQueue gate) {
            return gate.table().messages().stream()
                    .map(ref -> FoundMessage.in(gate, ref))
                    .toList();
        }
        return queue.getScheduledMessages().stream()
                .map(ref -> FoundMessage.waiting(ref, ref.getDeliveryCount(), ref.getScheduledDeliveryTime()))
                .toList();
    }

    /** The consumers of a non-destructive queue take nothing from it. */
    List<FoundMessage> delivered(TransactionLimiter transactions) {
        if (queue.isNonDestructive()) {
            return List.of();
        }
        var held = queue.getConsumers().stream()
                .flatMap(consumer -> consumer instanceof ServerConsumer client
                        ? UnacknowledgedMessages.of(client).stream()
                        : Stream.empty())
                .toList();
        return Stream.concat(held.stream(), transactions.acknowledgedOf(queue))
                .filter(ref -> !(queue instanceof GateQueue gate && gate.isCleared(ref)))
                .map(FoundMessage::delivered)
                .toList();
    }

    /** Returns all of them by their storage IDs. The list is read twice, because messages leave it and return to it. */
    Map<Long, FoundMessage> all(TransactionLimiter transactions) {
        var all = new HashMap<Long, FoundMessage>();
        Predicate<MessageReference> adding = ref -> {
            all.put(ref.getMessageID(), FoundMessage.visible(ref));
            return true;
        };
        readVisible(adding);
        delivered(transactions).forEach(found -> all.put(found.ref().getMessageID(), found));
        hidden().forEach(found -> all.put(found.ref().getMessageID(), found));
        readVisible(adding);
        return all;
    }

    /** Returns whether no other message of its group precedes this one. That is unknown for one that the queue has not read. */
    boolean isFirstOfGroup(FoundMessage found, TransactionLimiter transactions) {
        if (found.ref().getQueue() instanceof BucketQueue) {
            return true; // Its group has gone on without it.
        }
        var all = all(transactions);
        var own = all.get(found.ref().getMessageID());
        var group = found.message().getGroupID();
        return own != null
                && queue instanceof GateQueue
                && all.values().stream()
                        .filter(other -> other.state() != MessageState.DELAYED
                                && other.ref().getSequence() < own.ref().getSequence())
                        .noneMatch(other -> other.testUnlessConsumed(
                                earlier -> group.equals(earlier.message().getGroupID())));
    }

    /** Removes messages from memory and returns them, except for those that have changed their state since they were found. */
    List<FoundMessage> take(List<FoundMessage> seen) throws Exception {
        var taken = new HashSet<Long>();
        var visible = new HashSet<Long>();
        for (var found : seen) {
            var id = found.ref().getMessageID();
            if (!(queue instanceof GateQueue gate)) {
                Optional.ofNullable(queue.removeReferenceWithID(id)).ifPresent(_ -> taken.add(id));
            } else if (found.state() == MessageState.VISIBLE) {
                visible.add(id);
            } else if (FoundMessage.in(gate, found.ref()).state() == found.state()) {
                gate.table().takeMessage(id).ifPresent(_ -> taken.add(id));
            }
        }
        if (queue instanceof GateQueue gate && !visible.isEmpty()) {
            gate.takeInFlight(visible).forEach(ref -> taken.add(ref.getMessageID()));
        }
        return seen.stream()
                .filter(found -> taken.contains(found.ref().getMessageID()))
                .toList();
    }
}
