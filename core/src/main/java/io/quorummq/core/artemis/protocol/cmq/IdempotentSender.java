/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * Stores a send only once, however often it is retried. The deduplication id is added to Artemis' duplicate ID cache in
 * the same transaction as the messages, so it shares a namespace with the ids of JMS producers ({@code _AMQ_DUPL_ID}).
 * The messages do not carry the id, because an application that forwards a received message must not have it rejected
 * as a duplicate.
 */
final class IdempotentSender {
    private final ActiveMQServer server;
    private final DuplicateSendHandler repeated;

    /**
     * The sends in progress. The cache contains an id before its messages are durable, and a retry must not be
     * confirmed until they are.
     */
    private final Map<Key, CompletableFuture<List<MessageId>>> inFlight = new ConcurrentHashMap<>();

    IdempotentSender(ActiveMQServer server, DuplicateSendHandler repeated) {
        this.server = server;
        this.repeated = repeated;
    }

    /**
     * Stores the messages, or returns the result of an earlier send with the same id. Concurrent sends with the same id
     * share one outcome.
     */
    CompletableFuture<List<MessageId>> send(GateQueue queue, DeduplicationId id, int messages, Send send) {
        var key = new Key(queue.getID(), id);
        var mine = new CompletableFuture<List<MessageId>>();
        var other = inFlight.putIfAbsent(key, mine);
        if (other != null) {
            return other.copy();
        }
        CompletionStage<List<MessageId>> attempt = attempt(queue, key, messages, send);
        attempt.whenComplete((ids, failure) -> {
            inFlight.remove(key);
            if (failure == null) {
                mine.complete(ids);
            } else {
                mine.completeExceptionally(failure);
            }
        });
        return mine;
    }

    private CompletableFuture<List<MessageId>> attempt(GateQueue queue, Key key, int messages, Send send) {
        var ids = IntStream.range(0, messages).mapToObj(key::messageId).toList();
        var window = repeated.ids(queue.getAddress());
        // These are the bytes that the same id has in a JMS string property.
        var id = SimpleString.of(key.id.value()).getData();
        try (var operation = new StorageOperation(server)) {
            if (!window.contains(id)) {
                send.check();
                var tx = new TransactionImpl(server.getStorageManager());
                if (window.atomicVerify(id, tx)) {
                    return send.store(ids, tx);
                }
                tx.rollback(); // A JMS producer stored the same id first.
            }
            repeated.awaitFirst(queue.getAddress(), id);
            return operation.whenDurable(ids);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The steps that are specific to one send. */
    interface Send {
        /** Throws if there is no capacity for the messages. */
        void check();

        /** Stores the messages under the ids that receivers will see, and commits or rolls back the transaction. */
        CompletableFuture<List<MessageId>> store(List<MessageId> ids, Transaction tx);
    }

    private record Key(long queueId, DeduplicationId id) {
        /**
         * Derives a message id from this key and the index. The id is in the upper half of the positive longs, which
         * the ids of stored messages never reach.
         */
        MessageId messageId(int index) {
            try {
                var digest = MessageDigest.getInstance("SHA-256");
                digest.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                        .putLong(queueId)
                        .putInt(index)
                        .flip());
                var hash = ByteBuffer.wrap(digest.digest(id.value().getBytes(StandardCharsets.US_ASCII)));
                return new MessageId(hash.getLong() >>> 2 | 1L << 62);
            } catch (NoSuchAlgorithmException impossible) {
                throw new IllegalStateException("SHA-256 is required on every Java platform", impossible);
            }
        }
    }
}
