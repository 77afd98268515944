/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.gate.VisibilityGate;
import io.quorummq.core.artemis.queue.lease.UnreadMessageRemover;
import io.quorummq.core.artemis.queue.trace.TraceClientContext;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.message.DeliveryFailure;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.queue.LeaseControl;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.visibility.Lease;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.jspecify.annotations.Nullable;

/**
 * Extends, releases and dead-letters the leased messages of one queue. All changes run on the queue's own thread, which
 * also grants and expires its leases.
 */
public final class QueueLeaseControl implements LeaseControl {
    private final GateQueue queue;
    private final ActiveMQServer server;
    private final EngineContext context;
    private final DeferredResponses responses;

    public QueueLeaseControl(
            GateQueue queue, ActiveMQServer server, EngineContext context, DeferredResponses responses) {
        this.queue = queue;
        this.server = server;
        this.context = context;
        this.responses = responses;
    }

    @Override
    public CompletionStage<Extension> extend(List<ReceiptHandle> handles, Duration timeout) {
        return onQueueThread(operation -> {
            var now = context.now();
            var end = now + timeout.toMillis();
            var invalid = changeEach(
                    handles,
                    handle -> queue.leases()
                            .change(handle, now, lease -> lease.with(handle, end), operation.completion()));
            return operation.whenDurable(new Extension(Instant.ofEpochMilli(end), invalid));
        });
    }

    @Override
    public CompletionStage<List<ReceiptHandle>> release(List<ReceiptHandle> handles, @Nullable Duration delay) {
        return onQueueThread(operation -> {
            var now = context.now();
            var invalid = changeEach(handles, handle -> release(handle, now, delay, operation));
            // The messages return as they do when a lease expires, but before the response, so that the caller's next
            // receive finds them.
            queue.due().releaseUntil(0);
            return operation.whenDurable(invalid);
        });
    }

    private boolean release(long handle, long now, @Nullable Duration requested, StorageOperation operation)
            throws Exception {
        var held = queue.table().leaseOwnedBy(handle, now).orElse(null);
        if (held == null) {
            return false;
        }
        var inMemory = queue.table().peek(held.messageId());
        if (inMemory.isPresent() && queue.trace().isOn()) {
            var pause = requested == null || requested.isZero() ? "" : " for " + requested.toSeconds() + " s";
            queue.trace().returned(inMemory.get(), "released" + pause);
        }
        if (inMemory.filter(queue.departures::isExhaustedAfterLease).isPresent()) {
            new FailureReport(DeliveryFailure.Kind.FAILED, null).attachTo(inMemory.get());
            if (tryRemove(handle, now, queue.evictor()::tryEvict)) {
                return true;
            }
        }
        var delay = Objects.requireNonNullElse(
                requested, Duration.ofMillis(queue.retries().beginRetry(held.receiveCount())));
        if (delay.isZero()) {
            return queue.leases().change(handle, now, lease -> lease.with(Lease.NO_HANDLE, 0), operation.completion());
        }
        var due = now + delay.toMillis();
        var mayLeave = inMemory.isPresent() && !context.part(DelayEngine.class).isNear(due);
        if (mayLeave && tryRemove(handle, now, ref -> evictOrPostpone(ref, delay))) {
            return true;
        }
        var owner = queue.redelivery().ownerOfPause();
        return queue.leases().change(handle, now, lease -> lease.with(owner, due), operation.completion());
    }

    private boolean evictOrPostpone(MessageReference ref, Duration delay) {
        return queue.evictor().tryEvict(ref) || queue.redelivery().tryPostpone(ref, delay.toMillis());
    }

    @Override
    public CompletionStage<Boolean> deadLetter(ReceiptHandle handle, String reason) {
        var client = TraceClientContext.later().get();
        return onQueueThread(operation -> {
            var now = context.now();
            if (queue.table().leaseOwnedBy(handle.value(), now).isEmpty()) {
                return invalid(operation);
            }
            Step<MessageReference> rejection = ref -> queue.trace().onBehalfOf(client, () -> {
                queue.departures.rejectLeased(ref, reason, client);
                return true;
            });
            // Claim first: an unread message can be read at any moment, but a message in memory stays there.
            var unread = queue.leases().claimUnread(handle.value());
            if (unread.isPresent()) {
                return new UnreadMessageRemover(server, queue, queue.gate()).remove(unread.get(), rejection::apply);
            }
            var isMoved = tryRemove(handle.value(), context.now(), rejection);
            return isMoved ? operation.whenDurable(true) : invalid(operation);
        });
    }

