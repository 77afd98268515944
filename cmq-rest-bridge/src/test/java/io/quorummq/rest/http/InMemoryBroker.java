/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.message.Receiver;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.queue.DelayHorizon;
import io.quorummq.core.queue.LeaseControl;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueCounts;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.RewindPreview;
import io.quorummq.core.queue.SendRules;
import io.quorummq.core.queue.TimingStatistics;
import io.quorummq.core.reflect.Proxies;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.trace.Traces;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory broker driven by a manual clock. It implements leases, delays, retention, dead-lettering by receive
 * count and long polls as the broker interface specifies. Stages complete before the call returns, unless the test
 * arranges otherwise.
 */
final class InMemoryBroker implements Broker {
    private final InstantSource clock;
    private final Map<String, InMemoryQueue> queues = new LinkedHashMap<>();
    private final InMemoryTopics topics;
    private long nextId = 1_000_000;
    private @Nullable RuntimeException failure;
    private @Nullable CompletableFuture<Void> sendsWaitFor;
    private long pretendedMessages;
    private int scans;
    private @Nullable Runnable onNextLook;

    InMemoryBroker(ManualClock clock) {
        this.clock = clock;
        this.topics = new InMemoryTopics(this, clock);
        clock.onAdvance(this::wakeAll);
    }

    /** Makes every subsequent call fail with the given exception. */
    synchronized void failWith(RuntimeException bug) {
        failure = bug;
    }

    /** Makes subsequent sends store their messages but return the IDs only when the given future completes. */
    synchronized void sendsWaitFor(CompletableFuture<Void> durable) {
        sendsWaitFor = durable;
    }

    /** Makes every queue report the given number of messages in addition to those that it holds. */
    synchronized void inflateMessageCounts(long messages) {
        pretendedMessages = messages;
    }

    /** Creates a queue as JMS or AMQP would, to which CMQ's limits do not apply. */
    synchronized QueueRecord createUngoverned(String name) {
        return put(new QueueName(name), QueueAttributes.UNSET, false).queue;
    }

    /** Closes the broker as on a loss of leadership, which fails all waiting receives. */
    void close() {
        var waiters = new ArrayList<Waiter>();
        synchronized (this) {
            queues.values().forEach(stored -> waiters.addAll(stored.waiters));
        }
        waiters.forEach(waiter -> waiter.completeExceptionally(new BrokerClosedException()));
    }

    /** Runs the task during the next call that looks up queues. */
    synchronized void onNextLookup(Runnable task) {
        onNextLook = task;
    }

    private void runLookupHook() {
        var task = onNextLook;
        onNextLook = null;
        if (task != null) {
            task.run();
        }
    }

    synchronized int waiters(String name) {
        var stored = queues.get(name);
        return stored == null ? 0 : stored.waiters.size();
    }

    @Override
    public InMemoryTopics topics() {
        return topics;
    }

    @Override
    public boolean isCaseInsensitive(QueueRecord queue) {
        return queue.governed()
                && queues().stream()
                                .filter(any -> any.name().matches(queue.name()))
                                .count()
                        == 1;
    }

    /** Returns how often a caller has read all queues of a tenant. */
    synchronized int scans() {
        return scans;
    }

    @Override
    public synchronized Stream<QueueRecord> queuesOf(TenantName tenant) {
        scans++;
        return Broker.super.queuesOf(tenant);
    }

    @Override
    public synchronized long queueCountBound() {
        return queues.size();
    }

    @Override
    public synchronized List<QueueRecord> queues() {
        runLookupHook();
        return queues.values().stream()
                .map(stored -> stored.queue)
                .sorted(Comparator.comparing(queue -> queue.name().value(), String.CASE_INSENSITIVE_ORDER))
                .toList();
    }

    @Override
    public synchronized Optional<QueueRecord> find(QueueName name) {
        runLookupHook();
        if (failure != null) {
            throw failure;
        }
        var exact = queues.get(name.value());
        return exact != null
                ? Optional.of(exact.queue)
                : queues().stream().filter(queue -> queue.name().matches(name)).findFirst();
    }

