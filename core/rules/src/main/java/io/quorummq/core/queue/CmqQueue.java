/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.Permission;
import io.quorummq.core.Precondition;
import io.quorummq.core.Revision;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.message.Receiver;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A CMQ caller's view of one queue, which validates each call and then passes it to the broker. A call is rejected by
 * throwing {@link io.quorummq.core.CmqException} or by returning a stage that fails with one. An instance is meant for
 * a single call and must not be cached.
 */
public final class CmqQueue {
    private final Broker broker;
    private final QueueRecord queue;
    private final CmqQueueService queues;

    CmqQueue(Broker broker, QueueRecord queue, CmqQueueService queues) {
        this.broker = broker;
        this.queue = queue;
        this.queues = queues;
    }

    /** Returns the queue's record as of the start of this call. */
    public QueueRecord queue() {
        return queue;
    }

    /** Returns the revision of the attributes in {@link #queue}. */
    public Revision revision() {
        var attributes = withAckTimeout().queue.attributes();
        var values = Stream.of(QueueAttribute.values())
                .filter(attribute ->
                        !attribute.isOptional() || attributes.optional().containsKey(attribute))
                .map(attribute -> attribute.parameter() + "=" + attribute.of(attributes))
                .toList();
        return Revision.of(queue.id(), values, attributes.deadLetterPolicy(), attributes.tags());
    }

    /** Describes the queue if it is multicast or not named after its address. */
    public Optional<QualifiedQueue> qualified() {
        return broker.findQualified(queue.name());
    }

    /** Returns the caller's tenant, which the name of a temporary queue does not reveal. */
    public TenantName tenant() {
        return queues.tenant();
    }

    public boolean isNativeRequest() {
        return queues.isNativeRequest();
    }

    /** Returns the limits that apply to all queues. */
    public Limits limits() {
        return queues.limits();
    }

    /** Returns the queue's current message counts. */
    public QueueCounts counts() {
        return broker.counts(queue);
    }

    /** Changes the given attributes and keeps the others. A limit that was never set remains unset. */
    public CompletionStage<CmqQueue> set(AttributeChanges changes) {
        return setFrom(current -> changes);
    }

    /**
     * Works like {@link #set}, for changes that depend on the current attributes. No other change can happen in
     * between.
     */
    public CompletionStage<CmqQueue> setFrom(Function<QueueAttributes, AttributeChanges> changes) {
        queues.require(broker, Permission.CHANGE, queue.name());
        return queues.change(broker, queue.name(), now -> {
                    queues.precondition().check(new CmqQueue(broker, now, queues).revision());
                    var wanted = changes.apply(now.attributes());
                    return wanted.includes(QueueAttribute.ACK_TIMEOUT)
                                    && qualified().isPresent()
                            ? setWithSeparateTimeout(now, wanted)
                            : update(now, changed(now, wanted));
                })
                .thenApply(CmqQueue::withAckTimeout);
    }

    /** A qualified queue stores its acknowledgement timeout as a subscription does. */
    private CompletionStage<CmqQueue> setWithSeparateTimeout(QueueRecord now, AttributeChanges changes) {
        var seconds = QueueAttribute.ACK_TIMEOUT.of(changes.applyTo(now.attributes(), limits()));
        var updated = changes.includesOnly(QueueAttribute.ACK_TIMEOUT)
                ? CompletableFuture.completedStage(new CmqQueue(broker, now, queues))
                : update(now, changed(now, changes.without(QueueAttribute.ACK_TIMEOUT)));
        return updated.thenCompose(result -> queues.management()
                .setAckTimeout(now.name().value(), Duration.ofSeconds(seconds), Precondition.NONE)
                .thenApply(stored -> result));
    }

    /** Returns the view for responses, whose attributes include the acknowledgement timeout of a qualified queue. */
    CmqQueue withAckTimeout() {
        return qualified().isEmpty()
                ? this
                : viewWith(
                        queue.attributes()
                                .with(
                                        QueueAttribute.ACK_TIMEOUT,
                                        broker.ackTimeout(queue).toSeconds()),
                        queue.governed());
    }

    private CmqQueue viewWith(QueueAttributes attributes, boolean governed) {
        return new CmqQueue(
                broker,
                new QueueRecord(queue.name(), queue.id(), attributes, governed, queue.created(), queue.modified()),
                queues);
    }

    /** Previews {@link #set} without changing anything. Fails in the same cases. */
    public CompletionStage<AttributeChangePreview> preview(AttributeChanges changes) {
        queues.require(broker, Permission.CHANGE, queue.name());
        queues.precondition().check(revision());
        var after = changed(withAckTimeout().queue, changes);
        return broker.countTooOld(queue, after, AttributeChangePreview.MESSAGES_MAX)
                .thenApply(tooOld -> new AttributeChangePreview(viewWith(after, true), tooOld));
    }

