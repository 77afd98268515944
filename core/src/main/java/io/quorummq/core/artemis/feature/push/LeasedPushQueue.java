/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.push;

import io.quorummq.core.artemis.feature.topic.MessageLabels;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.ReceivedMessageReader;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.trace.QueueTrace.Removal;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.storage.message.MessageMetadataReader;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.push.PushDelivery;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.push.PushQueue;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.topic.PushStatus;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.trace.TraceStage;
import io.quorummq.core.visibility.Lease;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of messages that wait to be pushed to the endpoint of one HTTP subscription. Each message is leased (hidden
 * for a limited time) while it is posted, as if a CMQ caller had received it.
 */
final class LeasedPushQueue implements PushQueue {
    private static final Logger LOG = LoggerFactory.getLogger(LeasedPushQueue.class);
    private static final Duration FOREVER = Duration.ofDays(36_500);
    /** How long a topic retains a message for an endpoint, as in CMQ. */
    private static final Duration RETENTION = Duration.ofDays(1);
    /** The delay before retrying a dead-letter queue that did not accept a message. */
    private static final Duration DEAD_LETTERS_PAUSE = Duration.ofMinutes(10);

    private static final int SETTLING_SECONDS_MAX = 60;
    private static final Duration SCAN_LEASE = Duration.ofMinutes(1);
    private static final int SCANNED_MAX = 100;

    private final ActiveMQServer server;
    private final EngineContext context;
    private final GateQueue gate;
    private final TopicEngine topics;
    private final PushListener pusher;
    private final FailedPushHandler dead;
    private final long bytesMax;
    private volatile Subscription subscription;
    private volatile Optional<PushDelivery> delivery = Optional.empty();

    /** Completes with true when a held subscription may deliver again, and with false when it ends. */
    private volatile CompletableFuture<Boolean> release = CompletableFuture.completedFuture(true);

    /** When the subscription was last seen held. The retention begins anew then, so that a hold uses none of it. */
    private volatile long heldMillis;

    /**
     * The number of messages that are being settled. An ordered subscription must not deliver the next message until
     * the settlement is stored.
     */
    private final AtomicInteger unsettled = new AtomicInteger();

    /** Leases every message, including one that is too large to be read. */
    private final ReceivedMessageReader<LeasedPushMessage> reading = new ReceivedMessageReader<>() {
        @Override
        public boolean canRead(MessageReference ref, ConversionSizeLimit sizes) {
            return true;
        }

        // For an ordered subscription, allows only one message at a time, and none while another is leased or
        // waiting for a retry.
        @Override
        public boolean isReady(int taken) {
            return !isOrdered()
                    || (taken == 0
                            && unsettled.get() == 0
                            && gate.table().leased() == 0
                            && gate.table().delayed() == 0);
        }

        @Override
        public LeasedPushMessage read(MessageReference ref, Lease lease) {
            return new LeasedPushMessage(ref, lease);
        }
    };

    /** A message and its lease. */
    private record LeasedPushMessage(MessageReference ref, Lease lease) {
        ReceiptHandle handle() {
            return new ReceiptHandle(lease.handle());
        }
    }

    /** The action applied to a message after it has been taken off its lease. */
    private interface Settlement {
        void of(MessageReference ref) throws Exception;
    }

    /**
     * Creates the push queue of a subscription.
     *
     * @param bytesMax the maximum size of the queue's backlog
     */
    LeasedPushQueue(
            ActiveMQServer server,
            EngineContext context,
            GateQueue gate,
            TopicEngine topics,
            Subscription subscription,
            PushListener pusher,
            long bytesMax) {
        this.server = server;
        this.context = context;
        this.gate = gate;
        this.topics = topics;
        this.subscription = subscription;
        this.pusher = pusher;
        this.bytesMax = bytesMax;
        this.dead =
                new FailedPushHandler(server, context.part(TenantEngine.class).owners(), context.clock());
    }

    @Override
    public Subscription subscription() {
        topics.find(subscription.id()).ifPresent(now -> subscription = now);
        return subscription;
    }

    @Override
    public String topicOwner() {
        return topics.ownerOf(subscription.topic());
    }

    @Override
    public void attach(PushDelivery attached) {
        delivery = Optional.of(attached);
    }