    @Override
    public synchronized CompletionStage<QueueRecord> create(QueueName name, QueueAttributes attributes) {
        return CompletableFuture.completedStage(put(name, attributes, true).queue);
    }

    @Override
    public synchronized CompletionStage<QueueRecord> update(QueueRecord queue, QueueAttributes attributes) {
        var stored = stored(queue);
        stored.queue = new QueueRecord(queue.name(), queue.id(), attributes, true, queue.created(), clock.instant());
        return CompletableFuture.completedStage(stored.queue);
    }

    @Override
    public synchronized CompletionStage<Long> countTooOld(
            QueueRecord queue, QueueAttributes attributes, int messagesMax) {
        var now = clock.instant();
        var oldest = attributes.maxAge().map(now::minus).orElse(Instant.MIN);
        return CompletableFuture.completedStage(stored(queue).messages.stream()
                .limit(messagesMax)
                .filter(message -> !message.visibleAt.isAfter(now) && !message.enqueued.isAfter(oldest))
                .count());
    }

    @Override
    public CompletionStage<Void> delete(QueueRecord queue) {
        List<Waiter> waiters;
        synchronized (this) {
            waiters = List.copyOf(stored(queue).waiters);
            queues.remove(queue.name().value());
        }
        waiters.forEach(waiter -> waiter.complete(List.of()));
        return CompletableFuture.completedStage(null);
    }

    /** Is not supported, because this broker does not retain consumed messages. */
    @Override
    public CompletionStage<RewindPreview> previewRewind(QueueRecord queue, Instant since) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> rewind(QueueRecord queue, Instant since) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public synchronized CompletionStage<Void> clear(QueueRecord queue) {
        stored(queue).messages.clear();
        return CompletableFuture.completedStage(null);
    }

    @Override
    public synchronized QueueCounts counts(QueueRecord queue) {
        var stored = stored(queue);
        expire(stored);
        var now = clock.instant();
        long active = pretendedMessages;
        long leased = 0;
        long delayed = 0;
        for (var message : stored.messages) {
            if (!message.visibleAt.isAfter(now)) {
                active++;
            } else if (message.handle != null) {
                leased++;
            } else {
                delayed++;
            }
        }
        return new QueueCounts(
                active,
                leased,
                delayed,
                0,
                0,
                0,
                0,
                stored.messages.stream().map(message -> message.enqueued).findFirst(),
                nextDelayed(stored),
                Optional.empty(),
                0,
                false,
                false,
                false);
    }

    private Optional<Instant> nextDelayed(InMemoryQueue stored) {
        var now = clock.instant();
        return stored.messages.stream()
                .filter(message -> message.handle == null)
                .map(message -> message.visibleAt)
                .filter(due -> due.isAfter(now))
                .min(Comparator.naturalOrder());
    }

    @Override
    public synchronized TimingStatistics timeFigures() {
        var counts = queues().stream().map(this::counts).toList();
        var delayed = counts.stream().mapToLong(QueueCounts::delayed).sum();
        var leased = counts.stream().mapToLong(QueueCounts::leased).sum();
        return new TimingStatistics(
                clock.instant(),
                DelayHorizon.classify(clock.instant(), delayed, 0, (from, until) -> 0),
                counts.stream().flatMap(queue -> queue.nextDelayed().stream()).min(Comparator.naturalOrder()),
                List.of(),
                0,
                true,
                new TimingStatistics.LeaseStatistics(leased, 0, 0));
    }

    @Override
    public CompletionStage<List<MessageId>> send(QueueRecord queue, List<NewMessage> messages) {
        var ids = new ArrayList<MessageId>();
        CompletableFuture<Void> durable;
        synchronized (this) {
            var stored = stored(queue);
            SendRules.of(queue).checkCapacity(pretendedMessages + stored.messages.size(), messages.size());
            var now = clock.instant();
            for (var message : messages) {
                var id = new MessageId(nextId++);
                var added = new StoredMessage(id, message.body(), now, now.plus(message.delay()));
                added.metadata = message.metadata();
                stored.messages.add(added);
                ids.add(id);
            }
            durable = sendsWaitFor;
        }
        wakeAll();
        return durable == null ? CompletableFuture.completedStage(ids) : durable.thenApply(ignored -> List.copyOf(ids));
    }

