/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscribePayload;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribePayload;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Handles SUBSCRIBE and UNSUBSCRIBE for one connection. Artemis' responses are held back until the subscriptions are
 * stored.
 */
final class MqttSubscribeHandler {
    private final ActiveMQServer server;
    private final MqttSessionAccessor artemis;
    private final PacketWriter writer;
    private final MqttClientSession session;
    private final MqttEngine engine;
    private final SpreadSubscriber spread;
    private final TopicResolver topics;
    private final EscapedQueueNames queueNames;
    private @Nullable MqttMessage response;

    /** Why a filter of the current SUBSCRIBE needs another shard. */
    private @Nullable String shardError;

    MqttSubscribeHandler(
            ActiveMQServer server,
            MqttSessionAccessor artemis,
            PacketWriter writer,
            MqttClientSession session,
            MqttEngine engine,
            SpreadSubscriber spread,
            TopicResolver topics,
            EscapedQueueNames queueNames) {
        this.server = server;
        this.artemis = artemis;
        this.writer = writer;
        this.session = session;
        this.engine = engine;
        this.spread = spread;
        this.topics = topics;
        this.queueNames = queueNames;
    }

    /** Captures the SUBACK or UNSUBACK that Artemis produces. */
    void hold(MqttMessage packet) {
        response = packet;
    }

    /** Handles SUBSCRIBE and returns the SUBACK, or empty if Artemis has closed the connection. */
    Optional<MqttMessage> subscribe(MqttSubscribeMessage packet, Consumer<MqttMessage> artemisHandler)
            throws Exception {
        var reasonCodes = new ArrayList<Integer>();
        shardError = null;
        var subscriptions = resolve(packet);
        var filters = engine.subscriptions().filters(session.clientId());
        subscriptions.forEach(subscription -> filters.add(subscription.topicFilter()));
        queueNames.expect(engine.subscriptions(), session.clientId(), filters);
        for (var subscription : subscriptions) {
            var reasonCode = subscribe(subscription, packet, artemisHandler);
            if (reasonCode.isEmpty()) {
                break;
            }
            reasonCodes.add(reasonCode.get());
        }
        store();
        if (reasonCodes.size() < packet.payload().topicSubscriptions().size()) {
            return Optional.empty();
        }
        return Optional.of(new MqttSubAckMessage(
                new MqttFixedHeader(MqttMessageType.SUBACK, false, MqttQoS.AT_MOST_ONCE, false, 0),
                new MqttMessageIdAndPropertiesVariableHeader(
                        MqttPacketFields.id(packet), writer.propertiesOfAck(shardError)),
                new MqttSubAckPayload(reasonCodes)));
    }

    /** Checks all filters before any takes effect. */
    private List<MqttTopicSubscription> resolve(MqttSubscribeMessage packet) throws Exception {
        var resolved = new ArrayList<MqttTopicSubscription>();
        for (var subscription : packet.payload().topicSubscriptions()) {
            var filter = resolve(subscription.topicFilter());
            TopicFilters.checkFilter(filter);
            if (subscription.option().isNoLocal() && MQTTUtil.isSharedSubscription(filter)) {
                throw new PacketRejectedException(
                        MQTTReasonCodes.PROTOCOL_ERROR, "the shared subscription " + filter + " cannot have No Local");
            }
            resolved.add(new MqttTopicSubscription(filter, subscription.option()));
        }
        return resolved;
    }