    @Override
    public CompletionStage<List<PushMessage>> take(int most, Duration lease) {
        if (isHeld()) {
            var released = new CompletableFuture<Boolean>();
            release = released;
            return released.thenCompose(
                    delivers -> delivers ? take(most, lease) : CompletableFuture.completedStage(List.of()));
        }
        return gate.receiver()
                .receive(most, FOREVER, lease, reading)
                .exceptionally(LeasedPushQueue::noneWhenClosed)
                .thenCompose(taken -> {
                    if (!taken.isEmpty() && isHeld()) {
                        // The request was made before the owner lost the permission.
                        return releaseAll(taken).thenCompose(done -> take(most, lease));
                    }
                    var messages = new ArrayList<PushMessage>();
                    for (var leased : taken) {
                        addOrDeadLetter(leased, messages);
                    }
                    return messages.isEmpty() && !taken.isEmpty()
                            ? take(most, lease)
                            : CompletableFuture.completedStage(messages);
                });
    }

    private boolean isHeld() {
        var isHeld = topics.isHeld(subscription());
        if (isHeld) {
            heldMillis = context.now();
        }
        return isHeld;
    }

    private CompletableFuture<Void> releaseAll(List<LeasedPushMessage> taken) {
        return CompletableFuture.allOf(taken.stream()
                .map(leased -> releaseUnattempted(leased.handle()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Lets a request that waits for the owner's permission continue once that has returned. */
    void checkHold() {
        if (!release.isDone() && !endIfClosed() && !isHeld()) {
            release.complete(true);
        }
    }

    boolean endIfClosed() {
        if (isClosed()) {
            end();
            return true;
        }
        return false;
    }

    void end() {
        release.complete(false);
    }

    /**
     * Adds a message to the batch, or dead-letters it if it cannot be pushed. An unreadable message does not hold back
     * the rest of its batch.
     */
    private void addOrDeadLetter(LeasedPushMessage leased, List<PushMessage> messages) {
        try {
            unpushableReason(leased.ref())
                    .ifPresentOrElse(
                            reason -> deadLetter(leased.handle(), reason), () -> messages.add(message(leased)));
        } catch (Throwable e) {
            LOG.error(
                    "Failed to read message {} of subscription {}. It will be retried when its lease ends.",
                    leased.lease().messageId(),
                    subscription.id(),
                    e);
        }
    }

    private static List<LeasedPushMessage> noneWhenClosed(Throwable failure) {
        if (FutureFailure.cause(failure) instanceof BrokerClosedException) {
            return List.of();
        }
        throw failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
    }

    /** Returns the reason why a message cannot be pushed, if there is one. */
    private Optional<String> unpushableReason(MessageReference ref) {
        if (!new ConversionSizeLimit(context.budget()).fitsCmq(ref)) {
            return Optional.of("too large to be pushed");
        }
        return isTooOld(ref) ? Optional.of("too old") : Optional.empty();
    }

    private boolean isTooOld(MessageReference ref) {
        var published = MessageMapper.producedMillis(ref.getMessage());
        // A new owner ends a hold, and unlike the hold, that change is known to the next leader.
        var released = Math.max(heldMillis, subscription.modified().toEpochMilli());
        return published > 0 && Math.max(published, released) + RETENTION.toMillis() <= context.now();
    }

    private PushMessage message(LeasedPushMessage leased) {
        var message = leased.ref().getMessage();
        var labels = MessageLabels.of(message);
        var published = MessageMapper.enqueuedMillis(message);
        var lease = leased.lease();
        return new PushMessage(
                MessageMapper.visibleId(message, leased.ref().getMessageID()),
                leased.handle(),
                ConversionSizeLimit.of(message) + message.getMemoryEstimate(),
                () -> {
                    var body = MessageBody.of(message);
                    return new PushMessage.Body(body.text(), body.isBase64());
                },
                () -> MessageMetadataReader.readFields(message),
                labels.tags(),
                labels.routingKey(),
                Instant.ofEpochMilli(published > 0 ? published : lease.firstReceived()),
                Instant.ofEpochMilli(lease.visibleAt()),
                lease.receiveCount());
    }

    @Override
    public CompletionStage<Void> delete(PushMessage message) {
        return settle(message.handle(), ref -> {
            RemovalReasons.state(ref, MessageEnd.ACKNOWLEDGED);
            gate.remove(null, ref, AckReason.NORMAL, false, new Removal(TraceStage.PUSHED, ""));
        });
    }

    @Override
    public CompletionStage<Void> postpone(PushMessage message, Duration delay) {
        return settle(message.handle(), ref -> {
            gate.trace().returned(ref, "not taken by the endpoint");
            hide(ref, delay);
        });
    }

    @Override
    public CompletionStage<Void> releaseUnattempted(PushMessage message) {
        return releaseUnattempted(message.handle());
    }

    private CompletionStage<Void> releaseUnattempted(ReceiptHandle handle) {
        return release(handle, "not posted");
    }

    @Override
    public CompletionStage<Void> releaseThrottled(PushMessage message) {
        return release(message.handle(), "the endpoint asked for a pause");
    }

    private CompletionStage<Void> release(ReceiptHandle handle, String reason) {
        return settle(handle, ref -> {
            gate.trace().returned(ref, reason);
            requeueWithoutAttempt(ref);
        });
    }

    private void requeueWithoutAttempt(MessageReference ref) throws Exception {
        ref.decrementDeliveryCount();
        gate.leases().remember(ref, 0);
        requeue(ref);
    }

    /**
     * Returns a message to its position. Only the overload for lists rewinds the queue's consumers, which would
     * otherwise continue with the message behind it.
     */
    private void requeue(MessageReference ref) {
        gate.addSorted(List.of(ref), true);
    }

    @Override
    public CompletionStage<Void> deadLetter(PushMessage message) {
        return deadLetter(message.handle(), "not taken in " + message.attempt() + " attempts");
    }

    private CompletionStage<Void> deadLetter(ReceiptHandle handle, String reason) {
        return settle(handle, ref -> {
            var outcome = dead.deadLetterOrDiscard(gate, ref, deadLetterQueue(), reason);
            if (outcome == FailedPushHandler.Outcome.STAYS) {
                hide(ref, DEAD_LETTERS_PAUSE);
                return;
            }
            pusher.deliveryAbandoned(outcome == FailedPushHandler.Outcome.KEPT);
            LOG.debug("Subscription {}: message {} is {}: {}", subscription.id(), ref.getMessageID(), outcome, reason);
        });
    }

    private boolean isOrdered() {
        return subscription().target() instanceof SubscriptionTarget.HttpTarget target && target.ordered();
    }

    /** The owner of a held subscription may still read the dead-letter queue that it has chosen. */
    private Optional<QueueName> deadLetterQueue() {
        return subscription().target() instanceof SubscriptionTarget.HttpTarget target && !isHeld()
                ? target.deadLetterQueue()
                : Optional.empty();
    }

    /**
     * Hides a message until its next attempt. A long delay is spent in a bucket, so that an unreachable endpoint cannot
     * fill the memory. An ordered subscription is the exception: only one of its messages waits, and that message must
     * keep its position.
     */
    private void hide(MessageReference ref, Duration delay) throws Exception {
        if (isOrdered() || !gate.redelivery().tryPostpone(ref, delay.toMillis())) {
            gate.leases().remember(ref, delay.toMillis());
            gate.addSorted(ref, false);
        }
    }

    /** Settles a message on the queue's executor. A message whose lease has expired is left to its next receiver. */
    private CompletionStage<Void> settle(ReceiptHandle handle, Settlement settlement) {
        return settleAll(() -> gate.leases().take(handle.value()).stream(), settlement)
                .thenAccept(count -> {});
    }

    /** Takes and settles messages on the queue's executor, and completes with their number when that is durable. */
    private CompletionStage<Long> settleAll(Supplier<Stream<MessageReference>> take, Settlement settlement) {
        var settled = new CompletableFuture<Long>();
        unsettled.incrementAndGet();
        try {
            gate.getExecutor().execute(() -> settleAll(take, settlement, settled));
        } catch (RejectedExecutionException stopping) {
            settled.completeExceptionally(stopping);
        }
        // Use a timeout, because a stopping engine may drop submitted tasks.
        return settled.orTimeout(SETTLING_SECONDS_MAX, TimeUnit.SECONDS).whenComplete((done, failure) -> {
            unsettled.decrementAndGet();
            if (isOrdered()) {
                gate.deliverAsync();
            }
        });
    }

    private void settleAll(
            Supplier<Stream<MessageReference>> take, Settlement settlement, CompletableFuture<Long> settled) {
        try (var operation = new StorageOperation(server)) {
            var count = 0L;
            var move = gate.transit().start();
            try (move) {
                // Messages are taken one at a time, so that a failure leaves the others hidden instead of lost.
                for (var taken = take.get().iterator(); taken.hasNext(); count++) {
                    settle(taken.next(), settlement);
                }
            }
            var total = count;
            operation.whenDurable(() -> settled.complete(total), settled::completeExceptionally);
        } catch (Throwable e) {
            settled.completeExceptionally(e);
        }
    }

    private void settle(MessageReference ref, Settlement settlement) throws Exception {
        try {
            settlement.of(ref);
        } catch (Throwable e) {
            requeue(ref); // Otherwise the message would be in no queue until the next engine loads it.
            throw e;
        }
    }

    // Inspection and control by operators.

    PushStatus status() {
        var status = delivery.map(PushDelivery::status).orElse(PushStatus.UNUSED);
        var nextRetry = isOrdered() || gate.activeCount() == 0 ? gate.hidden().nextDelayed() : OptionalLong.empty();
        return status.withNextAttempt(Math.max(status.nextAttempt(), nextRetry.orElse(0)));
    }

    /**
     * Makes the messages that wait for a retry visible, and completes with their number. Each gets its last attempt
     * back, because an impatient operator could otherwise exhaust its retries within seconds.
     */
    CompletionStage<Long> retryNow() {
        return settleAll(this::takeWaitingForRetry, this::requeueWithoutAttempt)
                .thenCompose(inMemory ->
                        context.part(DelayEngine.class).redeliverNow(gate).thenApply(onDisk -> inMemory + onDisk))
                .thenApply(count -> {
                    delivery.ifPresent(PushDelivery::resume);
                    return count;
                });
    }

    /** Leaves out the messages that their publishers have delayed, which were never delivered. */
    private Stream<MessageReference> takeWaitingForRetry() {
        var waiting = gate.table().firstDelayed(Integer.MAX_VALUE).stream()
                .filter(ref -> ref.getDeliveryCount() > 0)
                .sorted(Comparator.comparingLong(MessageReference::getSequence))
                .toList();
        return waiting.stream().flatMap(ref -> gate.table().takeMessage(ref.getMessageID()).stream());
    }

    // Background enforcement of the retention and backlog limits.

    /**
     * Dead-letters or discards messages that exceed the topic retention, and the oldest messages of a backlog that
     * exceeds its limit.
     */
    CompletionStage<Void> evictOldest() {
        var first = gate.peekFirstMessage();
        var excess = gate.backlogBytes() - bytesMax;
        var isHeld = isHeld();
        if (first == null || (excess <= 0 && (isHeld || !isTooOld(first)))) {
            return CompletableFuture.completedStage(null);
        }
        var before = gate.getMessageCount();
        return gate.receiver()
                .receive(SCANNED_MAX, Duration.ZERO, SCAN_LEASE, reading)
                .exceptionally(LeasedPushQueue::noneWhenClosed)
                .thenCompose(taken -> evictOldest(taken, excess))
                .thenCompose(done ->
                        gate.getMessageCount() < before ? evictOldest() : CompletableFuture.completedStage(null));
    }

    private CompletableFuture<Void> evictOldest(List<LeasedPushMessage> taken, long excess) {
        var settled = new ArrayList<CompletableFuture<Void>>();
        var left = excess;
        for (var leased : taken) {
            var isTooOld = isTooOld(leased.ref());
            settled.add((isTooOld || left > 0
                            ? deadLetter(leased.handle(), isTooOld ? "too old" : "too much waits for the endpoint")
                            : releaseUnattempted(leased.handle()))
                    .toCompletableFuture());
            left -= leased.ref().getMessageMemoryEstimate();
        }
        return CompletableFuture.allOf(settled.toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public boolean isClosed() {
        return gate.isClosed();
    }
}