    @Override
    public CompletionStage<List<MessageId>> sendOnce(QueueRecord queue, List<NewMessage> messages, DeduplicationId id) {
        CompletionStage<List<MessageId>> first;
        synchronized (this) {
            first = stored(queue).sentOnce.get(id);
        }
        return first == null ? sendFirst(queue, messages, id) : first;
    }

    private synchronized CompletionStage<List<MessageId>> sendFirst(
            QueueRecord queue, List<NewMessage> messages, DeduplicationId id) {
        var sent = send(queue, messages);
        stored(queue).sentOnce.put(id, sent);
        return sent;
    }

    @Override
    public CompletableFuture<List<Delivery>> receive(
            QueueRecord queue, int max, Duration wait, Duration visibility, Receiver receiver) {
        synchronized (this) {
            var stored = stored(queue);
            var found = lease(stored, max, visibility);
            if (!found.isEmpty() || wait.isZero()) {
                return CompletableFuture.completedFuture(found);
            }
            var waiter = new Waiter(max, visibility, clock.instant().plus(wait));
            stored.waiters.add(waiter);
            CompletionStage<List<Delivery>> stage = waiter;
            stage.whenComplete((done, failed) -> forget(stored, waiter));
            return waiter;
        }
    }

    @Override
    public synchronized CompletionStage<List<ReceiptHandle>> deleteLeased(
            QueueRecord queue, List<ReceiptHandle> handles) {
        var stored = stored(queue);
        var now = clock.instant();
        var refused = handles.stream()
                .filter(handle -> !stored.messages.removeIf(
                        message -> handle.equals(message.handle) && message.visibleAt.isAfter(now)))
                .toList();
        return CompletableFuture.completedStage(refused);
    }

    @Override
    public synchronized int receiveCount(QueueRecord queue, long storedId) {
        return stored(queue).messages.stream()
                .filter(message -> message.id.value() == storedId)
                .mapToInt(message -> message.count)
                .sum();
    }

    @Override
    public LeaseControl leases(QueueRecord queue) {
        return new LeaseControl() {
            @Override
            public CompletionStage<Extension> extend(List<ReceiptHandle> handles, Duration timeout) {
                var end = clock.instant().plus(timeout);
                var invalid = changeLeases(queue, handles, message -> message.visibleAt = end);
                return CompletableFuture.completedStage(new Extension(end, invalid));
            }

            @Override
            public CompletionStage<List<ReceiptHandle>> release(List<ReceiptHandle> handles, Duration delay) {
                var invalid = changeLeases(queue, handles, message -> {
                    message.handle = null;
                    message.visibleAt = clock.instant().plus(Objects.requireNonNullElse(delay, Duration.ZERO));
                });
                wakeAll();
                return CompletableFuture.completedStage(invalid);
            }

            @Override
            public CompletionStage<Boolean> deadLetter(ReceiptHandle handle, String reason) {
                if (queue.attributes().deadLetterPolicy().isEmpty()) {
                    throw CmqError.NO_DEAD_LETTER_QUEUE.because("queueName", queue.name());
                }
                return deleteLeased(queue, List.of(handle)).thenApply(List::isEmpty);
            }
        };
    }

    /** Changes the messages of the valid handles and returns the other handles. */
    private synchronized List<ReceiptHandle> changeLeases(
            QueueRecord queue, List<ReceiptHandle> handles, Consumer<StoredMessage> change) {
        var invalid = new ArrayList<>(handles);
        for (var message : stored(queue).messages) {
            if (message.visibleAt.isAfter(clock.instant()) && invalid.remove(message.handle)) {
                change.accept(message);
            }
        }
        return invalid;
    }

    private InMemoryQueue put(QueueName name, QueueAttributes attributes, boolean governed) {
        var now = clock.instant();
        var id = "queue-%08d".formatted(nextId++);
        var stored = new InMemoryQueue(new QueueRecord(name, id, attributes, governed, now, now));
        queues.put(name.value(), stored);
        return stored;
    }

