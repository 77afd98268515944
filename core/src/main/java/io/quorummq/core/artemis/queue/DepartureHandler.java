/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.message.DuplicateRejections;
import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterTargets.Target;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters.Cause;
import io.quorummq.core.artemis.queue.deadletter.PendingMove;
import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.queue.trace.TraceableQueue;
import io.quorummq.core.message.DeliveryFailure;
import io.quorummq.core.message.DeliveryFailure.Kind;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.visibility.Lease;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQDuplicateIdException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.RefCountMessage;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how a message leaves a queue of any kind: whether it is redelivered and after which delay, and when it is
 * dead-lettered, expired or moved. A message leaves only in the transaction that stores its copy, and otherwise stays.
 *
 * <p>A message is taken under the queue's monitor and routed without it, because routing may lock the post office. In
 * between, it counts as in delivery. If Artemis calls with the monitor held, the rest runs on the queue's executor.
 */
final class DepartureHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DepartureHandler.class);

    /** An expired message that stays counts as in delivery for this time, or it would expire again without pause. */
    private static final Duration EXPIRY_RETRY_DELAY = Duration.ofSeconds(10);

    private final EngineQueue queue;
    private final QueueRules rules;
    private final ActiveMQServer server;
    private final EngineContext context;
    private final DeadLetters deadLetters;
    private final MovedCopies copies;
    private final BulkMover mover;

    /** The work that waits for the monitor to be released. The monitor guards both fields. */
    private final Deque<Task> deferred = new ArrayDeque<>(0);

    private boolean isRunningDeferred;

    DepartureHandler(EngineQueue queue, QueueRules rules, ActiveMQServer server, EngineContext context) {
        this.queue = queue;
        this.rules = rules;
        this.server = server;
        this.context = context;
        this.deadLetters = DeadLetters.of(server);
        this.copies = new MovedCopies(queue, server, context.clock());
        this.mover = new BulkMover(queue, server.getStorageManager());
    }

    // --- Outcomes of a delivery ---

    /** Returns a message that its consumer has released to its place in the queue, unless it leaves. */
    void cancel(MessageReference ref, boolean ignoreDelay) throws Exception {
        if (!staysAfterRelease(ref, ignoreDelay)) {
            return;
        }
        synchronized (queue) {
            queue.decDelivering(ref);
            if (!queue.isNonDestructive()) { // Otherwise the message is still in the list.
                queue.addSorted(ref, false);
                queue.resetAllIterators();
            }
        }
        queue.deliverAsync();
    }

    /** Works like {@link #cancel} for a rollback, which returns the message itself if the first element is true. */
    Pair<Boolean, Boolean> checkRedelivery(MessageReference ref, boolean ignoreDelay) throws Exception {
        var stays = staysAfterRelease(ref, ignoreDelay);
        if (stays) {
            queue.decDelivering(ref);
        }
        return new Pair<>(stays, !stays);
    }

    private boolean staysAfterRelease(MessageReference ref, boolean ignoreDelay) throws Exception {
        if (Thread.holdsLock(queue)) {
            defer(() -> cancel(ref, ignoreDelay));
            return false;
        }
        var report = FailureReport.take(ref);
        var mayHaveFailed = DeliveryAttemptTracker.takeUnreported(ref) && !ignoreDelay;
        var retries = queue.retries();
        retries.onSettled();
        queue.seen().released(ref);
        if (queue.isInternalQueue()) {
            return true;
        }
        if (queue.deleteIfCleared(ref, true)) {
            return false;
        }
        var failure = retries.failureOf(ref, report);
        if (queue instanceof TraceableQueue traced) {
            traced.trace()
                    .returned(
                            ref,
                            "by its consumer"
                                    + failure.map(known -> ": " + known.describe())
                                            .orElse(""));
        }
        var failures = ref.getDeliveryCount();
        if (failure.isEmpty()) {
            return !mayHaveFailed
                    || queue.isNonDestructive()
                    || queue.scheduleRedelivery(ref, retries.backOffMillis(failures));
        }
        var target =
                retries.policy().isExhaustedBy(failures) ? deadLetters.targets().of(queue) : Optional.<Target>empty();
        if (deadLetters.moveDelivered(queue, ref, target, Cause.exhausted(ref, failure))) {
            return false;
        }
        var pause = retries.beginRetry(failures);
        var isImmediate = queue.isNonDestructive() || (report != null && report.isResent());
        return queue.scheduleRedelivery(ref, isImmediate ? 0 : pause);
    }

    /** Dead-letters a message that its consumer rejects, and returns whether it has left. Artemis might discard it. */
    boolean reject(MessageReference ref) throws Exception {
        if (Thread.holdsLock(queue)) {
            defer(() -> reject(ref));
            return false;
        }
        if (queue.deleteIfCleared(ref, true)) {
            return true;
        }
        if (DuplicateRejections.takeRejection(ref)) {
            ref.decrementDeliveryCount(); // The application has not seen this delivery.
            cancel(ref, true);
            return false;
        }
        var report = FailureReport.of(ref);
        if (report != null && report.kind() != Kind.REJECTED) {
            cancel(ref, false); // An OpenWire client has no other way to return a message.
            return false;
        }
        var cause = HeldAcknowledgement.takeUnread(ref)
                ? new Cause(HeldAcknowledgement.UNREAD)
                : new Cause("rejected by a consumer", Optional.of(QueueRetries.describe(ref, report, Kind.REJECTED)));
        var targets = deadLetters.targets();
        for (var target : Stream.of(targets.of(queue), targets.configured(queue))
                .distinct()
                .toList()) {
            if (deadLetters.moveDelivered(queue, ref, target, cause)) {
                return true;
            }
        }
        cancel(ref, false);
        return false;
    }

    /** Dead-letters a leased message at the request of its receiver, or fails and leaves it to the caller. */
    void rejectLeased(MessageReference ref, String reason, String consumer) throws Exception {
        var cause = new Cause(reason, Optional.of(new DeliveryFailure(Kind.REJECTED, consumer, "")));
        var target = deadLetters
                .targets()
                .of(queue)
                .orElseThrow(() -> CmqError.NO_DEAD_LETTER_QUEUE.because(
                        "queueName", queue.getName(), "a queue with a dead-letter policy or a dead-letter-address"));
        try {
            if (queue.deleteIfCleared(ref, false) || deadLetters.move(queue, ref, target, cause, false)) {
                return;
            }
        } catch (ActiveMQException e) {
            // A full outbox has the same type as a full address, but another class.
            if (e.getType() != ActiveMQExceptionType.ADDRESS_FULL) {
                throw e;
            }
        }
        throw CmqError.DEAD_LETTER_REJECTED.because("deadLetterQueue", target.address());
    }

    /**
     * Dead-letters or deletes a message that no consumer holds, such as one whose lease has ended, if it is too old or
     * has used up its attempts. The caller has taken the message, and must not hold the monitor.
     *
     * @return false if the caller must return the message to the queue
     */
    boolean evict(MessageReference ref) throws Exception {
        var isTooOld = rules.isTooOld(ref, context.now());
        var target = isTooOld
                ? rules.deadLetterByAge().map(Target::queue)
                : isExhaustedAfterLease(ref) ? deadLetters.targets().of(queue) : Optional.<Target>empty();
        if (target.isPresent()) {
            var cause = isTooOld ? new Cause("too old") : Cause.exhausted(ref, failureOfLease(ref));
            return deadLetters.move(queue, ref, target.get(), cause, false);
        }
        if (isTooOld) {
            RemovalReasons.state(ref, MessageEnd.RETENTION);
            queue.acknowledge(null, ref, AckReason.EXPIRED, null, false);
        }
        return isTooOld;
    }

    /** Returns whether the message's latest lease is its last attempt. The CMQ API ignores the address settings. */
    boolean isExhaustedAfterLease(MessageReference ref) {
        return ref.getDeliveryCount() > 0 // A first delivery needs no lookup.
                && (rules.maxReceiveCount() > 0
                        || leaseOf(ref).filter(Lease::limitsAttempts).isPresent())
                && queue.retries().policy().isExhaustedBy(ref.getDeliveryCount());
    }

    private Optional<DeliveryFailure> failureOfLease(MessageReference ref) {
        var report = FailureReport.take(ref);
        return report != null || leaseOfReceiver(ref).isPresent()
                ? Optional.of(QueueRetries.describe(ref, report, Kind.LEASE_EXPIRED))
                : Optional.empty();
    }

    private Optional<Lease> leaseOf(MessageReference ref) {
        return queue instanceof GateQueue gate ? gate.table().lease(ref.getMessageID()) : Optional.empty();
    }

    /** Returns the lease if an HTTP consumer had the latest delivery and has not released it. A push has its own retries. */
    Optional<Lease> leaseOfReceiver(MessageReference ref) {
        return leaseOf(ref)
                .filter(lease -> lease.handle() > 0
                        && lease.receiveCount() == ref.getDeliveryCount()
                        && InternalQueues.of(queue.getName()).isEmpty());
    }

    /** Returns whether a loaded message may have to leave or to wait, because its lease has ended unnoticed. */
    boolean awaitsOutcomeOfLease(MessageReference ref) {
        return isExhaustedAfterLease(ref)
                || leaseOfReceiver(ref)
                        .filter(lease -> lease.visibleAt()
                                        + queue.retries().policy().backOff().maxMillis()
                                > context.now())
                        .isPresent();
    }

    // --- Expiry ---

    /** Expires a message that is outside the list. */
    void expire(MessageReference ref, @Nullable ServerConsumer consumer, boolean delivering) throws Exception {
        if (Thread.holdsLock(queue)) {
            defer(() -> expire(ref, consumer, delivering));
            return;
        }
        if (queue.deleteIfCleared(ref, delivering)) {
            return;
        }
        Optional<SimpleString> target;
        try {
            target = copies.expiryTarget(ref);
        } catch (Exception e) {
            retryExpiry(ref, delivering, "finding its expiry queue has failed: " + e);
            return;
        }
        if (target.isEmpty()) {
            copies.discard(ref, consumer, delivering);
        } else {
            moveExpired(ref, target, consumer, delivering);
        }
    }

    /** Uses one transaction for each message, so that a failure affects no other. */
    private void moveExpired(
            MessageReference ref, Optional<SimpleString> target, @Nullable ServerConsumer consumer, boolean delivering)
            throws Exception {
        var tx = new TransactionImpl(server.getStorageManager());
        PendingMove move;
        try {
            move = copies.expire(ref, target, consumer, delivering, tx);
            BulkMover.requireActive(tx);
        } catch (Exception e) {
            retryExpiry(ref, delivering, "routing it has failed: " + e);
            tx.rollback();
            return;
        }
        if (move.outcome() instanceof NotStored failure) {
            retryExpiry(ref, delivering, failure.describe());
            tx.rollback();
        } else {
            RemovalReasons.state(ref, move.end());
            move.removal().run();
            tx.commit();
        }
    }

    private void retryExpiry(MessageReference ref, boolean delivering, String cause) {
        if (!delivering) {
            queue.incDelivering(ref);
        }
        deadLetters.warnOfKept(queue, ref.getMessageID(), cause);
        BackgroundTasks.after(
                server.getScheduledPool(),
                EXPIRY_RETRY_DELAY,
                () -> queue.getExecutor().execute(() -> mover.putBack(List.of(ref))));
    }

    /** Starts Artemis' periodic search for expired messages, and runs {@code done} afterward. */
    void scanExpired(@Nullable Runnable done) {
        Runnable end = done == null ? () -> {} : done;
        if (isExpiryDisabled()) {
            end.run();
        } else {
            queue.getExecutor().execute(new ExpiryScan(queue, server, end));
        }
    }

    private boolean isExpiryDisabled() {
        return queue.isClosed()
                || !server.getPostOffice().isStarted()
                || queue.isMirrorController()
                || queue.getAddress().equals(queue.getExpiryAddress());
    }

    // --- Artemis' management operations, which return how many messages have left ---

    int expire(Selection selection) throws Exception {
        BulkMover.Step step = (ref, tx) -> copies.expire(ref, copies.expiryTarget(ref), null, true, tx);
        return isExpiryDisabled() ? 0 : mover.run(selection, step);
    }

    int deadLetter(Selection selection) throws Exception {
        var target = deadLetters.targets().configured(queue);
        return mover.run(
                selection,
                (ref, tx) -> deadLetters.moveForAdministrator(queue, ref, target.orElseThrow(this::noTarget), tx));
    }

    private ActiveMQIllegalStateException noTarget() {
        return new ActiveMQIllegalStateException(
                "queue " + queue.getName()
                        + " has no dead-letter queue: broker.xml sets no dead-letter-address for it, or that address has no queue");
    }

    /** Deletes instead a message whose duplicate id the target knows, if {@code dropsDuplicates} is set. */
    int move(Selection selection, SimpleString target, @Nullable Binding only, boolean dropsDuplicates)
            throws Exception {
        return mover.run(
                selection,
                (ref, tx) -> dropsDuplicates && copies.isDuplicate(ref, target)
                        ? copies.dropDuplicate(ref, tx)
                        : copies.move(ref, target, only, tx));
    }

    /** Fails for a message whose duplicate id the target knows, if {@code rejectsDuplicate} is set. */
    boolean moveOne(long id, SimpleString target, @Nullable Binding only, boolean rejectsDuplicate) throws Exception {
        BulkMover.Step step = (ref, tx) -> {
            if (rejectsDuplicate && copies.isDuplicate(ref, target)) {
                throw new ActiveMQDuplicateIdException("message " + id + " stays in queue " + queue.getName()
                        + ", because " + target + " has had a message with the same duplicate id");
            }
            return copies.move(ref, target, only, tx);
        };
        return mover.run(Selection.of(id), step) > 0;
    }

    /** Returns messages to the queues from which they came. It ignores those whose queue is not on this shard. */
    int retry(Selection selection) throws Exception {
        // Messages are selected under the monitor, where no queue can be looked up.
        var names = new HashSet<String>();
        mover.inspect(selection, ref -> originOf(ref).ifPresent(names::add));
        var origins = new HashMap<String, Binding>();
        names.forEach(name -> origins.put(name, server.getPostOffice().getBinding(SimpleString.of(name))));
        return mover.run(
                selection.and(ref -> originOf(ref).map(origins::get).isPresent()),
                (ref, tx) -> copies.retry(ref, originOf(ref).map(origins::get).orElseThrow(), tx));
    }

    private static Optional<String> originOf(MessageReference ref) {
        return Optional.of(ref.getMessage())
                .filter(message -> message.getAnnotationString(Message.HDR_ORIGINAL_ADDRESS) != null)
                .map(message -> message.getAnnotationString(Message.HDR_ORIGINAL_QUEUE));
    }

    /** Stores a copy of a message that stays, and returns whether the message was found. */
    boolean copy(long id, SimpleString target, @Nullable Binding only) throws Exception {
        var found = mover.find(id);
        if (found.isEmpty()) {
            return false;
        }
        var ref = found.get();
        var copy = copies.copyOf(ref, target, Origin.OTHER);
        // A large message that has left meanwhile may have lost its body before that was read.
        if (ref.getMessage().isLargeMessage() && mover.find(id).isEmpty()) {
            UnstoredMessages.deleteBody(copy);
            if (!ref.isPaged() && ref.getMessage() instanceof RefCountMessage counted && counted.isReleased()) {
                UnstoredMessages.deleteBody(ref.getMessage()); // Reading it has created an empty file.
            }
            return false;
        }
        copies.storeCopy(id, copy, only);
        return true;
    }

    /** Returns whether a management operation keeps this thread from delivering messages and reading pages. */
    boolean holdsDeliveries() {
        // Both check under the monitor. To all other callers, the queue is not paused.
        return mover.isRunning() && Thread.holdsLock(queue);
    }

    /** Runs the task once the caller has released the monitor, and after all tasks that were deferred before. */
    private void defer(Task task) {
        deferred.add(task);
        if (!isRunningDeferred) {
            isRunningDeferred = true;
            queue.getExecutor().execute(this::runDeferred);
        }
    }

    private void runDeferred() {
        for (var task = nextDeferred(); task != null; task = nextDeferred()) {
            try {
                task.run();
            } catch (Throwable e) {
                LOG.error(
                        "Queue {}: failed to expire or release a message. It is unavailable until the next start.",
                        queue.getName(),
                        e);
            }
        }
    }

    private @Nullable Task nextDeferred() {
        synchronized (queue) {
            isRunningDeferred = !deferred.isEmpty();
            return deferred.poll();
        }
    }

    private interface Task {
        void run() throws Exception;
    }
}