    /** Deletes the messages whose leases have ended and that have not been delivered since. Completes with the other handles. */
    public CompletableFuture<List<ReceiptHandle>> deleteEnded(List<ReceiptHandle> handles) {
        return onQueueThread(operation -> {
            queue.due().releaseUntil(context.now());
            return operation.whenDurable(changeEach(handles, this::deleteEnded));
        });
    }

    private boolean deleteEnded(long handle) throws Exception {
        var lease = queue.table().endedLease(handle).orElse(null);
        if (lease == null) {
            return false;
        }
        var id = lease.messageId();
        Predicate<MessageReference> isUndelivered =
                ref -> ref.getMessageID() == id && ref.getDeliveryCount() == lease.receiveCount();
        var taken = queue.table()
                .peek(id)
                .filter(isUndelivered)
                .flatMap(_ -> queue.table().takeMessage(id))
                .or(() -> queue.take(isUndelivered, 1, false).stream().findAny());
        if (taken.isPresent()) {
            RemovalReasons.state(taken.get(), MessageEnd.ACKNOWLEDGED);
            queue.acknowledge(null, taken.get(), AckReason.NORMAL, null, false);
        }
        return taken.isPresent();
    }

    private CompletableFuture<Boolean> invalid(StorageOperation operation) {
        responses.holdUntilEarlierWritesDurable();
        return operation.whenDurable(false);
    }

    /**
     * Takes the message of this handle and returns whether the step removed it from the queue. If the step declines or
     * fails, the message remains leased.
     */
    private boolean tryRemove(long handle, long now, Step<MessageReference> removal) throws Exception {
        var lease = queue.table().leaseOwnedBy(handle, now);
        if (lease.isEmpty()) {
            return false;
        }
        var move = queue.transit().start();
        try (move) {
            var taken = queue.table().take(handle, now);
            return taken.isPresent() && removeOrLeaseAgain(taken.get(), lease.get(), removal);
        }
    }

    private boolean removeOrLeaseAgain(MessageReference ref, Lease lease, Step<MessageReference> removal)
            throws Exception {
        var isRemoved = false;
        try {
            isRemoved = removal.apply(ref);
            return isRemoved;
        } finally {
            if (!isRemoved) {
                queue.table().lease(ref, VisibilityGate.bytes(ref), lease);
                queue.purger().deleteLeasedIfCleared(ref);
                queue.gate().scheduleWakeUp();
            }
        }
    }

    /**
     * Applies the change to each handle and returns the invalid ones. Their response waits for all earlier writes,
     * because a caller that repeats a request takes "invalid" to mean that the first attempt took effect.
     */
    private List<ReceiptHandle> changeEach(List<ReceiptHandle> handles, Step<Long> change) throws Exception {
        var invalid = new ArrayList<ReceiptHandle>();
        for (var handle : handles) {
            if (!change.apply(handle.value())) {
                invalid.add(handle);
            }
        }
        if (!invalid.isEmpty()) {
            responses.holdUntilEarlierWritesDurable();
        }
        return invalid;
    }

    private <T> CompletableFuture<T> onQueueThread(Change<T> change) {
        return CompletableFuture.completedFuture(change).thenComposeAsync(this::applyInOperation, queue.getExecutor());
    }

    private <T> CompletableFuture<T> applyInOperation(Change<T> change) {
        try (var operation = new StorageOperation(server)) {
            return change.apply(operation);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A request's changes, which return a future for its durable result. */
    private interface Change<T> {
        CompletableFuture<T> apply(StorageOperation operation) throws Exception;
    }

    /** An action on one handle or message, which returns whether it took effect. */
    private interface Step<T> {
        boolean apply(T subject) throws Exception;
    }
}
