/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.deadletter.PendingMove;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the messages of a management operation from memory and from unread pages, and moves them in batches while it holds
 * no lock. The queue delivers nothing and reads no pages meanwhile, so a message that has to stay is not overtaken.
 */
final class BulkMover {
    private static final Logger LOG = LoggerFactory.getLogger(BulkMover.class);
    private static final int BATCH_MAX = 1000;

    /** An operation ends after this many failures, because a paged message that stays is read into memory. */
    private static final int KEPT_MAX = 100;

    private final EngineQueue queue;
    private final StorageManager storage;
    private final AtomicInteger running = new AtomicInteger();

    /** Routes the copy of one message. */
    interface Step {
        PendingMove route(MessageReference ref, Transaction tx) throws Exception;
    }

    BulkMover(EngineQueue queue, StorageManager storage) {
        this.queue = queue;
        this.storage = storage;
    }

    boolean isRunning() {
        return running.get() > 0;
    }

    /** Returns how many messages have left, and fails if all had to stay. An exception ends it after the last whole batch. */
    int run(Selection selection, Step step) throws Exception {
        var operation = new Operation(selection, step);
        execute(operation);
        if (operation.failure != null) {
            var text = "messages stay in queue " + queue.getName() + ", because " + operation.failure.describe();
            if (operation.moved == 0) {
                throw new ActiveMQIllegalStateException("the " + text);
            }
            LOG.warn("Some {}", text);
        }
        return operation.moved;
    }

    /** Shows the messages that {@link #run} would take to the visitor, which runs under a lock of the queue. */
    void inspect(Selection selection, Consumer<MessageReference> visitor) throws Exception {
        var operation = new Operation(selection, (ref, tx) -> {
            throw new IllegalStateException("an inspection moves no message");
        });
        operation.visitor = visitor;
        execute(operation);
    }

    private void execute(Operation operation) throws Exception {
        running.incrementAndGet();
        try {
            operation.moveFromMemory();
            operation.moveFromPages();
        } finally {
            try {
                putBack(
                        Stream.concat(operation.kept.stream(), operation.taken.stream())
                                .toList(),
                        operation.firstUnread);
            } finally {
                running.decrementAndGet();
                queue.forceDelivery();
            }
        }
    }

    /** Returns messages that count as in delivery to their places. Those of unread pages have none yet. */
    void putBack(List<MessageReference> refs) {
        putBack(refs, Long.MAX_VALUE);
    }

    private void putBack(List<MessageReference> refs, long firstUnread) {
        Predicate<MessageReference> isUnread =
                ref -> ref.isPaged() && (ref.getSequence() == 0 || ref.getSequence() >= firstUnread);
        // The newest comes first, because a last-value queue keeps the first that returns for each key.
        var newestFirst =
                Comparator.comparingLong(MessageReference::getSequence).reversed();
        queue.addSorted(
                refs.stream().filter(isUnread.negate()).sorted(newestFirst).toList(), true);
        refs.stream().filter(isUnread).forEach(this::addUnread);
        refs.forEach(queue::decDelivering);
    }

    private void addUnread(MessageReference ref) {
        synchronized (queue) {
            if (!queue.deleteIfCleared(ref, false)) {
                ref.setSequence(0);
                queue.addTail(ref, false);
            }
        }
    }

    /** Finds a message in the same places, and leaves it there. */
    Optional<MessageReference> find(long id) throws Exception {
        queue.pollArrivals();
        try (LinkedListIterator<MessageReference> all = queue.browserIterator()) {
            while (all.hasNext()) {
                var ref = all.next();
                if (ref.getMessageID() == id) {
                    return Optional.of(ref);
                }
            }
        }
        return queue.scheduler().getScheduledReferences().stream()
                .filter(ref -> ref.getMessageID() == id)
                .findAny();
    }

    /** Fails if the rejection of a copy has failed the transaction, although its routing has returned. */
    static void requireActive(Transaction tx) throws ActiveMQException {
        if (tx.getState() != Transaction.State.ACTIVE) {
            throw new ActiveMQIllegalStateException("a copy of a message was rejected");
        }
    }

    private final class Operation {
        private final Selection selection;
        private final Step step;
        private final Deque<MessageReference> taken = new ArrayDeque<>();
        private final List<MessageReference> kept = new ArrayList<>();
        private int selected;
        private int moved;
        private long firstUnread = Long.MAX_VALUE;
        private @Nullable NotStored failure;
        private @Nullable Consumer<MessageReference> visitor;

        Operation(Selection selection, Step step) {
            this.selection = selection;
            this.step = step;
        }

        void moveFromMemory() throws Exception {
            queue.pollArrivals();
            synchronized (queue) {
                try (var all = queue.iterator()) {
                    while (wantsMore() && all.hasNext()) {
                        var ref = all.next();
                        if (takeIfWanted(ref)) {
                            all.remove();
                            queue.refRemoved(ref);
                        }
                    }
                }
                queue.scheduler().cancel(ref -> wantsMore() && takeIfWanted(ref));
            }
            moveTaken();
        }

        void moveFromPages() throws Exception {
            if (!wantsMore() || queue.getPageSubscription() == null) {
                return;
            }
            try (var pages = queue.getPageSubscription().iterator()) {
                int before;
                do {
                    before = selected;
                    DepageLock.runWithLock((QueueImpl) queue, () -> takeBatch(pages));
                    moveTaken();
                } while (selected > before);
            }
        }

        /** Takes few until a message has left, because those that stay remain in memory. */
        private void takeBatch(PageIterator pages) {
            while (wantsMore() && taken.size() < (moved == 0 ? KEPT_MAX : BATCH_MAX) && pages.hasNext()) {
                var ref = pages.next();
                if (takeIfWanted(ref)) {
                    pages.remove();
                    queue.reloadSequence(ref); // A purge recognizes the messages outside the list by this number.
                    firstUnread = Math.min(firstUnread, ref.getSequence());
                }
            }
        }

        private boolean wantsMore() {
            return selected < selection.most() && kept.size() < KEPT_MAX && !queue.isClosed();
        }

        private boolean takeIfWanted(MessageReference ref) {
            if (!selection.wanted().test(ref)) {
                return false;
            }
            selected++;
            if (visitor != null) {
                visitor.accept(ref);
                return false;
            }
            queue.incDelivering(ref);
            taken.add(ref);
            return true;
        }

        private void moveTaken() throws Exception {
            while (!taken.isEmpty() && kept.size() < KEPT_MAX) {
                moveBatch();
            }
        }

        /** Routes all copies before it acknowledges a message, because a rollback would count as its redelivery. */
        private void moveBatch() throws Exception {
            var tx = new TransactionImpl(storage);
            try {
                var moves = new ArrayList<PendingMove>();
                var failures = kept.size();
                for (var refs = taken.iterator(); refs.hasNext() && moves.size() < BATCH_MAX && failures < KEPT_MAX; ) {
                    var move = step.route(refs.next(), tx);
                    moves.add(move);
                    failures += move.outcome() instanceof NotStored ? 1 : 0;
                }
                requireActive(tx);
                for (var move : moves) {
                    finish(taken.remove(), move);
                }
            } catch (Exception e) {
                tx.rollback();
                throw e;
            }
            tx.commit();
        }

        private void finish(MessageReference ref, PendingMove move) throws Exception {
            if (move.outcome() instanceof NotStored notStored) {
                failure = failure == null ? notStored : failure;
                kept.add(ref);
            } else {
                RemovalReasons.state(ref, move.end());
                move.removal().run();
                moved++;
            }
        }
    }
}