    private InMemoryQueue stored(QueueRecord queue) {
        if (failure != null) {
            throw failure;
        }
        var stored = queues.get(queue.name().value());
        if (stored == null) {
            throw CmqError.QUEUE_NOT_FOUND.because("queueName", queue.name());
        }
        return stored;
    }

    private synchronized void forget(InMemoryQueue stored, Waiter waiter) {
        stored.waiters.remove(waiter);
    }

    private void expire(InMemoryQueue stored) {
        var oldest = clock.instant().minus(stored.queue.attributes().retention());
        if (stored.queue.governed()) {
            stored.messages.removeIf(message -> !message.enqueued.isAfter(oldest));
        }
    }

    private List<Delivery> lease(InMemoryQueue stored, int max, Duration visibility) {
        expire(stored);
        var now = clock.instant();
        var found = new ArrayList<Delivery>();
        for (var message : stored.messages) {
            if (found.size() < max && !message.visibleAt.isAfter(now)) {
                message.visibleAt = now.plus(visibility);
                message.handle = new ReceiptHandle(nextId++);
                message.count++;
                if (message.firstReceived == null) {
                    message.firstReceived = now;
                }
                found.add(message.delivery());
            }
        }
        return found;
    }

    /** Completes the waiting receives outside the lock, because their callbacks may call back into the broker. */
    private void wakeAll() {
        var woken = new LinkedHashMap<Waiter, List<Delivery>>();
        synchronized (this) {
            for (var stored : queues.values()) {
                for (Iterator<Waiter> all = stored.waiters.iterator(); all.hasNext(); ) {
                    var waiter = all.next();
                    var found = lease(stored, waiter.max, waiter.visibility);
                    if (!found.isEmpty() || !waiter.until.isAfter(clock.instant())) {
                        all.remove();
                        woken.put(waiter, found);
                    }
                }
            }
        }
        woken.forEach(CompletableFuture::complete);
    }

    private static final class InMemoryQueue {
        private QueueRecord queue;
        private final List<StoredMessage> messages = new ArrayList<>();
        private final LinkedHashSet<Waiter> waiters = new LinkedHashSet<>();
        private final Map<DeduplicationId, CompletionStage<List<MessageId>>> sentOnce = new HashMap<>();

        InMemoryQueue(QueueRecord queue) {
            this.queue = queue;
        }
    }

    private static final class StoredMessage {
        private final MessageId id;
        private final String body;
        private final Instant enqueued;
        private MessageMetadata metadata = MessageMetadata.NONE;
        private Instant visibleAt;
        private @Nullable ReceiptHandle handle;
        private @Nullable Instant firstReceived;
        private int count;

        StoredMessage(MessageId id, String body, Instant enqueued, Instant visibleAt) {
            this.id = id;
            this.body = body;
            this.enqueued = enqueued;
            this.visibleAt = visibleAt;
        }

        Delivery delivery() {
            if (handle == null || firstReceived == null) {
                throw new IllegalStateException("message " + id + " is not leased");
            }
            return new Delivery(
                    id,
                    id,
                    id.value(),
                    handle,
                    body,
                    false,
                    false,
                    enqueued,
                    firstReceived,
                    visibleAt,
                    count,
                    Optional.empty(),
                    metadata);
        }
    }

    private static final class Waiter extends CompletableFuture<List<Delivery>> {
        private final int max;
        private final Duration visibility;
        private final Instant until;

        Waiter(int max, Duration visibility, Instant until) {
            this.visibility = visibility;
            this.max = max;
            this.until = until;
        }
    }

    @Override
    public Traces traces() {
        return (destination, query) -> CompletableFuture.failedStage(new UnsupportedOperationException());
    }

    @Override
    public QueueManagement management(String account) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Inventory inventory(String account) {
        return Proxies.of(Inventory.class, (_, method, _) -> switch (method.getName()) {
            case "retryPolicy" -> Optional.empty();
            default -> throw new UnsupportedOperationException();
        });
    }
}
