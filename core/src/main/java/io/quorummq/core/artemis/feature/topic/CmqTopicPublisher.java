/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.ApiMessageEncoder;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.TopicName;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * Publishes the messages of CMQ callers atomically: either every subscription gets its copies or none does. The result
 * completes when the copies are durable.
 */
final class CmqTopicPublisher {
    private final ActiveMQServer server;
    private final SubscriberValidator subscribers;
    private final SendPolicy policy;
    private final InstantSource clock;

    CmqTopicPublisher(ActiveMQServer server, SubscriberValidator subscribers, SendPolicy policy, InstantSource clock) {
        this.server = server;
        this.subscribers = subscribers;
        this.policy = policy;
        this.clock = clock;
    }

    CompletableFuture<List<MessageId>> publish(TopicName topic, List<PublishedMessage> messages) {
        var address = TopicCatalog.addressOf(topic);
        var made = messages.stream().map(message -> toMessage(message, address)).toList();
        try (var operation = new StorageOperation(server)) {
            subscribers.requireSubscribers(address, made);
            var pages = server.getPagingManager().getPageStore(address);
            policy.check(SendPath.CMQ_PUBLISH, ApiSend.publish(address, pages, made));
            subscribers.requireCapacity(address, made);
            var tx = new TransactionImpl(server.getStorageManager());
            try {
                for (var message : made) {
                    route(message, tx);
                }
            } catch (Exception e) {
                // Otherwise, the messages routed so far would keep counting toward the sizes of their addresses.
                tx.rollback();
                throw e;
            }
            tx.commit();
            return operation.whenDurable(made.stream()
                    .map(message -> new MessageId(message.getMessageID()))
                    .toList());
        } catch (ActiveMQAddressFullException full) {
            throw CmqError.TOO_MANY_MESSAGES.because("topicName", topic);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Message toMessage(PublishedMessage message, SimpleString address) {
        var id = server.getStorageManager().generateID();
        return new ApiMessageEncoder(server, clock)
                .forTopic(message, id, new MessageId(id), address, MessageLabels.properties(message));
    }

    /**
     * Routes a message to the topic. The routing result is ignored, because Artemis reports a message as unrouted if
     * only forwarders accepted it.
     */
    private void route(Message message, TransactionImpl tx) throws Exception {
        var stored = LargeServerMessageImpl.checkLargeMessage(message, server.getStorageManager());
        var toTopic = new RoutingContextImpl(tx).setRoutingType(RoutingType.MULTICAST);
        server.getPostOffice().route(stored, toTopic, false);
    }
}
