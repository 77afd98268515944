/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.ListCache;
import io.quorummq.core.Permission;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessagePolicyCheck;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.message.Receiver;
import io.quorummq.core.remote.ForeignQueueNames;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.topic.TopicBroker;
import io.quorummq.core.trace.Traces;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The queue and message operations that the CMQ API needs from the broker that stores the queues.
 *
 * <p>A stage that completes normally means that the effect is durable. A stage fails with
 * {@link io.quorummq.core.CmqException} if CMQ defines an error for the case. Any other failure indicates a bug or a
 * stopping broker, and the outcome of the call is then unknown. No method blocks on storage. Stages complete on pool
 * threads, which may write a response but must not block.
 */
public interface Broker {
    /** Returns the feature level of the cluster, which determines what may be stored. */
    default FeatureLevel level() {
        return FeatureLevel.LATEST;
    }

    /** Returns the gate that each writing request must pass. A stopping broker waits for those that have entered. */
    default RequestGate requests() {
        return new RequestGate();
    }

    /** Returns the broker's topics. */
    TopicBroker topics();

    /** Returns the broker's tenants, or an empty result if it has only the default tenant and no tenant limits. */
    default Optional<Tenants> tenants() {
        return Optional.empty();
    }

    /** Returns the broker's message traces. */
    Traces traces();

    /**
     * Returns the queues and topics, with any name, that the given credential may see. An empty credential ID sees all
     * of them.
     */
    Inventory inventory(String account);

    /** Returns the inventory of one tenant, in which queues and topics are named by their addresses. */
    default Inventory inventory(String account, TenantName tenant) {
        return inventory(account);
    }

    /** Returns the management operations that the given credential may perform. */
    QueueManagement management(String account);

    /** Returns the management operations for one tenant, in which queues and topics are named by their addresses. */
    default QueueManagement management(String account, TenantName tenant) {
        return management(account);
    }

    /** Returns every durable queue that CMQ callers may see, ordered case-insensitively by name. */
    List<QueueRecord> queues();

    /** Returns those of {@link #queues} that belong to the tenant, in no particular order. */
    default Stream<QueueRecord> queuesOf(TenantName tenant) {
        return queues().stream().filter(queue -> queue.name().tenant().equals(tenant));
    }

    /** Returns the queues whose dead-letter policy names the given queue, in no particular order. */
    default Stream<QueueRecord> deadLetterSourcesOf(QueueName target) {
        return queuesOf(target.tenant())
                .filter(queue -> queue.attributes()
                        .deadLetterQueue()
                        .filter(target::equals)
                        .isPresent());
    }

    /**
     * Returns a cache for lists of the queues and topics that an account may see. The broker invalidates it when their names
     * or the account's permissions change, but not when their attributes or counts do.
     */
    default ListCache lists(String account, boolean includeTemporary) {
        return new ListCache();
    }

    /** Returns an upper bound for the number of {@link #queues}. A broker should not have to scan for it. */
    default long queueCountBound() {
        return queues().size();
    }

    /** Returns the durable queues that ListQueue omits by default, in no particular order. */
    default List<NonCmqQueue> otherQueues() {
        return List.of();
    }

    /** Describes the queue of exactly this name if it is multicast or not named after its address. */
    default Optional<QualifiedQueue> findQualified(QueueName name) {
        return Optional.empty();
    }

    /** Returns the qualified queues that other shards are known to have. */
    default ForeignQueueNames foreignQueues() {
        return new ForeignQueueNames();
    }

    /** Returns the acknowledgement timeout, which the record of a qualified queue does not include, or else zero. */
    default Duration ackTimeout(QueueRecord queue) {
        return Duration.ofSeconds(QueueAttribute.ACK_TIMEOUT.of(queue.attributes()));
    }

    /** Returns whether {@link #resolve} has taken this name for a queue whose name differs in case. */
    default boolean isAlias(QueueName name) {
        return false;
    }

    /** Returns the queue with exactly this name, or else the one whose CMQ name differs only in case. */
    Optional<QueueRecord> find(QueueName name);

    /**
     * Returns the temporary queue with exactly this name. The record can be used only to send, and its name is that of
     * the queue's address, which need not have the tenant's prefix.
     */
    default Optional<QueueRecord> findTemporary(QueueName name) {
        return Optional.empty();
    }

    /**
     * Resolves the queue name of a send or receive. Works like {@link #find}, except that a name that once resolved to
     * a queue in a different case keeps resolving to that queue, even if a queue with exactly this name is created
     * later.
     */
    default Optional<QueueRecord> resolve(QueueName name) {
        return find(name);
    }

    /**
     * Describes the object that has exactly this name but is not a queue visible to CMQ callers, and therefore prevents
     * a queue of this name from being created. The description is a noun phrase that can follow "that of".
     */
    default Optional<String> nameConflict(QueueName name) {
        return Optional.empty();
    }

    /**
     * Whether this queue may be changed, cleared and deleted by its name in another letter case: CreateQueue created it, and no other
     * queue has had a name that differs only in case while it existed.
     */
    default boolean isCaseInsensitive(QueueRecord queue) {
        return false;
    }

    /**
     * Returns the permission, by its name in broker.xml, that the credential lacks for this operation on the queue.
     * Returns an empty result if the operation is allowed.
     */
    default Optional<String> missingPermission(String account, Permission permission, QueueName queue) {
        return Optional.empty();
    }

    /**
     * Creates a governed queue. Fails with 4460/10210 if a queue with exactly this name was created in the meantime.
     */
    CompletionStage<QueueRecord> create(QueueName name, QueueAttributes attributes);

    /** Replaces the attributes of a queue, which is governed from then on. */
    CompletionStage<QueueRecord> update(QueueRecord queue, QueueAttributes attributes);

