/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.Precondition;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeliveryFailure;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.remote.RemoteQueues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The management operations that one caller may perform on queues, including those that CMQ actions cannot see. Names
 * must match exactly. Operations fail with 4440/10100 if the queue does not exist, and with 4000/10461 if the caller
 * lacks the permission. No method blocks, and a stage that completes normally means that the effect is durable.
 */
public interface QueueManagement {
    /**
     * Returns the destination that reaches only this queue, if this shard has a queue of any kind or a push queue with
     * this name. The destination is the queue's address, followed by {@code ::} and its full name if that differs. The
     * caller needs no permission.
     */
    Optional<String> destinationOf(String queue);

    /** Returns whether this shard knows a move of the tenant with this ID. The caller needs no permission. */
    boolean hasMove(String moveId);

    /** Returns whether this shard has a connection with this ID that the caller may close. */
    boolean hasConnection(String connectionId);

    /** Continues a search for less than a second, and shows the given number of characters of each body. */
    CompletionStage<SearchResult<BrowsedMessage>> browse(String queue, Search search, int bodyLength);

    /** Works like {@link #browse}, but returns all that is stored of each message. */
    CompletionStage<ExportPage> export(String queue, MessageSelection selection, String cursor);

    /** Returns a part of the body of the message with this ID in any state, or an empty result if the queue lacks it. */
    CompletionStage<Optional<BodyPart>> readBody(String queue, long id, long offset);

    /** Returns what the caller may do. */
    CallerRights rights();

    /** Stores all messages of the request that no earlier attempt has stored, or none of them. */
    CompletionStage<MessageImport.Progress> importLines(String queue, MessageImport request);

    /** Deletes a delayed message, and completes with false if there is none. Its sender needs only the permission to send. */
    CompletionStage<Boolean> cancelDelayed(String queue, long id, boolean isExact);

    /** Works like {@link #cancelDelayed}, but gives the message a new delay. */
    CompletionStage<Boolean> reschedule(String queue, long id, boolean isExact, Duration delay);

    /** Returns the most recent dead-letter counts immediately, and starts a recount if they are out of date. */
    CompletionStage<DeadLetterGroups> deadLetters();

    /** Starts a move, which runs in the background for as long as this node is the leader. */
    default MessageMove move(MessageMove.Request request) {
        return move(request, RemoteQueues.NONE);
    }

    /** Starts a move whose target queues may be among the given queues of other shards. */
    MessageMove move(MessageMove.Request request, RemoteQueues remote);

    /** Returns the running moves and the most recently finished ones, newest first. */
    List<MessageMove> moves();

    /** Cancels a move. The stage completes when the move has ended. */
    CompletionStage<MessageMove> cancel(String moveId);

    /** Deletes every message in any state and completes with the number of deleted messages. */
    CompletionStage<Long> purge(String queue);

    /** Returns the operations on the unreadable messages of a queue, which may be that of a push subscription. */
    QuarantineManagement quarantine(String queue);

    /** Stops or restarts the delivery of a durable queue's messages to all consumers. */
    CompletionStage<Void> setPaused(String queue, boolean isPaused);

    /** Sets the acknowledgement timeout of a durable queue that is not visible to CMQ actions. Zero removes it. */
    CompletionStage<Void> setAckTimeout(String queue, Duration timeout, Precondition precondition);

    /** Closes one of the connections in the caller's inventory, and completes with its client. */
    CompletionStage<Inventory.ClientInfo> closeConnection(String connectionId);

    /** Closes a consumer, together with its connection if its protocol requires that. */
    CompletionStage<ClosedConsumer> closeConsumer(String queue, String consumerId);

    /** Stores a text message in this queue only. */
    CompletionStage<MessageId> put(String queue, NewMessage message);

    /**
     * Creates a queue, or completes with false if it already exists. Fails with 4460/10210 if something else has its
     * name.
     */
    CompletionStage<Boolean> declare(QueueDefinition queue);

    /** Creates a topic, or completes with false if it already exists. */
    CompletionStage<Boolean> declareTopic(String name);

    /** Fails with 4000/10750 if the broker's configuration depends on the queue. */
    void requireRemovable(String queue);

    /**
     * Returns new messages of a queue without changing it. A request that starts a tail completes at once. Cancel the
     * future when the caller no longer waits for it.
     */
    CompletableFuture<TailPage> tailQueue(String queue, TailRequest request);

    /** Works like {@link #tailQueue} for the messages that are published to a topic, which the caller has looked up. */
    CompletableFuture<TailPage> tailTopic(String topic, TailRequest request);

    /** Deletes a queue that is not visible to CMQ actions, and therefore has no revision. */
    CompletionStage<Void> remove(String queue, Precondition precondition);

    /** Returns the address of a topic that the caller may delete. Fails with 4440/10600 if there is no such topic. */
    String removableTopic(String topic);

    /** The client of a consumer that was closed, and whether it lost its whole connection. */
    record ClosedConsumer(Inventory.ClientInfo peer, boolean isConnectionClosed) {}

    /**
     * The dead letters in one queue that have the same cause, with the times of the first and the last in milliseconds.
     *
     * @param failures how many of them have each kind of last failure
     */
    record DeadLetterGroup(
            String queue,
            DeadLetter cause,
            long count,
            long first,
            long last,
            Map<DeliveryFailure.Kind, Long> failures) {}

    /** The groups of dead letters, largest first. */
    record DeadLetterGroups(List<DeadLetterGroup> groups, boolean isCounting) {}
}
