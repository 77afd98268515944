/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.feature.rewind.RewindEngine;
import io.quorummq.core.artemis.message.DuplicateRejections;
import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.message.convert.DeliveryPermit;
import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import io.quorummq.core.artemis.message.convert.PagedPull;
import io.quorummq.core.artemis.message.convert.RedeliveredFlag;
import io.quorummq.core.artemis.message.convert.UnconvertibleMessageHandler;
import io.quorummq.core.artemis.queue.QueueRetries;
import io.quorummq.core.artemis.queue.consumer.ConsumerRejections;
import io.quorummq.core.artemis.storage.StorageOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of a real consumer over a link, and keeps them until the connection's shard settles them. They can
 * outlast the consumer, because a client may close it before it commits. Deliveries run on the queue's executor, and everything
 * else on the link's.
 */
final class OwnerConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerConsumer.class);
    private static final LogLimiter OVERSIZE_WARNINGS = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);

    /** The number of delivery rounds after which a flush assumes that the remaining messages are for other consumers. */
    private static final int FLUSH_ROUNDS_MAX = 1_000;

    private final RemoteContext context;
    private final Link link;
    private final ServerConsumer real;
    private final OwnerSession client;
    private final long messageBytesMax;
    private final NavigableMap<Long, MessageReference> unsettled = new ConcurrentSkipListMap<>();
    private final AtomicLong sentMessages = new AtomicLong();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicInteger recalls = new AtomicInteger();
    private volatile long messageLimit;
    private volatile long byteLimit;
    private volatile @Nullable MessageReference offered;
    private volatile boolean wasOffered;
    private long lastDelivery;
    private boolean isDetached;

    OwnerConsumer(RemoteContext context, Link link, ServerConsumer real, OwnerSession client) {
        this.context = context;
        this.link = link;
        this.real = real;
        this.client = client;
        this.messageBytesMax = context.outboxes().messageBytesMax();
    }

    ServerConsumer real() {
        return real;
    }

    OwnerSession client() {
        return client;
    }

    boolean hasUnsettled() {
        return !unsettled.isEmpty();
    }

    boolean hasCredit() {
        return !context.isDraining() && sentMessages.get() < messageLimit && sentBytes.get() < byteLimit;
    }

    /** Returns whether there is credit for the message that the queue is about to deliver. */
    boolean offer(MessageReference ref) {
        if (DeliveryPermit.of(real).equals(DeliveryPermit.WITHHELD)) {
            return false;
        }
        wasOffered = true;
        if (!hasCredit() || !DeliveryPermit.allows(real, ref)) {
            return false;
        }
        offered = ref;
        var message = ref.getMessage();
        if (message.isLargeMessage() && message.getWholeMessageSize() > messageBytesMax) {
            ConsumerRejections.reject(real, ref);
            if (OVERSIZE_WARNINGS.allows()) {
                LOG.warn(
                        "Queue {}: message {} has {} bytes; allowed for a consumer whose connection is on another shard: {}."
                                + " It is left for a consumer whose credential has --near for this queue.",
                        real.getQueueName(),
                        ref.getMessageID(),
                        message.getWholeMessageSize(),
                        messageBytesMax);
            }
        }
        return true;
    }

    /** Sends the message that was offered last. It differs from the stored one if it is the first of its group. */
    void deliver(Message message, int count) {
        var ref = Objects.requireNonNull(offered);
        offered = null;
        var needsNewId = DuplicateRejections.needsNewId(ref)
                || context.engine().part(RewindEngine.class).isRewound(ref);
        if (message.isLargeMessage()) {
            link.sendLarge(message.getWholeMessageSize(), () -> nextDelivery(ref, message, count, needsNewId));
        } else {
            link.send(nextDelivery(ref, message, count, needsNewId));
        }
    }

    private Frame nextDelivery(MessageReference ref, Message message, int count, boolean needsNewId) {
        EncodedMessage encoded;
        try {
            encoded = EncodedMessage.of(message);
        } catch (Exception e) {
            throw new IllegalStateException("failed to read message " + ref.getMessageID(), e);
        }
        lastDelivery++;
        if (!real.isBrowseOnly()) {
            unsettled.put(lastDelivery, ref);
        }
        sentMessages.incrementAndGet();
        sentBytes.addAndGet(encoded.size());
        var origin = new MqttShards.Origin(real.getQueue().getID(), ref.getMessageID());
        return new Frame.Deliver(
                real.getID(),
                recalls.get(),
                lastDelivery,
                count,
                needsNewId,
                RedeliveredFlag.isSet(ref),
                origin,
                encoded);
    }

    void onEndOfQueue() {
        link.send(new Frame.EndOfQueue(real.getID(), recalls.get()));
    }

    void credit(Frame.Credit credit) {
        messageLimit = credit.messages();
        byteLimit = credit.bytes();
        if (!isDetached) {
            real.promptDelivery();
        }
    }

    /** Takes back the credit and the deliveries after the given one, without counting them as attempts. */
    void recall(long lastKept) throws Exception {
        real.setStarted(false); // Waits for a delivery that has begun.
        messageLimit = 0;
        sentMessages.set(0);
        sentBytes.set(0);
        recalls.incrementAndGet();
        var refs = new ArrayList<MessageReference>();
        for (var delivery : unsettled.tailMap(lastKept, false).keySet()) {
            take(delivery).ifPresent(refs::add);
        }
        refs.forEach(MessageReference::decrementDeliveryCount);
        cancel(refs, true);
        if (!real.isClosed()) {
            real.setStarted(true);
        }
    }

    /** Takes back all deliveries, any of which may have reached the application, and closes the real consumer. */
    void onLinkLost() throws Exception {
        real.setStarted(false);
        unsettled.values().forEach(RedeliveredFlag::set);
        recall(0);
        detach();
    }

    /** Runs delivery rounds until one finds no credit or no message. Paged messages are read first, on the queue's executor. */
    CompletableFuture<Void> flush() {
        var flushed = new CompletableFuture<Void>();
        flush(flushed, new PagedPull(real.getQueue(), true), FLUSH_ROUNDS_MAX);
        return flushed;
    }

    private void flush(CompletableFuture<Void> flushed, PagedPull pull, int roundsLeft) {
        wasOffered = false;
        if (real.isBrowseOnly() && !real.isClosed()) {
            real.promptDelivery();
        }
        pull.runRound(() -> DeliveryPermit.of(real).afterHeldDeliveries(() -> {
            ReadyListener nextRound = () -> flush(flushed, pull, roundsLeft - 1);
            if (!hasCredit() || roundsLeft == 0) {
                flushed.complete(null);
            } else if (wasOffered) {
                if (link.isWritable(nextRound)) {
                    nextRound.readyForWriting();
                }
            } else if (real.isBrowseOnly() || !pull.retryIfMore(nextRound::readyForWriting)) {
                flushed.complete(null);
            }
        }));
    }

    /** Removes a delivery from the consumer. The result is empty if it was settled, or Artemis has closed the consumer. */
    Optional<MessageReference> take(long delivery) throws Exception {
        var ref = unsettled.remove(delivery);
        if (ref == null || isDetached) {
            return Optional.ofNullable(ref);
        }
        var taken = Optional.ofNullable(real.removeReferenceByID(ref.getMessageID()));
        taken.ifPresent(held -> real.metricsAcknowledge(held, null));
        return taken;
    }

    /** Reverses {@link #take}. */
    void restore(long delivery, MessageReference ref) {
        unsettled.put(delivery, ref);
        if (!isDetached) {
            real.backToDelivering(ref);
        }
    }

    /**
     * Applies the outcome of deliveries.
     *
     * @param unconvertible handles a message that the client's protocol cannot carry
     */
    void release(Frame.Release release, UnconvertibleMessageHandler unconvertible) throws Exception {
        var refs = new ArrayList<MessageReference>();
        for (var released : release.deliveries()) {
            if (release.outcome() == Frame.Outcome.UNCONVERTIBLE && !isDetached) {
                Optional.ofNullable(unsettled.remove(released.delivery()))
                        .ifPresent(ref -> unconvertible.handleUnconvertible(
                                real, ref, new IllegalArgumentException("see the log of the connection's shard")));
                continue;
            }
            take(released.delivery()).ifPresent(ref -> {
                ref.setDeliveryCount(released.count());
                if (released.isFlagged()) {
                    RedeliveredFlag.set(ref);
                }
                if (released.failure() != null) {
                    released.failure().attachTo(ref);
                }
                if (release.outcome() == Frame.Outcome.REJECTED) {
                    QueueRetries.onRejection(ref, real);
                }
                if (released.isRefused() && !isDetached) {
                    ConsumerRejections.reject(real, ref);
                }
                refs.add(ref);
            });
        }
        var queue = real.getQueue();
        var outcome = release.outcome();
        for (var ref : refs) {
            switch (outcome) {
                case REJECTED -> queue.sendToDeadLetterAddress(null, ref);
                case UNREAD -> {
                    HeldAcknowledgement.markUnread(ref);
                    queue.sendToDeadLetterAddress(null, ref);
                }
                case EXPIRED -> queue.expire(ref, isDetached ? null : real, true);
                case DUPLICATE -> DuplicateRejections.requireNewId(ref);
                case REDELIVER_UNREPORTED -> DeliveryAttemptTracker.markUnreported(ref);
                default -> {}
            }
        }
        if (outcome != Frame.Outcome.REJECTED && outcome != Frame.Outcome.UNREAD && outcome != Frame.Outcome.EXPIRED) {
            cancel(refs, outcome != Frame.Outcome.REDELIVER && outcome != Frame.Outcome.REDELIVER_UNREPORTED);
        }
    }

    /** Returns messages to their queue before this method returns, as a rollback does. */
    void cancel(List<MessageReference> refs, boolean ignoresDelay) throws Exception {
        if (refs.isEmpty()) {
            return;
        }
        // A new operation has no earlier writes, so the rollback's callbacks run on this thread.
        var operation = new StorageOperation(context.server());
        try (operation) {
            var tx = new TransactionImpl(context.server().getStorageManager());
            refs.forEach(ref -> real.getQueue().cancel(tx, ref, ignoresDelay));
            tx.rollback();
        }
    }

    /** Closes the real consumer, and keeps the unsettled deliveries. */
    void detach() throws Exception {
        if (isDetached) {
            return;
        }
        real.setStarted(false);
        var held = new HashSet<>(real.scanDeliveringReferences(true, ref -> true, ref -> false));
        unsettled.values().retainAll(held);
        isDetached = true;
        real.close(false);
        client.onDetached(real.getID());
    }

    /** Returns whether the connection's shard has nothing left to say about this consumer. */
    boolean isFinished() {
        return isDetached && unsettled.isEmpty();
    }
}
