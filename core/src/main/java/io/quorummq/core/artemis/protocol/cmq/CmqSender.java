/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.plugin.ArtemisPluginRejection;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.DeletedQueueSendGuard;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.storage.commit.IdempotentSender;
import io.quorummq.core.artemis.storage.commit.TimedDeduplication;
import io.quorummq.core.artemis.storage.message.ApiMessageEncoder;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.QueueRecord;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages from CMQ callers in queues. The messages of a request are stored atomically, and the request
 * completes when they are durable.
 */
final class CmqSender {
    private final ActiveMQServer server;
    private final SendPolicy policy;
    private final ApiMessageEncoder encoder;
    private final IdempotentSender sendsOnce;
    private final TimedDeduplication recent;

    CmqSender(
            ActiveMQServer server,
            DuplicateSendHandler repeatedSends,
            TimedDeduplication recent,
            SendPolicy policy,
            InstantSource clock) {
        this.recent = recent;
        this.server = server;
        this.policy = policy;
        this.encoder = new ApiMessageEncoder(server, clock, policy::ownerOf);
        this.sendsOnce = new IdempotentSender(server, repeatedSends);
    }

    /** Sends messages to a queue, enforcing the attributes in the given record. */
    CompletableFuture<List<MessageId>> send(GateQueue queue, QueueRecord rules, List<NewMessage> messages) {
        policy.check(SendPath.CMQ_SEND, ApiSend.request(queue, rules, messages));
        var ids = newIds(messages.size());
        // The copies of diverts and send-to-dla-on-no-route must not outlast a rejection.
        var mayReject = queue.getFilter() != null || !queue.isEnabled() || queue.isPurgeOnNoConsumers();
        var tx = messages.size() == 1 && !mayReject ? null : new TransactionImpl(server.getStorageManager());
        return store(queue, messages, ids, ids, tx, _ -> {});
    }

    /** Sends messages idempotently. They are stored only once, however often the send is retried with the same id. */
    CompletableFuture<List<MessageId>> sendOnce(
            GateQueue queue, QueueRecord rules, List<NewMessage> messages, DeduplicationId id) {
        var request = ApiSend.request(queue, rules, messages);
        policy.check(SendPath.UNLIMITED, request);
        var key = IdempotentSender.Key.ofQueue(queue, id);
        return sendsOnce.send(key, messages.size(), new IdempotentSender.Send() {
            @Override
            public void check() {
                policy.check(SendPath.CMQ_SEND, request);
            }

            @Override
            public CompletableFuture<List<MessageId>> store(List<MessageId> shown, Transaction tx) {
                return CmqSender.this.store(queue, messages, newIds(shown.size()), shown, tx, _ -> {});
            }
        });
    }

    /** Sends the messages whose keys the queue has not had within the deduplication window. */
    CompletableFuture<List<MessageId>> sendDistinct(
            GateQueue queue, QueueRecord rules, List<NewMessage> messages, List<String> keys) {
        policy.check(SendPath.UNLIMITED, ApiSend.request(queue, rules, messages));
        var all = newIds(messages.size());
        return recent.send(rules.name().tenant(), queue.getID(), keys, all, (indexes, addition) -> {
            var fresh = indexes.stream().map(messages::get).toList();
            var ids = indexes.stream().map(all::get).toList();
            policy.check(SendPath.CMQ_SEND, ApiSend.request(queue, rules, fresh));
            return store(queue, fresh, ids, ids, new TransactionImpl(server.getStorageManager()), addition);
        });
    }

    /** Lets the deduplication ids of a queue be used again. */
    void forgetIds(Queue queue) throws Exception {
        sendsOnce.forget(queue);
    }

    private List<MessageId> newIds(int count) {
        return Stream.generate(() -> new MessageId(server.getStorageManager().generateID()))
                .limit(count)
                .toList();
    }

    /**
     * Stores the messages in the given transaction, and commits or rolls it back. A single message may have
     * none.
     */
    private CompletableFuture<List<MessageId>> store(
            GateQueue queue,
            List<NewMessage> messages,
            List<MessageId> ids,
            List<MessageId> shown,
            @Nullable Transaction tx,
            TimedDeduplication.Addition addition) {
        try (var operation = new StorageOperation(server)) {
            try {
                for (var i = 0; i < messages.size(); i++) {
                    var id = ids.get(i).value();
                    route(queue, encoder.forQueue(messages.get(i), id, shown.get(i), queue.getAddress()), tx);
                }
                DeletedQueueSendGuard.requireOpen(queue);
                if (tx != null) {
                    addition.addTo(tx);
                }
            } catch (Exception e) {
                if (tx != null) {
                    // Otherwise the messages already routed would still count toward the size of the address.
                    tx.rollback();
                }
                ArtemisPluginRejection.throwIfMarked(e);
                throw e;
            }
            if (tx != null) {
                tx.commit();
            }
            return operation.whenDurable(shown);
        } catch (ActiveMQNonExistentQueueException deleted) {
            throw CmqError.QUEUE_NOT_FOUND.because("queueName", queue.getName());
        } catch (ActiveMQAddressFullException full) {
            throw CmqError.TOO_MANY_MESSAGES.because("queueName", queue.getName());
        } catch (SendRejectedException rejection) {
            throw rejection.toCmqError();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void route(GateQueue queue, Message message, @Nullable Transaction tx) throws Exception {
        if (MessageRouter.of(server).routeTo(queue, message, Origin.HTTP, new RoutingContextImpl(tx))
                instanceof NotStored failure) {
            throw rejection(queue, failure.reason());
        }
    }

    private static CmqException rejection(GateQueue queue, MessageEnd reason) {
        var filter = queue.getFilter();
        var allowed = switch (reason) {
            case FILTERED ->
                filter == null
                        ? null
                        : "a queue whose filter matches the message; this queue's filter is "
                                + filter.getFilterString();
            case DISABLED -> "a queue that takes messages now; this queue is disabled";
            case NO_CONSUMER ->
                "a queue that takes messages now; this queue has purge-on-no-consumers, and no consumer or"
                        + " waiting receive";
            default -> null;
        };
        return allowed == null
                ? CmqError.QUEUE_NOT_FOUND.because("queueName", queue.getName())
                : CmqError.PARAMETERS_ERROR.because("queueName", queue.getName(), allowed);
    }
}