    private Optional<Integer> subscribe(
            MqttTopicSubscription subscription, MqttSubscribeMessage packet, Consumer<MqttMessage> artemisHandler)
            throws Exception {
        var filter = subscription.topicFilter();
        var store = engine.subscriptions();
        var isNew = artemis.state().getSubscriptionItem(filter) == null;
        var name = store.queueName(session.clientId(), filter);
        var existing = server.locateQueue(name);
        var isSpread = engine.spread().includes(filter);
        var elsewhere = isSpread ? Optional.<String>empty() : shardErrorOf(store.address(filter));
        if (elsewhere.isPresent()) {
            shardError = elsewhere.get();
            return rejection(MQTTReasonCodes.NOT_AUTHORIZED);
        }
        if (!engine.texts().allowsName(store.address(filter), artemis.connection())
                || !engine.texts().allowsName(name, artemis.connection())) {
            return rejection(MQTTReasonCodes.TOPIC_FILTER_INVALID);
        }
        if (isSpread) {
            return subscribeSpread(subscription, packet, isNew);
        }
        if (existing != null
                && isNew
                && (engine.queues().isForeign(existing, filter, session.owner(), artemis::serverSession)
                        || spread.isSharedElsewhere(filter))) {
            return rejectQueueName(filter);
        }
        store.trackFilter(filter);
        if (!isNew && existing != null) {
            // Artemis would replace the consumer if No Local changes, and so resend the unacknowledged messages.
            artemis.state().getSubscriptionItem(filter).update(subscription, subscriptionId(packet));
        } else if (existing == null && MQTTUtil.isSharedSubscription(filter) && !openShared(filter)) {
            return rejection(MQTTReasonCodes.NOT_AUTHORIZED);
        }
        var result = delegateToArtemis(artemisHandler, withoutRetained(subscription, packet))
                .map(ack -> ((MqttSubAckMessage) ack).payload().reasonCodes().get(0));
        var isSubscribed = artemis.state().getSubscriptionItem(filter) != null;
        if (!isSubscribed && existing == null) {
            store.deleteQueue(session.clientId(), filter);
        } else if (isSubscribed && result.filter(code -> code <= 2).isPresent() && wantsRetained(subscription, isNew)) {
            sendRetained(filter, name);
        }
        return result;
    }

    /** Creates the queue of a shared subscription, which Artemis would not make durable for a clean session. */
    private boolean openShared(String filter) throws Exception {
        try {
            spread.openLocal(filter);
            return true;
        } catch (ActiveMQSecurityException alreadyLogged) {
            return false;
        }
    }

    private static @Nullable Integer subscriptionId(MqttSubscribeMessage packet) {
        return MQTTUtil.getProperty(
                Integer.class,
                packet.idAndPropertiesVariableHeader().properties(),
                MqttPropertyType.SUBSCRIPTION_IDENTIFIER);
    }

    /** Logs and returns the reason why this shard cannot serve an address. */
    private Optional<String> shardErrorOf(SimpleString address) {
        var security = CredentialSecurityManager.of(server);
        var reason = security.foreignTenantError(session.owner(), address).map(Exception::getMessage);
        reason.ifPresent(text ->
                engine.refusals().add(session.owner(), artemis.connection().getRemoteAddress(), () -> text));
        return reason;
    }

    /** A subscription keeps its filter, even if a queue with that name has been created since. */
    private String resolve(String requested) throws Exception {
        // A share's name is no part of the address. The filter may be invalid, and is checked later.
        var start = MQTTUtil.isSharedSubscription(requested)
                ? requested.indexOf('/', MQTTUtil.SHARED_SUBSCRIPTION_PREFIX.length()) + 1
                : 0;
        var filter = requested.substring(0, start) + artemis.slashes().toArtemis(requested.substring(start));
        var escaped = DoubleColons.escape(filter);
        return escaped.equals(filter) || artemis.state().getSubscriptionItem(escaped) != null
                ? escaped
                : topics.resolveFilter(filter);
    }

    private Optional<Integer> subscribeSpread(
            MqttTopicSubscription subscription, MqttSubscribeMessage packet, boolean isNew) throws Exception {
        try {
            return spread.subscribe(subscription, subscriptionId(packet), wantsRetained(subscription, isNew))
                    ? Optional.of(subscription.qualityOfService().value())
                    : rejectQueueName(subscription.topicFilter());
        } catch (ActiveMQSecurityException alreadyLogged) {
            return rejection(MQTTReasonCodes.NOT_AUTHORIZED);
        } finally {
            // A later filter of the packet may fail, and a rejected one has been stored in advance.
            store();
        }
    }

    private Optional<Integer> rejectQueueName(String filter) {
        var name = engine.subscriptions().queueName(session.clientId(), filter);
        engine.refusals()
                .add(
                        session.owner(),
                        artemis.connection().getRemoteAddress(),
                        () -> "the subscription to " + filter + " needs the queue name " + name
                                + ", which is in use. Choose another client id or share name, or grant"
                                + " consume on the queue name to join the shared subscription of another user");
        return rejection(MQTTReasonCodes.NOT_AUTHORIZED);
    }

    private Optional<Integer> rejection(byte reasonCode) {
        return Optional.of(Byte.toUnsignedInt(artemis.isMqtt5() ? reasonCode : MQTTReasonCodes.UNSPECIFIED_ERROR));
    }

