/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.memory.BoundedMap;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Sends messages to the temporary queues and topics of other shards. Like those queues, the messages are not stored. */
final class RemoteReplies {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteReplies.class);
    private static final int REMEMBERED_MAX = 10_000;

    /** How long a place is trusted, and so how long a producer may not learn that the queue was deleted. */
    private static final Duration TRUSTED_MAX = Duration.ofSeconds(1);

    private final RemoteContext context;
    private final ReplyWindow memory;
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);
    private final Map<String, Location> locations = BoundedMap.lru(REMEMBERED_MAX, this::forgetOwner);

    private record Location(int shard, long foundNanos) {}

    /** Sends a reply when its transaction has committed. */
    static final class PendingReply extends TransactionOperationAbstract {
        private final Supplier<CompletableFuture<Void>> transfer;

        PendingReply(Supplier<CompletableFuture<Void>> transfer) {
            this.transfer = transfer;
        }

        @Override
        public void afterCommit(Transaction tx) {
            var _ = transfer.get();
        }
    }

    RemoteReplies(RemoteContext context, ReplyWindow memory) {
        this.context = context;
        this.memory = memory;
    }

    boolean wasFound(SimpleString address) {
        return locations.containsKey(address.toString());
    }

    private void forgetOwner(String address) {
        context.owners().forgetRemoteTemporary(address);
    }

    /** Asks the other shards for a temporary address. One that is unavailable has lost its temporary addresses. */
    boolean find(RemoteClient client, SimpleString address) throws Exception {
        var name = address.toString();
        var known = locations.get(name);
        if (known != null && Poller.SYSTEM.since(known.foundNanos()).compareTo(TRUSTED_MAX) < 0) {
            return true;
        }
        var found = new CompletableFuture<Optional<Integer>>();
        var responses = client.visibleShards().stream()
                .filter(shard -> shard != context.shard())
                .map(shard -> client.request(shard, Frame.Operation.QUERY_ADDRESS, name)
                        .thenAccept(values -> {
                            if (!values.isEmpty()
                                    && RemoteAddress.parse(values.get(0)).isTemporary()) {
                                found.complete(Optional.of(shard));
                            }
                        }))
                .toArray(CompletableFuture[]::new);
        BackgroundTasks.whenDone(
                CompletableFuture.allOf(responses), (done, unavailable) -> found.complete(Optional.empty()));
        var shard = client.block(found);
        if (shard.isPresent()) {
            context.owners().addRemoteTemporary(name, client.tenant());
            locations.put(name, new Location(shard.get(), System.nanoTime()));
        } else if (known != null) {
            locations.remove(name);
            context.owners().forgetRemoteTemporary(name);
        }
        return shard.isPresent();
    }

    void send(
            RemoteClient client,
            SimpleString address,
            @Nullable RoutingType routing,
            Message message,
            @Nullable Transaction tx)
            throws Exception {
        var size = message.getWholeMessageSize();
        try {
            requireSize(address, size);
            memory.enter(size);
            try {
                sendAdmitted(client, address, routing, EncodedMessage.of(message), tx);
            } finally {
                memory.add(-size);
            }
        } finally {
            EncodedMessage.discard(message);
        }
    }

    private void sendAdmitted(
            RemoteClient client,
            SimpleString address,
            @Nullable RoutingType routing,
            EncodedMessage encoded,
            @Nullable Transaction tx)
            throws Exception {
        var location = locations.get(address.toString());
        if (location == null) {
            throw new ActiveMQNonExistentQueueException("temporary queue " + address + " no longer exists");
        }
        Supplier<CompletableFuture<Void>> transfer =
                () -> transfer(client, location.shard(), address, routing, encoded);
        if (tx == null) {
            context.responses().hold(context.server().getStorageManager().getContext(), transfer.get());
        } else {
            tx.addOperation(new PendingReply(transfer));
            context.engine().part(ResourceLimitEngine.class).transactions().chargeMessage(tx, encoded.size());
        }
    }

    private CompletableFuture<Void> transfer(
            RemoteClient client,
            int shard,
            SimpleString address,
            @Nullable RoutingType routing,
            EncodedMessage message) {
        memory.add(message.size());
        return client.send(shard, address, routing, message)
                .handle((done, failure) -> onSent(address, message, failure));
    }

    private void requireSize(SimpleString address, long bytes) throws ActiveMQException {
        var bytesMax = context.outboxes().messageBytesMax();
        if (bytes > bytesMax) {
            throw new SendRejectedException("the message to " + address + " has " + bytes
                    + " bytes; allowed for an address on another shard: " + bytesMax);
        }
    }

    private @Nullable Void onSent(SimpleString address, EncodedMessage message, @Nullable Throwable failure) {
        memory.add(-message.size());
        if (failure != null) {
            var cause = FutureFailure.cause(failure);
            var isExpected =
                    cause instanceof ActiveMQNonExistentQueueException || cause instanceof ShardUnavailableException;
            LOG.atLevel(!isExpected && warnings.allows() ? Level.WARN : Level.DEBUG)
                    .log("Dropped a message for temporary queue {} of another shard: {}", address, cause.getMessage());
            context.engine().drops().add(MessageEnd.REPLY_FAILED, address, 1);
            // The next send then looks for the queue again, and fails if it is gone.
            locations.computeIfPresent(
                    address.toString(),
                    (same, location) -> new Location(location.shard(), System.nanoTime() - TRUSTED_MAX.toNanos()));
        }
        return null;
    }
}
