/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.InternalProperties;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.protocol.mqtt.OutgoingPackets.MessageKey;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the internal queues for messages that belong to one MQTT session and no longer to a subscription: a QoS 2 message of
 * a shared subscription, which no other member may get, a QoS 2 message that has been sent and so must not expire, and a
 * message that is unacknowledged when its subscription ends.
 */
final class SessionQueues {
    static final SimpleString PREFIX = SimpleString.of("$sys.mqtt.session.");

    private static final Logger LOG = LoggerFactory.getLogger(SessionQueues.class);
    private static final SimpleString ORIGIN = SimpleString.of(InternalProperties.PREFIX + "MQTT_ORIGIN");

    private final ActiveMQServer server;
    private final FeatureLevel level;
    private final SubscriptionStore subscriptions;
    private final long consumerId = new SecureRandom().nextLong(Long.MAX_VALUE / 2, Long.MAX_VALUE);

    /** The queues of sessions that have ended. */
    private final Set<SimpleString> abandoned = ConcurrentHashMap.newKeySet();

    SessionQueues(ActiveMQServer server, FeatureLevel level, SubscriptionStore subscriptions) {
        this.server = server;
        this.level = level;
        this.subscriptions = subscriptions;
    }

    /** Finds the queues that the previous leader has failed to delete. */
    void load(Collection<MqttClientSession> sessions) {
        var used = sessions.stream().map(SessionQueues::nameOf).collect(Collectors.toSet());
        server.getPostOffice()
                .getAllBindings()
                .map(Binding::getUniqueName)
                .filter(name -> name.startsWith(PREFIX) && !used.contains(name))
                .forEach(abandoned::add);
    }

    private static SimpleString nameOf(MqttClientSession session) {
        return PREFIX.concat(Long.toString(Objects.requireNonNull(session.state).id()));
    }

    boolean isAllowed() {
        return level.allows(FeatureLevel.MQTT_RESENDS);
    }

    /** Returns whether a new consumer is that of a session for its own queue. */
    boolean isOwnConsumer(long id) {
        return id == consumerId;
    }

    /** Returns a consumer that has not started, or null if the queue does not exist and is not needed or not allowed yet. */
    @Nullable
    ServerConsumer open(MqttClientSession session, ServerSessionImpl client, boolean isNeeded) throws Exception {
        var name = nameOf(session);
        if (isNeeded && isAllowed()) {
            server.createQueue(QueueAddress.queue(name).setInternal(true), true);
        } else if (server.locateQueue(name) == null) {
            return null;
        }
        return client.createConsumer(consumerId, name, null, 0, false, false, -1, false);
    }

    /** Runs a task that may block. */
    void execute(Runnable task) {
        server.getThreadPool().execute(task);
    }

    /** Adds a copy of a message to a queue. */
    void add(Message message, Origin origin, boolean mayExpire, Queue queue, Transaction tx) throws Exception {
        var storage = server.getStorageManager();
        Message copy;
        if (mayExpire || message.getExpiration() == 0) {
            copy = MessageCopier.copy(message, storage.generateID());
        } else {
            copy = MessageCopier.copyForMove(message, storage.generateID()).setExpiration(0);
            MessageEncoding.update(copy);
        }
        copy.setBrokerProperty(ORIGIN, SimpleString.of(origin.encode()));
        MessageRouter.of(server).append(LargeServerMessageImpl.checkLargeMessage(copy, storage), List.of(queue), tx);
    }

    /** Has the queue of a session that is about to end deleted by a later {@link #deleteAbandoned}. */
    void abandon(MqttClientSession session) {
        var name = nameOf(session);
        if (server.locateQueue(name) != null) {
            session.afterWrites(() -> abandoned.add(name));
        }
    }

    void deleteAbandoned() {
        for (var name : List.copyOf(abandoned)) {
            try {
                var queue = server.locateQueue(name);
                if (queue == null) {
                    abandoned.remove(name);
                } else if (deadLetterShared(queue)) {
                    // The deletion is in another journal, and could become durable before the copies.
                    server.getStorageManager().waitOnOperations();
                    server.destroyQueue(name, null, false, true, true);
                }
            } catch (Exception e) {
                LOG.debug("Failed to delete queue {} of an MQTT session that has ended. Will retry.", name, e);
            }
        }
    }

    /** Returns false if a message is still on its way back to the queue, or if the dead-letter queue is full. */
    private boolean deadLetterShared(Queue queue) throws Exception {
        var messages = new ArrayList<Message>();
        try (var refs = queue.browserIterator()) {
            refs.forEachRemaining(ref -> messages.add(ref.getMessage()));
        }
        if (messages.size() < queue.getMessageCount()) {
            return false;
        }
        server.getStorageManager().clearContext();
        var tx = new TransactionImpl(server.getStorageManager());
        try {
            for (var message : messages) {
                if (!deadLetter(message, tx)) {
                    tx.rollback();
                    return false;
                }
            }
            tx.commit();
            return true;
        } catch (Exception e) {
            tx.tryRollback();
            throw e;
        }
    }

    /** Dead-letters a message that a shared subscription has assigned to the session. Any other has lost its subscription. */
    private boolean deadLetter(Message message, Transaction tx) throws Exception {
        var origin = Origin.of(message);
        if (origin.sent() != null) {
            return true;
        }
        var filter = origin.subscription().getSubscription().topicFilter();
        var queue =
                CompositeAddress.toFullyQualified(subscriptions.address(filter), subscriptions.queueName("", filter));
        var why = new Undeliverable(queue, "the MQTT session that was receiving it has ended", false, false);
        return DeadLetters.of(server).storeUndeliverableCopy(message, why, tx);
    }

    /**
     * Where a message in a session's queue comes from. Its encoding is stored.
     *
     * @param sent the key under which the message was sent before it was moved, or null if it was moved first
     * @param expiration the expiration time of the original, or 0
     */
    record Origin(SubscriptionItem subscription, @Nullable MessageKey sent, long expiration) {
        static Origin of(Message stored) {
            var fields = stored.getBrokerProperty(ORIGIN).toString().split(" ", 7);
            var option = new MqttSubscriptionOption(
                    MqttQoS.valueOf(Integer.parseInt(fields[2])),
                    false,
                    Boolean.parseBoolean(fields[3]),
                    RetainedHandlingPolicy.DONT_SEND_AT_SUBSCRIBE);
            return new Origin(
                    SubscriptionItem.of(
                            new MqttTopicSubscription(fields[6], option),
                            fields[4].isEmpty() ? null : Integer.valueOf(fields[4])),
                    fields[0].isEmpty() ? null : new MessageKey(Long.parseLong(fields[0]), Long.parseLong(fields[1])),
                    Long.parseLong(fields[5]));
        }

        private String encode() {
            var option = subscription.getSubscription().option();
            return String.join(
                    " ",
                    sent == null ? " " : sent.queueId() + " " + sent.messageId(),
                    Integer.toString(option.qos().value()),
                    Boolean.toString(option.isRetainAsPublished()),
                    Objects.toString(subscription.getId(), ""),
                    Long.toString(expiration),
                    subscription.getSubscription().topicFilter());
        }
    }
}
