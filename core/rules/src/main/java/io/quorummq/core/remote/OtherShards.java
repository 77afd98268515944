/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import io.quorummq.core.message.QueueName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Calls the other shards of one tenant. No method blocks. A stage fails with 6000/10050 if a shard that it needs is
 * unavailable.
 */
public interface OtherShards {
    /**
     * Finds a queue on the shard that owns its name, ignoring case. Fails with 4440/10100 if there is none, and with
     * 4460/10210 if the name belongs to something else.
     */
    CompletionStage<QueueInfo> find(QueueName name);

    /**
     * Searches the other shards for a queue of any kind with exactly this tenant-relative name.
     *
     * @return the queue's destination as {@code QueueManagement.destinationOf} reports it, if a shard has the queue
     */
    CompletionStage<Optional<String>> destinationOf(String queue);

    /** Returns the references that all other shards have to the queues with exactly these names. */
    CompletionStage<List<QueueReference>> referencesTo(Set<QueueName> targets);

    /** Deletes the subscriptions on all other shards that copy messages to the queue. The call may be repeated. */
    CompletionStage<Void> deleteSubscriptionsOf(QueueName queue);

    /** Discards the messages that wait for the queue in the outboxes of the other shards, except unavailable ones. */
    CompletionStage<Void> discardMessagesFor(QueueName queue);

    /** Returns the executor on which a request continues after it has waited. Its threads belong to no broker. */
    Executor executor();
}
