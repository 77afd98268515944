/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.quorummq.core.artemis.feature.remote.MqttShards;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.limit.StalledConnections;
import io.quorummq.core.artemis.message.convert.DeferredWriter;
import io.quorummq.core.artemis.message.convert.EncodingFailures;
import io.quorummq.core.artemis.message.convert.RedeliveredReference;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionCallback;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the messages of one connection's subscriptions, and handles their acknowledgements. Each packet gets its id from
 * the {@link OutgoingPackets} of the session, so Artemis stores none of its own.
 */
final class MqttDeliveryHandler extends MQTTSessionCallback implements MqttShards.Subscriber, DeferredWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MqttDeliveryHandler.class);

    /** The limits of the packets that wait for one record of their ids. */
    private static final int BATCH_PACKETS_MAX = 1000;

    private static final int BATCH_BYTES_MAX = 256 << 10;

    private final ActiveMQServer server;
    private final StorageManager storage;
    private final MqttSessionAccessor artemis;
    private final PacketWriter writer;
    private final MqttClientSession session;
    private final PublishEncoder encoder;
    private final SessionQueueFeeder sessionQueue;
    private final HeldMessages held;
    private final int defaultInFlightMax;

    /** The consumers that were denied credit. Their queues do not retry on their own. */
    private final Set<ServerConsumer> starved = ConcurrentHashMap.newKeySet();

    /**
     * The packets that exceed the receive maximum, because several queues were granted the last free slot at the same
     * time.
     */
    private final ArrayDeque<PendingPublish> waiting = new ArrayDeque<>();

    /** Caches the subscriptions by consumer, because Artemis copies all of them for each search. */
    private final IdentityHashMap<ServerConsumer, SubscriptionItem> subscriptions = new IdentityHashMap<>();

    /** The number of outstanding pauses. It starts at one, because the connection has not started. */
    private final AtomicInteger pauses = new AtomicInteger(1);

    /** The packets of the current round of deliveries, from the first whose id has yet to be stored. */
    private final List<MqttPublishMessage> batch = new ArrayList<>(0);

    private long batchBytes;
    private volatile boolean hasWaiting;

    /** Whether a subscription of this connection has had QoS 2. */
    private volatile boolean hasExactlyOnce;

    private volatile boolean isLost;

    MqttDeliveryHandler(
            ActiveMQServer server,
            MqttSessionAccessor artemis,
            PacketWriter writer,
            MqttClientSession session,
            MQTTProtocolManager protocol,
            SessionQueues sessionQueues) {
        super(artemis.session(), artemis.connection(), protocol.getDefaultMaximumInFlightPublishMessages());
        this.server = server;
        this.storage = server.getStorageManager();
        this.artemis = artemis;
        this.writer = writer;
        this.session = session;
        this.encoder = new PublishEncoder(artemis, InstantSource.system());
        this.sessionQueue = new SessionQueueFeeder(sessionQueues, storage, session, artemis, this::promptStarved);
        this.held = new HeldMessages(storage);
        this.defaultInFlightMax = protocol.getDefaultMaximumInFlightPublishMessages();
        ((NettyConnection) artemis.connection().getTransportConnection())
                .getChannel()
                .attr(StalledConnections.IS_SESSION_TRANSIENT)
                .set(() -> !session.isPersistent());
    }

    /**
     * Starts delivery after CONNACK. The messages of the previous connection return to their queues once its writes are
     * durable.
     */
    void start() throws Exception {
        openSessionQueue();
        sessionQueue.beginResending();
        session.outgoing().released().forEach(this::sendRelease);
        writer.afterWrites(this::resume);
    }

    /** Must be called after each SUBSCRIBE, before deliveries resume. */
    void openSessionQueue() throws Exception {
        var items = artemis.state().getSubscriptionItems();
        hasExactlyOnce |=
                items.stream().anyMatch(item -> item.getSubscription().qualityOfService() == MqttQoS.EXACTLY_ONCE);
        sessionQueue.open(items.stream().anyMatch(SessionQueueFeeder::isSharedExactlyOnce));
    }

    SessionQueueFeeder sessionQueue() {
        return sessionQueue;
    }

    HeldMessages held() {
        return held;
    }

    /** Must be called before the consumers close, if the client has not disconnected. */
    void onConnectionLost() {
        isLost = true;
    }

    /** Reports a lost connection as a failure, unless the message may have QoS 2, whose exchange must be completed. */
    @Override
    public boolean updateDeliveryCountAfterCancel(ServerConsumer consumer, MessageReference ref, boolean failed) {
        return isLost && !hasExactlyOnce;
    }

    /** Artemis would leave the client connected without its subscription, which a reconnect restores. */
    @Override
    @SuppressWarnings("ReferenceEquality") // A queue that has been created again equals the deleted one.
    public void disconnect(ServerConsumer consumer, String reason) {
        super.disconnect(consumer, reason);
        // Artemis gives the same reason when a session stops.
        if (consumer instanceof RemoteConsumer remote
                ? remote.isQueueDeleted()
                : server.locateQueue(consumer.getQueueName()) != consumer.getQueue()) {
            writer.disconnect(MQTTReasonCodes.ADMINISTRATIVE_ACTION, reason, Duration.ZERO);
        }
    }

    void pause() {
        pauses.incrementAndGet();
    }

    void resume() {
        pauses.decrementAndGet();
        promptStarved();
    }

    /**
     * Returns whether another message can be sent. Called with the queue's lock held, so it must not take this object's
     * lock.
     */
    @Override
    public boolean hasCredits(ServerConsumer consumer, @Nullable MessageReference ref) {
        if (sessionQueue.isCollecting(consumer)) {
            return ref == null
                    || consumer instanceof RemoteConsumer
                    || session.outgoing().qosOf(keyOf(ref, consumer)) != null;
        }
        if (canSend(consumer, ref)) {
            return true;
        }
        starved.add(consumer);
        return canSend(consumer, ref);
    }

    /** Does nothing, because {@link #hasCredits} reserves nothing. */
    @Override
    public void rollbackCredits(ServerConsumer consumer, MessageReference ref) {}

    private boolean canSend(ServerConsumer consumer, @Nullable MessageReference ref) {
        var reserved = sessionQueue.isConsumer(consumer) ? 0 : sessionQueue.moving();
        return pauses.get() == 0
                && !hasWaiting
                && reserved < OutgoingPackets.EXACTLY_ONCE_IN_FLIGHT_MAX
                && (ref == null
                        || !ref.isDurable()
                        || (session.outgoing().inFlight() + reserved < inFlightMax()
                                && (!sessionQueue.isResending() || sessionQueue.isConsumer(consumer))))
                && (ref == null
                        || !hasExactlyOnce
                        || !sessionQueue.needsKeeping(ref.getMessage(), consumer)
                        || sessionQueue.prepareKeeping(consumer));
    }

    /** Leaves the other messages to the other subscribers of a queue. One is always needed, because it may have QoS 0. */
    @Override
    public int window() {
        return Math.max(1, inFlightMax() - session.outgoing().inFlight());
    }

    private int inFlightMax() {
        var ofClient = artemis.connection().getReceiveMaximum();
        var max = ofClient > 0 ? ofClient : defaultInFlightMax;
        return max > 0 ? Math.min(max, OutgoingPackets.IN_FLIGHT_MAX) : OutgoingPackets.IN_FLIGHT_MAX;
    }

    private void promptStarved() {
        for (var each = starved.iterator(); each.hasNext(); ) {
            var consumer = each.next();
            each.remove();
            consumer.promptDelivery();
        }
        if (pauses.get() == 0) {
            sessionQueue.checkResending();
        }
    }

    @Override
    public synchronized int sendMessage(MessageReference ref, ServerConsumer consumer, int deliveryCount) {
        try {
            return sessionQueue.isConsumer(consumer)
                    ? sendFromSessionQueue(ref, consumer)
                    : sendFromSubscription(ref, consumer, deliveryCount > 1);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to send message {} to the MQTT client at {}. It is redelivered when the client reconnects",
                    ref.getMessageID(),
                    artemis.connection().getRemoteAddress(),
                    e);
            return 1;
        }
    }

    private int sendFromSubscription(MessageReference ref, ServerConsumer consumer, boolean isRedelivery)
            throws Exception {
        var subscription = subscriptionOf(consumer);
        if (subscription == null) {
            consumer.individualCancel(ref.getMessageID(), false);
            return 1;
        }
        var delivery = new OutgoingPackets.Delivery(consumer, ref.getMessageID(), keyOf(ref, consumer));
        if (sessionQueue.isCollecting(consumer)) {
            // Any other message returns to its queue when the consumer closes.
            if (session.outgoing().qosOf(delivery.key()) != null) {
                sessionQueue.move(storedMessage(ref), consumer, subscription, delivery.key());
            }
            return 1;
        }
        var earlierQos = isRedelivery ? session.outgoing().qosOf(delivery.key()) : null;
        if (earlierQos == null && isUnwanted(ref.getMessage(), subscription)) {
            acknowledgeUnconfirmed(ref, consumer);
            return 1;
        }
        var isMoved = earlierQos == null
                && SessionQueueFeeder.isSharedExactlyOnce(subscription)
                && consumer.getQueue().getRoutingType() == RoutingType.MULTICAST
                && PublishEncoder.qosOf(ref.getMessage()) == MqttQoS.EXACTLY_ONCE.value()
                && sessionQueue.move(storedMessage(ref), consumer, subscription, null);
        return isMoved
                ? 1
                : send(
                        ref,
                        delivery,
                        subscription,
                        earlierQos,
                        isRedelivery,
                        ref.getMessage().getExpiration());
    }

    private static Message storedMessage(MessageReference ref) {
        return RedeliveredReference.stored(ref).getMessage();
    }

    private int sendFromSessionQueue(MessageReference ref, ServerConsumer consumer) throws Exception {
        sessionQueue.checkResending();
        var origin = SessionQueues.Origin.of(storedMessage(ref));
        var key = origin.sent() == null ? keyOf(ref, consumer) : origin.sent();
        var delivery = new OutgoingPackets.Delivery(consumer, ref.getMessageID(), key);
        if (session.outgoing().reassign(delivery)) {
            return 1;
        }
        var earlierQos = session.outgoing().qosOf(key);
        if (earlierQos == null && origin.sent() != null) {
            acknowledgeUnconfirmed(ref, consumer); // The client has acknowledged the original.
            return 1;
        }
        return send(ref, delivery, origin.subscription(), earlierQos, false, origin.expiration());
    }

    private int send(
            MessageReference ref,
            OutgoingPackets.Delivery delivery,
            SubscriptionItem subscription,
            @Nullable MqttQoS earlierQos,
            boolean isRedelivery,
            long expiration)
            throws Exception {
        MqttPublishMessage packet;
        try {
            packet = encoder.encode(ref.getMessage().toCore(), subscription, earlierQos, isRedelivery, expiration);
        } catch (RuntimeException e) {
            EncodingFailures.report(e);
            return 0;
        }
        // MQTT treats a message that exceeds the client's maximum packet size as delivered.
        var isDelivered = packet == null || packet.fixedHeader().qosLevel() == MqttQoS.AT_MOST_ONCE;
        if (packet != null) {
            var isKept = packet.fixedHeader().qosLevel() == MqttQoS.EXACTLY_ONCE
                    && sessionQueue.needsKeeping(storedMessage(ref), delivery.consumer())
                    && !SessionQueueFeeder.isSharedExactlyOnce(subscription);
            waiting.add(new PendingPublish(packet, delivery, subscription, isKept ? storedMessage(ref) : null));
            sendWaiting();
        }
        if (isDelivered) {
            acknowledgeUnconfirmed(ref, delivery.consumer());
        }
        return 1;
    }

    /** Returns whether No Local excludes the message. A selector would leave it in the subscription's queue forever. */
    private boolean isUnwanted(Message message, SubscriptionItem item) {
        var subscription = item.getSubscription();
        return subscription.option().isNoLocal()
                && !MQTTUtil.isSharedSubscription(subscription.topicFilter())
                && session.clientId().equals(message.getStringProperty(MessageUtil.CONNECTION_ID_PROPERTY_NAME));
    }

    @Override
    public void afterWrites(Runnable step) {
        writer.afterWrites(step);
    }

    private static OutgoingPackets.MessageKey keyOf(MessageReference ref, ServerConsumer consumer) {
        if (consumer instanceof RemoteConsumer remote) {
            var origin = remote.origin();
            return new OutgoingPackets.MessageKey(origin.queueId(), origin.messageId());
        }
        return new OutgoingPackets.MessageKey(consumer.getQueue().getID(), ref.getMessageID());
    }

    /** Another shard's response is awaited in the thread's operation context, which must not be that of another client. */
    private void acknowledgeUnconfirmed(MessageReference ref, ServerConsumer consumer) throws Exception {
        if (!(consumer instanceof RemoteConsumer)) {
            consumer.individualAcknowledge(null, ref.getMessageID());
            return;
        }
        storage.setContext(artemis.session().getInboundContext());
        try {
            consumer.individualAcknowledge(null, ref.getMessageID());
        } finally {
            storage.clearContext();
        }
    }

    /** Returns the subscription for which the consumer was created, or null if it has just ended. */
    private @Nullable SubscriptionItem subscriptionOf(ServerConsumer consumer) {
        if (!subscriptions.containsKey(consumer)) {
            subscriptions.clear();
            artemis.state().getSubscriptionItems().forEach(item -> subscriptions.put(item.getConsumer(), item));
        }
        return subscriptions.get(consumer);
    }

    private synchronized void sendWaiting() {
        try {
            session.inContext(() -> {
                while (!waiting.isEmpty() && trySend(waiting.element())) {
                    waiting.remove();
                }
            });
        } catch (Exception e) {
            onStorageFailure(e);
        }
        hasWaiting = !waiting.isEmpty();
    }

    private void onStorageFailure(Exception failure) {
        LOG.debug("Failed to store a packet id for {}", artemis.connection().getRemoteAddress(), failure);
        writer.close();
    }

    private boolean trySend(PendingPublish next) throws Exception {
        var packet = next.packet();
        var fixed = packet.fixedHeader();
        var isBatched = !batch.isEmpty();
        if (fixed.qosLevel() != MqttQoS.AT_MOST_ONCE) {
            var header = session.outgoing()
                    .send(next.delivery(), fixed.qosLevel(), inFlightMax())
                    .orElse(null);
            if (header == null) {
                return false;
            }
            if (next.kept() != null) {
                sessionQueue.keep(next.kept(), next.delivery(), next.subscription());
            }
            isBatched |= header.isUnstored();
            packet = new MqttPublishMessage(
                    new MqttFixedHeader(
                            MqttMessageType.PUBLISH,
                            fixed.isDup() || header.isRepeated(),
                            header.qos(),
                            fixed.isRetain(),
                            fixed.remainingLength()),
                    new MqttPublishVariableHeader(
                            packet.variableHeader().topicName(),
                            header.packetId(),
                            packet.variableHeader().properties()),
                    packet.payload());
        }
        if (isBatched) {
            addToBatch(packet, next.delivery().consumer());
        } else {
            writer.send(packet);
        }
        return true;
    }

    private void addToBatch(MqttPublishMessage packet, ServerConsumer consumer) {
        batch.add(packet);
        batchBytes += packet.payload().readableBytes();
        if (batch.size() >= BATCH_PACKETS_MAX || batchBytes >= BATCH_BYTES_MAX) {
            sendBatch();
        } else if (batch.size() == 1) {
            // The queue's executor gets to this after the messages that it is delivering.
            Executor next = consumer instanceof RemoteConsumer
                    ? server.getThreadPool()
                    : consumer.getQueue().getExecutor();
            next.execute(this::sendBatch);
        }
    }

    /** Stores the ids of the batch in one record, and sends its packets once that is durable. */
    private synchronized void sendBatch() {
        if (batch.isEmpty()) {
            return;
        }
        try {
            session.inContext(session.outgoing()::store);
            batch.forEach(writer::send);
        } catch (Exception e) {
            batch.forEach(MqttPublishMessage::release);
            onStorageFailure(e);
        }
        batch.clear();
        batchBytes = 0;
    }

    /** Handles PUBACK. No packet depends on this write, so none waits for it. */
    void acknowledged(int packetId) throws Exception {
        var delivery = session.outgoing().unacknowledged(packetId, MqttQoS.AT_LEAST_ONCE);
        if (delivery.isPresent()) {
            storage.setContext(artemis.session().getInboundContext());
            finish(acknowledge(delivery.get()), packetId);
        }
    }

    /** Handles PUBREC. The message leaves its queue in the transaction that records the PUBREL. */
    void received(int packetId, byte reasonCode) throws Exception {
        var delivery = session.outgoing().unacknowledged(packetId, MqttQoS.EXACTLY_ONCE);
        if (delivery.isEmpty()) {
            // For an interrupted message, the client will respond again when it is resent.
            if (!session.outgoing().isInterrupted(packetId)) {
                sendRelease(packetId);
            }
        } else if (Byte.toUnsignedInt(reasonCode) >= Byte.toUnsignedInt(MQTTReasonCodes.UNSPECIFIED_ERROR)) {
            var tx = acknowledge(delivery.get());
            if (delivery.get().consumer() instanceof RemoteConsumer) {
                tx.commit(); // The id is free even if the other shard fails.
                tx = new TransactionImpl(storage);
            }
            finish(tx, packetId);
        } else {
            var tx = acknowledge(delivery.get());
            if (delivery.get().consumer() instanceof RemoteConsumer) {
                session.outgoing().releaseUnlessRolledBack(tx, packetId);
            } else {
                session.outgoing().release(tx, packetId);
            }
            tx.commit();
            sendRelease(packetId);
        }
    }

    /** Handles PUBCOMP. */
    void completed(int packetId) throws Exception {
        if (session.outgoing().isReleased(packetId)) {
            finish(new TransactionImpl(storage), packetId);
        }
    }

    private Transaction acknowledge(OutgoingPackets.Delivery delivery) throws Exception {
        var tx = new TransactionImpl(storage);
        try {
            if (!held.acknowledge(delivery, tx)) {
                delivery.consumer().individualAcknowledge(tx, delivery.messageId());
            }
            return tx;
        } catch (ActiveMQIllegalStateException unsubscribed) {
            tx.rollback();
            return new TransactionImpl(storage);
        }
    }

    private void finish(Transaction tx, int packetId) throws Exception {
        session.outgoing().finish(tx, packetId, starved.isEmpty() && !hasWaiting && sessionQueue.isEmpty());
        tx.commit();
        sendWaiting();
        promptStarved();
    }

    private void sendRelease(int packetId) {
        writer.reply(MqttMessageType.PUBREL, packetId, MQTTReasonCodes.SUCCESS);
    }

    /** Discards the unsent packets. Called after the consumers have been closed. */
    synchronized void discardWaiting() {
        pause();
        sessionQueue.close();
        waiting.forEach(unsent -> unsent.packet().release());
        waiting.clear();
        batch.forEach(MqttPublishMessage::release);
        batch.clear();
        starved.clear();
        subscriptions.clear();
    }

    /** A packet without its id, and its message if that must move to the session's queue when the exchange begins. */
    private record PendingPublish(
            MqttPublishMessage packet,
            OutgoingPackets.Delivery delivery,
            SubscriptionItem subscription,
            @Nullable Message kept) {}
}
