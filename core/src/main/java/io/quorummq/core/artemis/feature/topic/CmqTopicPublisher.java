/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.plugin.ArtemisPluginRejection;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.storage.commit.IdempotentSender;
import io.quorummq.core.artemis.storage.message.ApiMessageEncoder;
import io.quorummq.core.artemis.storage.message.SourceTopic;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicName;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * Publishes the messages of CMQ callers atomically: either every subscription gets its copies or none does. The result
 * completes when the copies are durable.
 */
final class CmqTopicPublisher {
    private final ActiveMQServer server;
    private final SubscriberValidator subscribers;
    private final SendPolicy policy;
    private final IdempotentSender idempotent;
    private final InstantSource clock;
    private final FeatureLevel level;

    CmqTopicPublisher(
            ActiveMQServer server,
            SubscriberValidator subscribers,
            SendPolicy policy,
            DuplicateSendHandler repeatedSends,
            EngineContext context) {
        this.server = server;
        this.subscribers = subscribers;
        this.policy = policy;
        this.idempotent = new IdempotentSender(server, repeatedSends);
        this.clock = context.clock();
        this.level = context.level();
    }

    CompletableFuture<List<MessageId>> publish(TopicName topic, List<PublishedMessage> messages) {
        var address = TopicCatalog.addressOf(topic);
        var ids = messages.stream().map(message -> newId()).toList();
        var made = IntStream.range(0, messages.size())
                .mapToObj(i -> toMessage(messages.get(i), ids.get(i), ids.get(i), address))
                .toList();
        try {
            check(address, messages, made);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
        return store(topic, made, ids, new TransactionImpl(server.getStorageManager()));
    }

    /** Publishes the messages only once, however often the publish is retried with the same id. */
    CompletableFuture<List<MessageId>> publishOnce(Topic topic, List<PublishedMessage> messages, DeduplicationId id) {
        var address = TopicCatalog.addressOf(topic.name());
        var key = IdempotentSender.Key.ofTopic(address, topic.id(), id);
        var visibleIds = key.messageIds(messages.size());
        var made = IntStream.range(0, messages.size())
                .mapToObj(i -> toMessage(messages.get(i), newId(), visibleIds.get(i), address))
                .toList();
        return idempotent.send(key, messages.size(), new IdempotentSender.Send() {
            @Override
            public void check() throws Exception {
                CmqTopicPublisher.this.check(address, messages, made);
            }

            @Override
            public CompletableFuture<List<MessageId>> store(List<MessageId> ids, Transaction tx) {
                return CmqTopicPublisher.this.store(topic.name(), made, ids, tx);
            }
        });
    }

    private MessageId newId() {
        return new MessageId(server.getStorageManager().generateID());
    }

    private Message toMessage(PublishedMessage message, MessageId id, MessageId visibleId, SimpleString address) {
        var encoded = new ApiMessageEncoder(server, clock, policy::ownerOf)
                .forTopic(message, id.value(), visibleId, address, MessageLabels.properties(message));
        // Its routing type, which would identify the topic, is not stored.
        if (level.allows(FeatureLevel.SOURCE_TOPICS)) {
            SourceTopic.note(encoded, address);
        }
        return encoded;
    }

    private void check(SimpleString address, List<PublishedMessage> messages, List<Message> made) throws Exception {
        subscribers.requireSubscribers(address, made);
        var pages = server.getPagingManager().getPageStore(address);
        policy.check(SendPath.CMQ_PUBLISH, ApiSend.publish(address, pages, messages));
        subscribers.requireCapacity(address, made);
    }

    /** Routes the messages in the transaction, and commits or rolls it back. */
    private CompletableFuture<List<MessageId>> store(
            TopicName topic, List<Message> messages, List<MessageId> ids, Transaction tx) {
        try (var operation = new StorageOperation(server)) {
            try {
                for (var message : messages) {
                    route(message, tx);
                }
            } catch (Exception e) {
                // Otherwise, the messages routed so far would keep counting toward the sizes of their addresses.
                tx.rollback();
                ArtemisPluginRejection.throwIfMarked(e);
                throw e;
            }
            tx.commit();
            return operation.whenDurable(ids);
        } catch (ActiveMQAddressFullException full) {
            throw CmqError.TOO_MANY_MESSAGES.because("topicName", topic);
        } catch (SendRejectedException rejection) {
            throw rejection.toCmqError();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void route(Message message, Transaction tx) throws Exception {
        var stored = LargeServerMessageImpl.checkLargeMessage(message, server.getStorageManager());
        var toTopic = new RoutingContextImpl(tx).setRoutingType(RoutingType.MULTICAST);
        if (MessageRouter.of(server).route(stored, Origin.HTTP, toTopic) instanceof NotStored failure) {
            throw CmqError.NOBODY_MATCHES.naming(failure.describe());
        }
    }
}