    private QueueAttributes changed(QueueRecord now, AttributeChanges changes) {
        var after = changes.applyTo(now.attributes(), queues.limits());
        qualified().ifPresent(found -> found.requireSupported(after));
        // Otherwise, the commit and rollback decisions of JMS producers would be delivered as ordinary messages.
        if (QueueAttribute.TRANSACTION.of(now.attributes()) > QueueAttribute.TRANSACTION.of(after)) {
            var undecided = broker.halfMessages(now).count();
            if (undecided > 0) {
                throw CmqError.PARAMETERS_ERROR.because(
                        QueueAttribute.TRANSACTION.parameter(),
                        0,
                        "1 until its " + undecided + " half messages are decided");
            }
        }
        var delay = QueueAttribute.DEFAULT_DELAY;
        if (QueueAttribute.ORDERED_GROUPS.isOn(after)
                && delay.of(after) < delay.of(now.attributes())
                && broker.counts(now).delayed() > 0) {
            throw CmqError.PARAMETERS_ERROR.because(
                    delay.parameter(),
                    delay.of(after),
                    "at least " + delay.of(now.attributes())
                            + " while messages are delayed, because new ones would overtake them in their groups");
        }
        return changes.changeDeadLetterPolicy() ? queues.withTarget(broker, now.name(), after) : after;
    }

    /** Removes the dead-letter policy. Fails with 4000/10730 if there is none. */
    public CompletionStage<CmqQueue> unbindDeadLetterQueue() {
        queues.require(broker, Permission.CHANGE, queue.name());
        return queues.change(broker, queue.name(), now -> {
            if (now.attributes().deadLetterPolicy().isEmpty()) {
                throw CmqError.DEAD_LETTER_QUEUE_NOT_FOUND.because("queueName", now.name());
            }
            return update(now, now.attributes().withDeadLetterPolicy(null));
        });
    }

    /** Deletes every message of the queue in any state. */
    public CompletionStage<Void> clear() {
        queues.require(broker, Permission.RECEIVE, queue.name());
        new QueueReferences(broker, queues).discardWaitingMessages(queue.name());
        return broker.clear(queue);
    }

    /**
     * Replays all messages produced since the given time. Fails with 6050/10670 if the queue does not retain consumed
     * messages.
     */
    public CompletionStage<Void> rewind(Instant since) {
        requireRewind();
        return broker.rewind(queue, since);
    }

    /** Previews {@link #rewind} without changing anything. Fails in the same cases. */
    public CompletionStage<RewindPreview> previewRewind(Instant since) {
        requireRewind();
        return broker.previewRewind(queue, since);
    }

    private void requireRewind() {
        queues.require(broker, Permission.RECEIVE, queue.name());
        if (queue.attributes().rewind().isZero()) {
            throw CmqError.REWIND_OFF.because("rewindSeconds", 0, "a queue with rewindSeconds greater than 0");
        }
    }

    /**
     * Stores the messages atomically. The whole call fails if a message is empty (4000/10120), too large (4400/10230)
     * or delayed too long (4000/10692), if the batch has too many messages (4000/10370) or too many bytes (4470/10300),
     * or if the queue is full (4410/10240).
     */
    public CompletionStage<List<MessageId>> send(List<NewMessage> messages) {
        return send(messages, Optional.empty());
    }

    /**
     * Works like {@link #send}, but stores nothing if messages were sent with this ID before; see
     * {@link Broker#sendOnce}.
     */
    public CompletionStage<List<MessageId>> sendOnce(List<NewMessage> messages, DeduplicationId id) {
        if (QueueAttribute.TIMED_DEDUPLICATION.isOn(queue.attributes())) {
            return send(messages, Optional.of(id));
        }
        check(messages);
        return broker.sendOnce(queue, accepted(messages), id);
    }

    private CompletionStage<List<MessageId>> send(List<NewMessage> messages, Optional<DeduplicationId> id) {
        check(messages);
        var batch = new SendBatch(broker, queue, this::accepted);
        for (var i = 0; i < messages.size(); i++) {
            batch.addPart(messages.get(i), id, i);
        }
        return batch.send();
    }

    /** Begins a send in which a rejected message does not affect the others. The caller limits their number. */
    public SendBatch batch() {
        queues.require(broker, Permission.SEND, queue.name());
        return new SendBatch(broker, queue, message -> {
            checkedSize(message);
            return accepted(message);
        });
    }

    /** Returns the delay of a send that names none. */
    public Duration defaultDelay() {
        return Duration.ofSeconds(QueueAttribute.DEFAULT_DELAY.of(queue.attributes()));
    }

