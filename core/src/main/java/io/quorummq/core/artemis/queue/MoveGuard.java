/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.OpenWireDuplicateBypass;
import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.QueuePostOffice;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.queue.MessageEnd;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ScheduledDeliveryHandler;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.LastValueQueue;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a message in its queue if Artemis moves it to a target that does not store it. Artemis acknowledges a message
 * that it has expired, moved, retried or dead-lettered whatever has become of the copy.
 */
final class MoveGuard {
    private static final Logger LOG = LoggerFactory.getLogger(MoveGuard.class);

    /** A request ends after this many failures, because a paged message that stays is read into memory. */
    private static final int KEPT_MAX = 100;
    /** An expired message that stays counts as in delivery for this time, or it would expire again without pause. */
    private static final int EXPIRY_RETRY_SECONDS = 10;

    private static final ThreadLocal<Request> REQUEST = new ThreadLocal<>();

    private final QueueImpl queue;
    private final ActiveMQServer server;
    private final InstantSource clock;

    /** An operation of Artemis that moves the matching messages and returns their number. */
    interface Move {
        int run(Filter filter) throws Exception;
    }

    private record Kept(MessageReference ref, boolean isUnread, String failure) {}

    private static final class Request {
        private final SimpleString source;
        private final List<Kept> kept = new ArrayList<>();
        /** The messages in memory that have been moved or kept. */
        private final Set<Long> handledIds = new HashSet<>();

        private @Nullable Transaction tx;

        /** The message that Artemis counts as in delivery while it routes the copy. */
        private @Nullable MessageReference moving;

        Request(SimpleString source) {
            this.source = source;
        }
    }

    MoveGuard(QueueImpl queue, ActiveMQServer server, InstantSource clock) {
        this.queue = queue;
        this.server = server;
        this.clock = clock;
    }

    /** Runs a request of Artemis' management API, and returns how many messages have left. It fails if all had to stay. */
    int run(Origin origin, @Nullable Filter filter, Move move) throws Exception {
        var request = new Request(queue.getName());
        var readable = MessageProbe.readable(filter);
        REQUEST.set(request);
        MessageRouter.expect(origin);
        int matched;
        try {
            matched = move.run(
                    new PredicateMessageFilter(message -> request.kept.size() < KEPT_MAX && readable.match(message)));
            request.moving = null;
        } finally {
            MessageRouter.expect(Origin.OTHER);
            REQUEST.remove();
            request.kept.forEach(this::putBack);
            if (request.moving != null) {
                queue.decDelivering(request.moving);
            }
            // After a failure, Artemis abandons its transaction with the messages that it has taken.
            if (request.tx != null && request.tx.getState() != Transaction.State.COMMITTED) {
                request.tx.rollback();
            }
        }
        if (!request.kept.isEmpty()) {
            var text = "messages stay in queue " + queue.getName() + ", because "
                    + request.kept.get(0).failure();
            if (matched == request.kept.size()) {
                throw new ActiveMQIllegalStateException("the " + text);
            }
            LOG.warn("Some {}", text);
        }
        return matched - request.kept.size();
    }

    /** Works like {@link #run} for a move, in which Artemis may be asked to delete the duplicates without routing them. */
    int move(boolean dropsDuplicates, @Nullable Filter filter, Move move) throws Exception {
        var withoutCopy = dropsDuplicates ? MessageEnd.DUPLICATE : MessageEnd.UNEXPLAINED;
        return RemovalReasons.during(withoutCopy, () -> run(Origin.MOVE, filter, move));
    }

    /** Works like {@link #run} for a request about one message. */
    boolean runForOne(Origin origin, Callable<Boolean> move) throws Exception {
        return run(origin, null, all -> move.call() ? 1 : 0) > 0;
    }

    /** Keeps a request that iterates over the queue from dropping the messages in Artemis' scheduler. */
    LinkedListIterator<MessageReference> keepingScheduled(
            LinkedListIterator<MessageReference> messages, ScheduledDeliveryHandler scheduler) {
        var request = REQUEST.get();
        return request != null && request.source.equals(queue.getName())
                ? new ReschedulingIterator(messages, scheduler, request.handledIds)
                : messages;
    }