    /**
     * Returns a SUBSCRIBE packet that tells Artemis not to send retained messages, because {@link RetainedMessages}
     * sends them.
     */
    private static MqttMessage withoutRetained(MqttTopicSubscription subscription, MqttSubscribeMessage packet) {
        var option = subscription.option();
        var changed = new MqttSubscriptionOption(
                option.qos(),
                option.isNoLocal(),
                option.isRetainAsPublished(),
                RetainedHandlingPolicy.DONT_SEND_AT_SUBSCRIBE);
        return new MqttSubscribeMessage(
                packet.fixedHeader(),
                packet.idAndPropertiesVariableHeader(),
                new MqttSubscribePayload(List.of(new MqttTopicSubscription(subscription.topicFilter(), changed))));
    }

    private static boolean wantsRetained(MqttTopicSubscription subscription, boolean isNew) {
        var policy = subscription.option().retainHandling();
        return !MQTTUtil.isSharedSubscription(subscription.topicFilter())
                && (policy == RetainedHandlingPolicy.SEND_AT_SUBSCRIBE
                        || (policy == RetainedHandlingPolicy.SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS && isNew));
    }

    /**
     * Copies the retained messages to the subscription's queue. A subscription to the name of a queue consumes from
     * that queue and has none of its own.
     */
    private void sendRetained(String filter, SimpleString ownQueue) throws Exception {
        var address = engine.subscriptions().address(filter);
        var queue = Optional.ofNullable(server.locateQueue(ownQueue))
                .or(() -> artemis.serverSession().getServerConsumers().stream()
                        .map(ServerConsumer::getQueue)
                        .filter(consumed -> consumed.getAddress().equals(address))
                        .findFirst());
        if (queue.isPresent()) {
            engine.retained().copyTo(queue.get(), address);
        }
    }

    /** Handles UNSUBSCRIBE and returns the UNSUBACK, or empty if Artemis has closed the connection. */
    Optional<MqttMessage> unsubscribe(
            MqttUnsubscribeMessage packet, Consumer<MqttMessage> artemisHandler, MqttDeliveryHandler deliveries)
            throws Exception {
        var filters = new ArrayList<String>();
        for (var filter : packet.payload().topics()) {
            filters.add(resolve(filter));
        }
        var resolved = new MqttUnsubscribeMessage(
                packet.fixedHeader(), packet.idAndPropertiesVariableHeader(), new MqttUnsubscribePayload(filters));
        // Stop deliveries first. Closing a consumer during a QoS 0 delivery would block both for 30 seconds.
        artemis.serverSession().stop();
        for (var filter : filters) {
            var item = artemis.state().getSubscriptionItem(filter);
            if (item == null || !hasOwnQueue(item) || !session.outgoing().hasUnacknowledged()) {
                continue;
            }
            if (MQTTUtil.isSharedSubscription(filter) && spread.hasOtherMembers(item)) {
                deliveries.held().takeFrom(item.getConsumer());
            } else {
                deliveries.sessionQueue().collect(item, engine.spread().shards());
            }
        }
        spread.unsubscribe(filters, () -> delegateToArtemis(artemisHandler, resolved));
        var result = Optional.ofNullable(response);
        artemis.serverSession().start();
        store();
        return result;
    }

    /** A subscriber to a queue returns its messages to that. */
    private boolean hasOwnQueue(SubscriptionItem item) {
        var name = engine.subscriptions()
                .queueName(session.clientId(), item.getSubscription().topicFilter());
        return item.getConsumer() != null
                && name.equals(
                        CompositeAddress.extractQueueName(item.getConsumer().getQueueName()));
    }

    private Optional<MqttMessage> delegateToArtemis(Consumer<MqttMessage> artemisHandler, MqttMessage request) {
        response = null;
        artemisHandler.accept(request);
        return Optional.ofNullable(response);
    }

    /**
     * Stores the subscriptions. This is skipped for an MQTT 3 session that ends with its connection, because its queues
     * are not durable, unless one is shared or on another shard, and so survives a failover of this one.
     */
    private void store() throws Exception {
        if (artemis.isMqtt5()
                || session.isPersistent()
                || session.isInSubscriptionStore
                || artemis.state().getSubscriptionsPlusID().keySet().stream().anyMatch(MQTTUtil::isSharedSubscription)
                || !engine.subscriptions().spreadFilters(session.clientId()).isEmpty()) {
            engine.sessions().storeSubscriptions(session, artemis.state());
        }
    }
}