    /**
     * Counts how many of the queue's first messages, up to the given maximum, would be too old under these attributes.
     * Leased and delayed messages are not counted.
     */
    CompletionStage<Long> countTooOld(QueueRecord queue, QueueAttributes attributes, int messagesMax);

    /** Deletes the queue with all its messages and leases. Waiting receives complete with no messages. */
    CompletionStage<Void> delete(QueueRecord queue);

    /** Deletes every message of the queue, whether it is visible, leased or delayed. */
    CompletionStage<Void> clear(QueueRecord queue);

    /**
     * Replays every message produced since the given time, regardless of which consumer received it. Messages that
     * consumers currently hold stay with them. Fails with 4000/10680 if the time is in the future or before the
     * retained period.
     */
    CompletionStage<Void> rewind(QueueRecord queue, Instant since);

    /** Previews {@link #rewind} without changing anything. Fails in the same cases. */
    CompletionStage<RewindPreview> previewRewind(QueueRecord queue, Instant since);

    /** Returns the queue's current message counts. */
    QueueCounts counts(QueueRecord queue);

    /**
     * Returns current statistics on the delayed and leased messages of all queues, including queues that CMQ callers
     * cannot see.
     */
    TimingStatistics timeFigures();

    /** Returns the addresses of other shards for which messages are waiting on this one, in no particular order. */
    default List<OutboxStatus> outboxes() {
        return List.of();
    }

    /** Returns whether the queue's address has no topic, divert or other queue that could get a share of its messages. */
    default boolean isOnlyReceiver(QueueName queue) {
        return true;
    }

    /** Discards the messages that wait on this shard for a queue of another, which {@link #isOnlyReceiver} there. */
    default CompletionStage<OutboxFlushResult> discardWaiting(QueueName queue) {
        return CompletableFuture.completedStage(OutboxFlushResult.EMPTY);
    }

    /** Returns the stored items of all tenants that the broker cannot read. */
    default List<UnreadableStatus> unreadableItems() {
        return List.of();
    }

    /** Returns the current usage of the broker's resource limits. */
    default List<LimitUsage> limits() {
        return List.of();
    }

    /**
     * Stores all messages atomically and completes with their IDs in the same order. Fails with 4410/10240 if
     * {@link SendRules#checkCapacity} rejects them, and with 6070/10690 if there would be too many delayed messages.
     */
    CompletionStage<List<MessageId>> send(QueueRecord queue, List<NewMessage> messages);

    /**
     * Works like {@link #send}, but deduplicates by the given ID. If the queue still remembers an earlier send with
     * this ID over any protocol, nothing is stored, and the call completes as the first send did once that send is
     * durable. The message IDs are derived from the queue and the deduplication ID, so a repeated send returns the same
     * ones. A failed send does not use up its ID.
     */
    CompletionStage<List<MessageId>> sendOnce(QueueRecord queue, List<NewMessage> messages, DeduplicationId id);

    /**
     * Works like {@link #send}, but leaves out each message whose key the queue has had within
     * {@link DeduplicationId#WINDOW}, and reports the ID of the first message with that key. Fails with 4420/10250 if
     * there is no memory for more keys.
     */
    default CompletionStage<List<MessageId>> sendDistinct(
            QueueRecord queue, List<NewMessage> messages, List<String> keys) {
        throw CmqError.PARAMETERS_ERROR.because("queueName", queue.name(), "a queue without timedDeduplication");
    }

    /** Returns how often the message with this {@link Delivery#storedId} was received, or 0 if it has left the queue. */
    int receiveCount(QueueRecord queue, long storedId);

    /**
     * Leases up to {@code max} visible messages for the given visibility timeout, waiting up to {@code wait} for the
     * first one. Completes with an empty list if there was none, and occupies no thread while it waits. Fails with
     * {@link BrokerClosedException} if the broker is closed before a message was leased.
     *
     * <p>Cancel the future when the caller has disconnected. A message whose lease has not been recorded yet then
     * returns to the queue without counting as received.
     */
    CompletableFuture<List<Delivery>> receive(
            QueueRecord queue, int max, Duration wait, Duration visibility, Receiver receiver);

    /** Receives messages as CMQ does, so that only the queue's policy limits their attempts. */
    default CompletableFuture<List<Delivery>> receive(QueueRecord queue, int max, Duration wait, Duration visibility) {
        return receive(queue, max, wait, visibility, Receiver.UNKNOWN);
    }

    /** Receives messages with the queue's own visibility timeout. */
    default CompletableFuture<List<Delivery>> receive(QueueRecord queue, int max, Duration wait) {
        return receive(queue, max, wait, queue.attributes().visibilityTimeout());
    }

    /** Returns the operations that extend or end the queue's leases. */
    LeaseControl leases(QueueRecord queue);

    /**
     * Atomically deletes the messages that these handles lease. Completes with the handles that are unknown, superseded
     * or expired, in the given order.
     */
    CompletionStage<List<ReceiptHandle>> deleteLeased(QueueRecord queue, List<ReceiptHandle> handles);

    /** Returns the half messages of the queue. */
    default HalfMessages halfMessages(QueueRecord queue) {
        throw CmqError.NO_TRANSACTIONS.because("queueName", queue.name());
    }

    /** Returns the message policies, which must see each message before {@link #send} or a similar method does. */
    default MessagePolicyCheck policies() {
        return MessagePolicyCheck.NONE;
    }

    /** Returns the number of messages of all tenants that were dropped for the reason since this broker started. */
    default long dropped(MessageEnd reason) {
        return 0;
    }

    /** Returns the queues of all tenants whose balance does not add up at this moment. */
    default List<Imbalance> imbalances() {
        return List.of();
    }
}
