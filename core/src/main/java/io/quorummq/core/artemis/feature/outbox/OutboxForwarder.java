/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.memory.ConversionMemory;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.OutboxStatus;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the messages of one outbox to their owner, one batch at a time. All steps run on the queue's executor. */
final class OutboxForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxForwarder.class);

    private static final Duration RETRY_MIN = Duration.ofMillis(25);
    private static final Duration RETRY_MAX = Duration.ofSeconds(1);
    private static final int BATCH_COPIES = 4;

    /** Only a large message makes a batch exceed this size. */
    private static final long LARGE_BATCH_BYTES = 2 << 20;

    private final ActiveMQServer server;
    private final ForwardingChannel channel;
    private final OutboxName name;
    private final Queue queue;
    private final PositionJournal journal;
    private final OutboxConsumer consumer;
    private final List<OutboxFlush> flushes = new ArrayList<>();
    private volatile PositionJournal.@Nullable Position position;
    private volatile String lastError = "";

    /** The batch size, which shrinks while the owner is unavailable or accepts only a part of each batch. */
    private int messagesMax = OutboxConsumer.MESSAGES_MAX;

    private Duration retryDelay = RETRY_MIN;

    OutboxForwarder(
            ActiveMQServer server,
            ForwardingChannel channel,
            OutboxName name,
            Queue queue,
            PositionJournal.@Nullable Position position) {
        this.server = server;
        this.channel = channel;
        this.name = name;
        this.queue = queue;
        this.position = position;
        this.journal = new PositionJournal(server);
        this.consumer = new OutboxConsumer(queue, () -> execute(this::forward));
    }

    void start() throws Exception {
        queue.addConsumer(consumer);
        queue.deliverAsync();
    }

    /** Returns the number of the batch that is in flight or will be sent next. */
    long sequence() {
        var stored = position;
        return stored == null ? name.id() : stored.sequence();
    }

    /** Returns the messages that the owner has stored, but that the queue had not delivered when it reported them. */
    private List<Long> alreadyForwarded() {
        var stored = position;
        return stored == null ? List.of() : stored.ids();
    }

    private void forward() {
        var refs = consumer.poll();
        if (refs.isEmpty()) {
            return;
        }
        var shard = channel.shardOf(name);
        var forwarded = Set.copyOf(alreadyForwarded());
        if (channel.isPaused()) {
            forwardAfter(RETRY_MIN);
            return;
        }
        var discarded =
                flushes.stream().flatMap(flush -> flush.choose(refs).stream()).toList();
        if (!discarded.isEmpty() || refs.stream().anyMatch(ref -> forwarded.contains(ref.getMessageID()))) {
            // The sequence number stays, because the owner may have stored a batch with it.
            acknowledge(sequence(), discarded, MessageEnd.PURGED, this::forward);
        } else {
            send(shard, refs.subList(0, Math.min(messagesMax, refs.size())));
        }
    }

    private void send(int shard, List<MessageReference> refs) {
        var bytes = consumer.bytesOf(refs);
        if (!channel.reserve(shard, bytes)) {
            forwardAfter(RETRY_MIN);
            return;
        }
        var response = ConversionMemory.ofThisProcess()
                .compute(bytes > LARGE_BATCH_BYTES ? BATCH_COPIES * bytes : 0, () -> readAndSend(shard, refs));
        BackgroundTasks.whenDone(response, (receipt, failure) -> {
            channel.release(shard, bytes);
            execute(failure == null ? () -> received(receipt) : () -> failed(failure));
        });
    }

    private CompletableFuture<BatchReceipt> readAndSend(int shard, List<MessageReference> refs) {
        try {
            var entries = new ArrayList<ForwardBatch.Entry>();
            for (var ref : refs) {
                entries.add(new ForwardBatch.Entry(ref.getMessageID(), StoredBody.readStored(ref.getMessage())));
            }
            return channel.send(shard, name, sequence(), entries);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void failed(Throwable failure) {
        var cause = FutureFailure.cause(failure);
        LOG.debug("Failed to forward messages to {}. Will retry.", name.address(), cause);
        lastError = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        backOff();
    }

    private void received(BatchReceipt receipt) {
        if (channel.isPaused()) {
            forwardAfter(RETRY_MIN); // The owner will repeat its receipt.
            return;
        }
        lastError = receipt.obstacle();
        // An owner that is ahead has stored nothing, and its ids are not those of this outbox.
        var ids = receipt.sequence() == sequence() ? receipt.ids() : List.<Long>of();
        var next = Math.max(receipt.sequence() + 1, server.getStorageManager().generateID());
        if (ids.isEmpty()) {
            acknowledge(next, ids, MessageEnd.ACKNOWLEDGED, this::backOff);
            return;
        }
        retryDelay = RETRY_MIN;
        messagesMax = receipt.obstacle().isEmpty() ? OutboxConsumer.MESSAGES_MAX : 2 * ids.size();
        acknowledge(next, ids, MessageEnd.ACKNOWLEDGED, this::forward);
    }

    /** Removes the forwarded messages and stores the next sequence number atomically, and continues once that is durable. */
    private void acknowledge(long next, List<Long> ids, MessageEnd end, Runnable then) {
        var earlier = Set.copyOf(alreadyForwarded());
        var forwarded = new HashSet<>(earlier);
        forwarded.addAll(ids);
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            var acknowledged = new ArrayList<Long>();
            for (var ref : consumer.getDeliveringMessages()) {
                if (forwarded.remove(ref.getMessageID())) {
                    acknowledged.add(ref.getMessageID());
                    RemovalReasons.state(ref, earlier.contains(ref.getMessageID()) ? MessageEnd.ACKNOWLEDGED : end);
                    queue.acknowledge(tx, ref, AckReason.NORMAL, null, true);
                }
            }
            journal.delete(tx, position);
            var stored = journal.add(tx, PositionJournal.SENT, name.id(), "", next, List.copyOf(forwarded));
            tx.commit();
            operation.whenDurable(
                    () -> execute(() -> {
                        position = stored;
                        consumer.release(acknowledged);
                        execute(then); // Runs after the queue has delivered the next messages.
                    }),
                    this::stopped);
        } catch (Exception e) {
            if (!channel.isClosed()) {
                LOG.warn(
                        "Failed to remove forwarded messages from the outbox for {}. Forwarding to this address"
                                + " continues with the shard's next leader.",
                        name.address(),
                        e);
            }
            stopped(e);
        }
    }

    /** Ends forwarding, because the store has failed and only the next leader knows which position is durable. */
    private void stopped(Throwable failure) {
        LOG.debug("Failed to store the position of the outbox for {}", name.address(), failure);
        lastError = "failed to store the position of the outbox: " + failure.getMessage();
    }

    private void backOff() {
        messagesMax = 1;
        forwardAfter(retryDelay);
        var doubled = retryDelay.multipliedBy(2);
        retryDelay = doubled.compareTo(RETRY_MAX) < 0 ? doubled : RETRY_MAX;
    }

    private void forwardAfter(Duration delay) {
        if (!channel.isClosed()) {
            BackgroundTasks.after(server.getScheduledPool(), delay, () -> execute(this::forward));
        }
    }

    private void execute(Runnable step) {
        if (!channel.isClosed()) {
            queue.getExecutor().execute(() -> {
                if (!channel.isClosed()) {
                    step.run();
                }
            });
        }
    }

    /** Applies the flush to the following batches, until it has ended. */
    void begin(OutboxFlush flush) {
        execute(() -> {
            flushes.add(flush);
            follow(flush);
        });
    }

    private void follow(OutboxFlush flush) {
        flush.check(consumer.getDeliveringMessages(), () -> queue.getMessageCount() == 0 && !hasStoredMessages());
        if (flush.hasEnded()) {
            flushes.remove(flush);
        } else {
            BackgroundTasks.after(server.getScheduledPool(), RETRY_MIN, () -> execute(() -> follow(flush)));
        }
    }

    /** Reads the queue, because the count of paged messages is not reliable until it has been rebuilt after a start. */
    boolean hasStoredMessages() {
        try (var stored = queue.browserIterator()) {
            return stored.hasNext();
        }
    }

    /** Returns up to the given number of the first messages. */
    List<Message> firstMessages(int max) {
        var first = new LinkedHashMap<Long, Message>();
        consumer.getDeliveringMessages().stream()
                .limit(max)
                .forEach(ref -> first.put(ref.getMessageID(), ref.getMessage()));
        try (var stored = queue.browserIterator()) {
            while (first.size() < max && stored.hasNext()) {
                var ref = stored.next();
                first.putIfAbsent(ref.getMessageID(), ref.getMessage());
            }
        }
        return List.copyOf(first.values());
    }

    /** Returns whether no message is in flight and all acknowledgements are durable. */
    boolean isIdle() {
        return consumer.isIdle();
    }

    OutboxStatus status(Instant now) {
        return new OutboxStatus(
                name.tenant(),
                name.address(),
                channel.shardOf(name),
                queue.getMessageCount(),
                consumer.oldest()
                        .filter(now::isAfter)
                        .map(oldest -> Duration.between(oldest, now))
                        .orElse(Duration.ZERO),
                Optional.of(lastError).filter(error -> !error.isEmpty()));
    }

    /** Deletes the position of an outbox that has been deleted. */
    void deletePosition() throws Exception {
        var stored = position;
        if (stored != null) {
            journal.delete(stored);
        }
    }
}
