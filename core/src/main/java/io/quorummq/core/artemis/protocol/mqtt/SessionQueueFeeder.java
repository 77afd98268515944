/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttQoS;
import io.quorummq.core.artemis.feature.remote.MqttShards;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.protocol.mqtt.OutgoingPackets.MessageKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves messages from the subscriptions of one connection to {@linkplain SessionQueues the queue of its session}. */
final class SessionQueueFeeder {
    private static final Logger LOG = LoggerFactory.getLogger(SessionQueueFeeder.class);

    private final SessionQueues queues;
    private final StorageManager storage;
    private final MqttClientSession session;
    private final MqttSessionAccessor artemis;
    private final Runnable onArrival;
    private final AtomicInteger moving = new AtomicInteger();
    private volatile @Nullable ServerConsumer consumer;

    /** The consumer of a subscription that is ending, whose unacknowledged messages are being collected. */
    private volatile @Nullable ServerConsumer ending;

    private final AtomicInteger collected = new AtomicInteger();

    /** Whether the session's queue has been requested for an expiring message, and whether that attempt has ended. */
    private final AtomicBoolean isRequested = new AtomicBoolean();

    private volatile boolean isRequestDone;
    private volatile boolean isResending;
    private volatile boolean isClosed;

    SessionQueueFeeder(
            SessionQueues queues,
            StorageManager storage,
            MqttClientSession session,
            MqttSessionAccessor artemis,
            Runnable onArrival) {
        this.queues = queues;
        this.storage = storage;
        this.session = session;
        this.artemis = artemis;
        this.onArrival = onArrival;
    }

    /** Returns whether the subscription's QoS 2 messages pass through the session's queue. */
    static boolean isSharedExactlyOnce(SubscriptionItem item) {
        var subscription = item.getSubscription();
        return subscription.qualityOfService() == MqttQoS.EXACTLY_ONCE
                && MQTTUtil.isSharedSubscription(subscription.topicFilter());
    }

    /** Consumes from the session's queue, if it exists or is needed. The caller must hold the session's lock. */
    void open(boolean isNeeded) throws Exception {
        if (consumer == null) {
            var opened = queues.open(session, artemis.serverSession(), isNeeded);
            consumer = opened;
            if (opened != null) {
                opened.setStarted(true);
                expectArrival(opened.getQueue()); // The previous connection may have just moved a message.
            }
        }
    }

    void close() {
        isClosed = true;
    }

    /** Gives the messages that earlier connections have left in the session's queue precedence, because they are older. */
    void beginResending() {
        isResending = consumer != null;
    }

    boolean isResending() {
        return isResending;
    }

    /** Ends the precedence if no message waits after the queue's current delivery round, or if the queue is paused. */
    void checkResending() {
        var own = consumer;
        if (isResending && own != null) {
            var queue = own.getQueue();
            queue.getExecutor().execute(() -> {
                var isDone = moving.get() == 0 && queue.getMessageCount() <= queue.getDeliveringCount();
                if (isResending && (isDone || queue.isPaused())) {
                    isResending = false;
                    onArrival.run();
                }
            });
        }
    }

    /**
     * Returns whether a message must be {@linkplain #keep kept} if it is sent with QoS 2. A subscriber of a queue returns its
     * messages to that.
     */
    boolean needsKeeping(Message message, ServerConsumer from) {
        return message.getExpiration() != 0
                && session.isPersistent()
                && from.getQueue().getRoutingType() == RoutingType.MULTICAST
                && PublishEncoder.qosOf(message) == MqttQoS.EXACTLY_ONCE.value()
                && queues.isAllowed();
    }

    /**
     * Returns whether {@link #keep} can be called. Otherwise it opens the session's queue in the background, or the client must
     * first acknowledge the earlier messages of another shard, which are not at hand. Called with a queue's lock held.
     */
    boolean prepareKeeping(ServerConsumer from) {
        if (consumer == null && !isRequestDone) {
            if (!isRequested.getAndSet(true)) {
                queues.execute(this::openOnRequest);
            }
            return false;
        }
        return !(from instanceof RemoteConsumer)
                || session.outgoing().unmovedExactlyOnce(from).isEmpty();
    }

    private void openOnRequest() {
        try {
            session.locked(() -> {
                if (!isClosed) {
                    open(true);
                }
            });
        } catch (Exception e) {
            LOG.debug("Failed to create the queue of an MQTT session. Its messages in flight may expire.", e);
        }
        isRequestDone = true;
        onArrival.run();
    }