    /** Works like {@link #send}, but stores half messages. Fails with 4490/10790 if the queue does not accept them. */
    public CompletionStage<List<MessageId>> prepare(
            List<NewMessage> messages, String account, OptionalLong firstQuerySeconds) {
        check(messages);
        if (!acceptsHalfMessages()) {
            throw CmqError.NO_TRANSACTIONS.because("queueName", queue.name(), "a queue with transaction=1");
        }
        var seconds = firstQuerySeconds.orElse(QueueAttribute.FIRST_QUERY_INTERVAL.of(queue.attributes()));
        return broker.halfMessages(queue).prepare(accepted(messages), account, Duration.ofSeconds(seconds));
    }

    private List<NewMessage> accepted(List<NewMessage> messages) {
        return messages.stream().map(this::accepted).toList();
    }

    private NewMessage accepted(NewMessage message) {
        var address = qualified().map(QualifiedQueue::address).orElseGet(queue.name()::address);
        return broker.policies().apply(queues.account(), address, message).sentBy(queues.account(), broker.level());
    }

    private boolean acceptsHalfMessages() {
        return QueueAttribute.TRANSACTION.of(queue.attributes()) == 1;
    }

    /** Returns the half messages of this queue. The caller must have the permission to send. */
    public HalfMessages halfMessages() {
        queues.require(broker, Permission.SEND, queue.name());
        return broker.halfMessages(queue);
    }

    /** Returns the number of undecided half messages, or an empty result if the queue does not accept them. */
    public OptionalLong halfMessageCount() {
        return acceptsHalfMessages()
                ? OptionalLong.of(broker.halfMessages(queue).count())
                : OptionalLong.empty();
    }

    private void check(List<NewMessage> messages) {
        queues.require(broker, Permission.SEND, queue.name());
        var limits = limits();
        limits.checkBatchSize("msgBody", messages.size());
        var total = messages.stream().mapToLong(this::checkedSize).sum();
        limits.checkBatchBytes(messages.size(), total);
    }

    private int checkedSize(NewMessage message) {
        var size = message.size();
        limits().checkMessageBytes(size);
        SendRules.of(queue).checkSize(size);
        limits().checkDelay(message.delay());
        return size;
    }

    /**
     * Leases up to {@code max} messages for the visibility timeout, waiting up to {@code wait} for the first one, and
     * completes with an empty list if there was none. Cancel the future when the caller no longer waits for it.
     */
    public CompletableFuture<List<Delivery>> receive(int max, Duration wait, Duration visibility, String host) {
        queues.require(broker, Permission.RECEIVE, queue.name());
        limits().checkBatchSize("numOfMsg", max);
        var limitsAttempts = queues.isNativeRequest() && !QueueAttribute.PLAIN_LEASES.isOn(queue.attributes());
        var receiver = new Receiver(Accounts.idOf(queues.account()), host, limitsAttempts);
        return broker.receive(queue, max, wait, visibility, receiver);
    }

    /** Receives messages with the queue's own visibility timeout. */
    public CompletableFuture<List<Delivery>> receive(int max, Duration wait) {
        return receive(max, wait, queue.attributes().visibilityTimeout(), "");
    }

    /** Returns the operations that extend or end leases. The caller must have the permission to receive. */
    public LeaseControl leases() {
        queues.require(broker, Permission.RECEIVE, queue.name());
        return broker.leases(queue);
    }

    /**
     * Atomically deletes the messages that these handles lease. Completes with the invalid handles in the given order,
     * each as often as it was given.
     */
    public CompletionStage<List<ReceiptHandle>> delete(List<ReceiptHandle> handles) {
        queues.require(broker, Permission.RECEIVE, queue.name());
        limits().checkBatchSize("receiptHandle", handles.size());
        var distinct = handles.stream().distinct().toList();
        return broker.deleteLeased(queue, distinct).thenApply(refused -> {
            if (refused.isEmpty()) {
                return refused;
            }
            var invalid = new HashSet<>(refused);
            return handles.stream().filter(invalid::contains).toList();
        });
    }

    /** Works like {@link Broker#receiveCount}. */
    public int receiveCount(long storedId) {
        queues.require(broker, Permission.RECEIVE, queue.name());
        return broker.receiveCount(queue, storedId);
    }

    /** Returns the wait time for a receive that does not specify one. */
    public Duration pollingWait() {
        return queue.attributes().pollingWait();
    }

    /** Returns the ID that CMQ responses report for this queue's dead-letter queue. */
    public Optional<String> deadLetterQueueId() {
        return queue.attributes().deadLetterQueue().map(queues::idOf);
    }

    private CompletionStage<CmqQueue> update(QueueRecord now, QueueAttributes after) {
        // The response has the ID of the dead-letter queue, which cannot be requested from another shard afterwards.
        after.deadLetterQueue().ifPresent(target -> queues.remote().idsOf(List.of(target)));
        return broker.update(now, after).thenApply(updated -> new CmqQueue(broker, updated, queues));
    }
}