    /** Notes the message that a request begins to move. If its routing throws, Artemis would count it twice. */
    void beforeDelivery(MessageReference ref) {
        var request = REQUEST.get();
        if (request != null && request.source.equals(queue.getName())) {
            request.moving = ref;
        }
    }

    /**
     * Returns whether the queue must leave out an acknowledgement. It either ends a failed move, so that the message stays,
     * or has been made in the transaction of an expired message's copy.
     */
    boolean takesOver(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        if (tx == null) {
            return false;
        }
        if (reason != AckReason.EXPIRED) {
            var outcome = QueuePostOffice.takeOutcomeOfMove(tx);
            var request = REQUEST.get();
            // A duplicate has no outcome, but the transaction takes it like any other message.
            return request != null && (outcome != null || ref == request.moving) && keeps(request, tx, ref, outcome);
        }
        var expiry = QueuePostOffice.takeExpiry(tx);
        if (expiry == null) {
            return false;
        }
        if (expiry.failure() == null) {
            queue.acknowledge(expiry.tx(), ref, reason, consumer, delivering);
        } else {
            retryExpiry(ref, delivering, expiry.failure());
        }
        return true;
    }

    private void retryExpiry(MessageReference ref, boolean delivering, String failure) {
        if (!delivering) {
            queue.incDelivering(ref);
        }
        DeadLetters.of(server).warnOfKept(queue, ref.getMessageID(), failure);
        var unused = server.getScheduledPool()
                .schedule(
                        () -> queue.getExecutor().execute(() -> putBack(new Kept(ref, false, failure))),
                        EXPIRY_RETRY_SECONDS,
                        TimeUnit.SECONDS);
    }

    private boolean keeps(Request request, Transaction tx, MessageReference ref, @Nullable RoutingOutcome outcome) {
        request.tx = tx;
        request.moving = null;
        if (Thread.holdsLock(queue)) {
            request.handledIds.add(ref.getMessageID());
        }
        // Artemis holds the queue's monitor for the messages in memory, but not for those on unread pages.
        return outcome instanceof NotStored failure
                && request.kept.add(new Kept(ref, !Thread.holdsLock(queue), failure.describe()));
    }

    private void putBack(Kept kept) {
        var ref = kept.ref();
        if (kept.isUnread()) {
            queue.addTail(ref, false);
        } else {
            // A last-value queue takes a message that arrives as if from its scheduler for the newest of its key.
            var isReplaced = queue instanceof LastValueQueue values
                    && ref.getLastValueProperty() != null
                    && values.getLastValueKeys().contains(ref.getLastValueProperty());
            queue.addSorted(List.of(ref), !isReplaced && ref.getScheduledDeliveryTime() <= clock.millis());
        }
        queue.decDelivering(ref);
    }

    /**
     * Dead-letters a message that an administrator has selected, or that a consumer rejects. If no dead-letter queue takes
     * it, it stays available, whereas Artemis would discard it.
     *
     * @return whether the message was moved
     */
    boolean deadLetter(@Nullable Transaction tx, MessageReference ref) throws Exception {
        var request = REQUEST.get();
        if (tx == null || request == null) {
            return reject(ref);
        }
        var deadLetters = DeadLetters.of(server);
        var target = deadLetters.targets().configured(queue);
        if (target.isEmpty()) {
            throw new ActiveMQIllegalStateException("queue " + queue.getName()
                    + " has no dead-letter queue: broker.xml sets no dead-letter-address for it, or that address"
                    + " has no queue");
        }
        return !keeps(request, tx, ref, deadLetters.moveForAdministrator(queue, ref, target.get(), tx));
    }

    private boolean reject(MessageReference ref) throws Exception {
        if (OpenWireDuplicateBypass.takeRejection(ref)) {
            ref.decrementDeliveryCount(); // The application has not seen this delivery.
            if (queue.checkRedelivery(ref, clock.millis(), true).getA()) {
                queue.addSorted(List.of(ref), false);
            }
            return false;
        }
        var deadLetters = DeadLetters.of(server);
        var targets = deadLetters.targets();
        for (var target : Stream.of(targets.of(queue), targets.configured(queue))
                .distinct()
                .toList()) {
            if (deadLetters.moveDelivered(queue, ref, target, "rejected by a consumer")) {
                return true;
            }
        }
        queue.cancel(ref, clock.millis());
        queue.deliverAsync();
        return false;
    }
}
