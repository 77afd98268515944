/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.Permission;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Management;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.message.ReceiptHandle;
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

/**
 * What the CMQ rules need of the broker that keeps the queues.
 *
 * <p>A stage that completes normally means that the effect is durable. Stages fail with {@link
 * io.quorummq.core.CmqException} where CMQ has an answer for the case; any other failure is a bug or a broker that is
 * stopping, and the outcome of the call is unknown. No method blocks on storage; stages complete on pool threads, which
 * may write an answer but must not wait for anything.
 */
public interface Broker {
    /** The feature level of the cluster, which decides what may be stored. */
    default FeatureLevel level() {
        return FeatureLevel.LATEST;
    }

    /** The topics beside the queues. */
    TopicBroker topics();

    /** Whose they are; empty for a broker that has the default tenant alone, without limits. */
    default Optional<Tenants> tenants() {
        return Optional.empty();
    }

    /** What became of their messages. */
    Traces traces();

    /** The queues and topics of every name, as the credential of this id may see them; all for an empty one. */
    Inventory inventory(String account);

    /** The same of one tenant alone, by their addresses. */
    default Inventory inventory(String account, TenantName tenant) {
        return inventory(account);
    }

    /** The same, to work on them. */
    Management management(String account);

    /** The same of one tenant alone, by their addresses. */
    default Management management(String account, TenantName tenant) {
        return management(account);
    }

    /** Every durable queue that CMQ callers may see, ordered by name without regard to case. */
    List<QueueRecord> queues();

    /** The stored queues that CMQ callers do not see, in no order. */
    default List<OtherQueue> otherQueues() {
        return List.of();
    }

    /** The queue of exactly this name, else the one that differs from it in case alone. */
    Optional<QueueRecord> find(QueueName name);

    /**
     * The queue that callers mean who send or receive by this name: as {@link #find}, but who once wrote a name in another case goes
     * on to mean the same queue when one of exactly this name comes up.
     */
    default Optional<QueueRecord> findMeant(QueueName name) {
        return find(name);
    }

    /**
     * What has exactly this name and is no queue that CMQ callers may see, in a few words that follow "that of": no queue of this
     * name can be made beside it.
     */
    default Optional<String> inTheWay(QueueName name) {
        return Optional.empty();
    }

    /**
     * Whether this queue may be changed, cleared and deleted by its name in another letter case: CreateQueue created it, and no other
     * queue has had a name that differs only in case while it existed.
     */
    default boolean isCaseInsensitive(QueueRecord queue) {
        return false;
    }

    /** What the credential of this id lacks to do this with a queue, as broker.xml calls it; empty if it may. */
    default Optional<String> lacking(String account, Permission permission, QueueName queue) {
        return Optional.empty();
    }

    /** Creates a governed queue; fails with 4460/10210 if one of exactly this name has come up meanwhile. */
    CompletionStage<QueueRecord> create(QueueName name, QueueAttributes attributes);

    /** Replaces the attributes of a queue, which is governed from then on. */
    CompletionStage<QueueRecord> update(QueueRecord queue, QueueAttributes attributes);

    /**
     * How many of the first messages of a queue, of so many at most, would be too old for it with these attributes. Those that are
     * leased or delayed do not count.
     */
    CompletionStage<Long> countTooOld(QueueRecord queue, QueueAttributes attributes, int messagesMax);

    /** Deletes the queue with all its messages and leases; waiting receives end empty. */
    CompletionStage<Void> delete(QueueRecord queue);

    /** Deletes every message of the queue in any state: visible, leased, delayed. */
    CompletionStage<Void> clear(QueueRecord queue);

    /**
     * Has every message come again that was produced since then, whoever consumed it; what somebody holds stays with them. Refuses with
     * 4000/10680 a time that is to come, or before what the queue keeps.
     */
    CompletionStage<Void> rewind(QueueRecord queue, Instant since);

    /** What {@link #rewind} would do; refuses what that refuses, and changes nothing. */
    CompletionStage<RewindPreview> previewRewind(QueueRecord queue, Instant since);

    /** The queue's counts now. */
    QueueCounts counts(QueueRecord queue);

    /** What is delayed and leased in all queues now, those that no CMQ caller sees included. */
    TimeFigures timeFigures();

    /** The current usage of the broker's resource limits. */
    default List<LimitUsage> limits() {
        return List.of();
    }

    /**
     * Stores all messages in one atomic step; the ids come in the order of the messages. Refuses with 4410/10240 what
     * {@link SendRules#checkRoom} says does not fit, and with 6070/10690 too many delayed messages.
     */
    CompletionStage<List<MessageId>> send(QueueRecord queue, List<NewMessage> messages);

    /**
     * As {@link #send}, unless messages were sent to the queue under this id before, by whatever protocol, and the queue
     * still remembers it: then stores nothing, and completes as the first send did, once that is durable. The ids follow
     * from queue and id, so that a repetition is answered with the same ones. A send that failed leaves its id unused.
     */
    CompletionStage<List<MessageId>> sendOnce(QueueRecord queue, List<NewMessage> messages, DeduplicationId id);

    /**
     * Leases up to {@code max} visible messages for the queue's visibility time, waiting up to {@code wait} for the
     * first one; completes with an empty list when there was none. Holds no thread while it waits. Fails with {@link
     * BrokerClosedException} if the broker is closed before a message was leased.
     *
     * <p>A caller that has gone away cancels the future: a message whose lease was not recorded yet goes back
     * uncounted.
     */
    CompletableFuture<List<Delivery>> receive(QueueRecord queue, int max, Duration wait);

    /**
     * Deletes the messages that these handles lease, in one step; completes with the handles that are unknown, outdated
     * or expired, in the order given.
     */
    CompletionStage<List<ReceiptHandle>> deleteLeased(QueueRecord queue, List<ReceiptHandle> handles);

    /** Those of this queue. */
    default HalfMessages halfMessages(QueueRecord queue) {
        throw CmqError.NO_TRANSACTIONS.because("queueName", queue.name());
    }
}