    /**
     * Moves a QoS 2 message whose exchange has begun, so that it no longer expires (MQTT-4.3.3-7). The earlier ones are moved
     * first, so that all are resent in their order.
     */
    void keep(Message message, OutgoingPackets.Delivery delivery, SubscriptionItem subscription) throws Exception {
        var from = delivery.consumer();
        var earlier = session.outgoing().unmovedExactlyOnce(from);
        earlier.remove(delivery.messageId());
        if (!earlier.isEmpty() && !(from instanceof RemoteConsumer)) {
            for (var ref : from.getDeliveringMessages()) {
                var key = earlier.get(ref.getMessageID());
                if (key != null) {
                    move(ref.getMessage(), from, subscription, key);
                }
            }
        }
        move(message, from, subscription, delivery.key());
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isConsumer(ServerConsumer other) {
        return other == consumer;
    }

    /**
     * Moves the unacknowledged messages of a stopped subscription whose queue is about to be deleted. Those of another shard or an earlier
     * connection are not at hand, and are delivered again for that. The caller must hold the session's lock.
     */
    void collect(SubscriptionItem subscription, MqttShards shards) throws Exception {
        var from = (ServerConsumerImpl) subscription.getConsumer();
        var isRemote = from instanceof RemoteConsumer;
        if (!session.isPersistent() || !queues.isAllowed()) {
            return;
        }
        open(true);
        // A moved message without an exchange counts as acknowledged, also after a failover.
        session.outgoing().storeAll();
        ending = from;
        try {
            var sent = session.outgoing().sentBy(from);
            for (var ref : from.getDeliveringMessages()) {
                var key = sent.get(ref.getMessageID());
                if (key != null && isRemote) {
                    from.individualCancel(ref.getMessageID(), false);
                } else if (key != null) {
                    move(ref.getMessage(), from, subscription, key);
                }
            }
            from.setStarted(true);
            // The first round may only bring what another shard had sent ahead.
            var idleRounds = 0;
            while (idleRounds < 2) {
                var done = new CompletableFuture<Void>();
                from.forceDelivery(0, () -> session.afterWrites(() -> done.complete(null)));
                shards.block(done);
                idleRounds = collected.getAndSet(0) == 0 ? idleRounds + 1 : 0;
            }
        } finally {
            from.setStarted(false);
            ending = null;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isCollecting(ServerConsumer from) {
        return from == ending;
    }

    /** Returns whether the session's queue has no message, and none is on its way there. */
    boolean isEmpty() {
        var own = consumer;
        return own == null || (moving.get() == 0 && own.getQueue().getMessageCount() == 0);
    }

    /** Returns the number of messages that have not been offered to the client yet. */
    int moving() {
        return moving.get();
    }

    /**
     * Moves a message that a consumer holds. Returns false if it has to stay, as on a full disk.
     *
     * @param sent the key of the message, if it has been sent already
     */
    boolean move(Message message, ServerConsumer from, SubscriptionItem subscription, @Nullable MessageKey sent)
            throws Exception {
        var target = consumer;
        if (target == null) {
            return false;
        }
        var queue = target.getQueue();
        var tx = new TransactionImpl(storage);
        var origin = new SessionQueues.Origin(subscription, sent, message.getExpiration());
        var mayExpire = sent != null && session.outgoing().qosOf(sent) != MqttQoS.EXACTLY_ONCE;
        try {
            session.inContext(() -> queues.add(message, origin, mayExpire, queue, tx));
        } catch (Exception e) {
            LOG.debug("Failed to move message {} to queue {}", message.getMessageID(), queue.getName(), e);
            session.inContext(tx::tryRollback);
            return false;
        }
        try {
            session.inContext(() -> from.individualAcknowledge(tx, message.getMessageID()));
        } catch (ActiveMQIllegalStateException alreadyAcknowledged) {
            session.inContext(tx::tryRollback);
            return false;
        }
        session.inContext(tx::commit);
        if (sent != null) {
            session.outgoing().markMoved(sent);
            collected.incrementAndGet();
        }
        expectArrival(queue);
        return true;
    }

    private void expectArrival(Queue queue) {
        moving.incrementAndGet();
        // The queue's executor offers the message first.
        session.afterWrites(() -> queue.getExecutor().execute(() -> {
            moving.decrementAndGet();
            onArrival.run();
        }));
    }
}
