/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import io.quorummq.core.Digests;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * Stores a send or publish only once, however often it is retried. The deduplication id is added to Artemis' duplicate
 * ID cache in the same transaction as the messages. The messages do not carry the id, because an application that
 * forwards a received message must not have it rejected as a duplicate.
 */
public final class IdempotentSender {
    private final ActiveMQServer server;
    private final DuplicateSendHandler repeated;

    /**
     * The sends in progress. The cache contains an id before its messages are durable, and a retry must not be
     * confirmed until they are.
     */
    private final Map<Key, CompletableFuture<List<MessageId>>> inFlight = new ConcurrentHashMap<>();

    public IdempotentSender(ActiveMQServer server, DuplicateSendHandler repeated) {
        this.server = server;
        this.repeated = repeated;
    }

    /**
     * Stores the messages, or returns the result of an earlier send with the same id. Concurrent sends with the same id
     * share one outcome.
     */
    public CompletableFuture<List<MessageId>> send(Key key, int messages, Send send) {
        var mine = new CompletableFuture<List<MessageId>>();
        var other = inFlight.putIfAbsent(key, mine);
        if (other != null) {
            return other.copy();
        }
        CompletionStage<List<MessageId>> attempt = attempt(key, messages, send);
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

    private CompletableFuture<List<MessageId>> attempt(Key key, int messages, Send send) {
        var ids = key.messageIds(messages);
        var window = repeated.ids(key.address);
        // These are the bytes that the same id has in a JMS string property.
        var id = SimpleString.of(key.id).getData();
        try (var operation = new StorageOperation(server)) {
            while (!window.contains(id)) {
                send.check();
                var tx = new TransactionImpl(server.getStorageManager());
                if (window.atomicVerify(id, tx)) {
                    return send.store(ids, tx);
                }
                tx.rollback();
                // A JMS producer claimed the same id first. If its send has already ended, it may have been rejected.
                if (repeated.awaitFirst(key.address, id)) {
                    return operation.whenDurable(ids);
                }
            }
            repeated.awaitFirst(key.address, id);
            return operation.whenDurable(ids);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Forgets the ids of the sends to a queue, but not those of other qualified queues at its address. */
    public void forget(Queue queue) throws Exception {
        var window = repeated.ids(queue.getAddress());
        var prefix = Key.prefixOf(queue);
        var ids = window.getMap().stream()
                .map(entry -> SimpleString.of(entry.getA()))
                .toList();
        var own = ids.stream()
                .filter(id -> QueueAddress.isPlain(queue) ? !id.startsWith(Key.QUALIFIED) : id.startsWith(prefix))
                .toList();
        if (QueueAddress.isPlain(queue) && own.size() == ids.size()) {
            window.clear(); // This takes one synced write instead of one for each id.
            return;
        }
        for (var id : own) {
            window.deleteFromCache(id.getData());
        }
    }

    /** The steps that are specific to one send. */
    public interface Send {
        /** Throws if the messages cannot be accepted. It is not called for a retry of a stored send. */
        void check() throws Exception;

        /** Stores the messages under the ids that receivers will see, and commits or rolls back the transaction. */
        CompletableFuture<List<MessageId>> store(List<MessageId> ids, Transaction tx);
    }

    /**
     * Identifies a send and its retries.
     *
     * @param queueId distinguishes the message ids of different queues
     * @param id the entry in the duplicate ID cache of the address
     */
    public record Key(SimpleString address, long queueId, String id) {
        private static final long NO_QUEUE = -1;
        private static final SimpleString QUALIFIED = SimpleString.of("quorummq.queue ");

        /**
         * Returns the key of a send to a queue. For a plain queue, the id shares a namespace with {@code _AMQ_DUPL_ID}. Each
         * qualified queue has its own, or a send to one would be dropped as a retry of a send to another.
         */
        public static Key ofQueue(Queue queue, DeduplicationId id) {
            return new Key(
                    queue.getAddress(),
                    queue.getID(),
                    QueueAddress.isPlain(queue) ? id.value() : prefixOf(queue) + id.value());
        }

        private static SimpleString prefixOf(Queue queue) {
            return QUALIFIED.concat(queue.getID() + " ");
        }

        /**
         * Returns the key of a publish. Its entry includes the topic's ID, because the cache of the address also serves
         * a queue of the same name, and outlives a deleted topic as long as that queue exists.
         */
        public static Key ofTopic(SimpleString address, String topicId, DeduplicationId id) {
            return new Key(address, NO_QUEUE, topicId + " " + id.value());
        }

        /** Returns the ids under which receivers see the messages, which are the same for every retry. */
        public List<MessageId> messageIds(int count) {
            return IntStream.range(0, count).mapToObj(this::messageId).toList();
        }

        /**
         * Derives a message id from this key and the index. The id is in the upper half of the positive longs, which
         * the ids of stored messages never reach.
         */
        private MessageId messageId(int index) {
            var position = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                    .putLong(queueId)
                    .putInt(index);
            var hash = ByteBuffer.wrap(Digests.sha256(position.array(), id.getBytes(StandardCharsets.US_ASCII)));
            return new MessageId(hash.getLong() >>> 2 | 1L << 62);
        }
    }
}
