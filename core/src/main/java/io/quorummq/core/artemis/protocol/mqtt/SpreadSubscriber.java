/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.protocol.mqtt.SubscriptionQueues.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Creates one connection's consumers for {@link SpreadSubscriptions}. The methods wait for other shards. They run on the engine's
 * pool, like all processing of MQTT packets, and need the session's lock.
 */
final class SpreadSubscriber {
    private final ActiveMQServer server;
    private final MqttSessionAccessor artemis;
    private final MQTTProtocolManager protocol;
    private final MqttClientSession session;
    private final MqttEngine engine;
    private final MqttDeliveryHandler deliveries;
    private final SubscriptionStore store;
    private final SpreadSubscriptions spread;
    private @Nullable RemoteNames names;

    SpreadSubscriber(
            ActiveMQServer server,
            MqttSessionAccessor artemis,
            MQTTProtocolManager protocol,
            MqttClientSession session,
            MqttEngine engine,
            MqttDeliveryHandler deliveries) {
        this.server = server;
        this.artemis = artemis;
        this.protocol = protocol;
        this.session = session;
        this.engine = engine;
        this.deliveries = deliveries;
        this.store = engine.subscriptions();
        this.spread = engine.spread();
    }

    /** Lets Artemis process CONNECT without seeing the subscriptions for which it would look for a queue on this shard. */
    void resume(Runnable connect) throws Exception {
        if (!session.hasSubscriptions) {
            connect.run();
            return;
        }
        var state = store.state(session.clientId());
        var hidden = state.getSubscriptionItems().stream()
                .filter(item -> spread.includes(item.getSubscription().topicFilter()))
                .toList();
        for (var item : hidden) {
            store.addSpread(session.clientId(), item.getSubscription().topicFilter());
            state.removeSubscription(item.getSubscription().topicFilter());
        }
        try {
            connect.run();
        } finally {
            hidden.forEach(state::addSubscription);
        }
        for (var item : hidden) {
            if (artemis.connection().getConnected()) {
                consume(item, open(item.getSubscription().topicFilter()));
            }
        }
    }

    /** Adds or replaces a subscription. Returns false if the name of its queue belongs to something else. */
    boolean subscribe(MqttTopicSubscription subscription, @Nullable Integer id, boolean wantsRetained)
            throws Exception {
        var filter = subscription.topicFilter();
        names().awaitEarlierSends(store.address(filter));
        var item = artemis.state().getSubscriptionItem(filter);
        String queue;
        if (item == null) {
            var found = spread.check(names(), session, filter);
            if (found.contains(SubscriptionQueues.FOREIGN)) {
                return false;
            }
            queue = add(SubscriptionItem.of(subscription, id), found.isEmpty());
        } else {
            queue = open(filter);
            var wasNoLocal = item.getSubscription().option().isNoLocal();
            item.update(subscription, id);
            if (wasNoLocal != subscription.option().isNoLocal() && !isOwnQueue(filter, queue)) {
                consume(item, queue);
            }
        }
        if (wantsRetained) {
            spread.ask(names(), Request.SEND_RETAINED, session, filter, queue);
        }
        return true;
    }

    /** Returns whether the existing queue of a subscription to this shard's topic is shared by sessions of other shards. */
    boolean isSharedElsewhere(String filter) throws Exception {
        return spread.hasOtherShards(filter) && spread.hasNamesake(names(), session.clientId(), filter);
    }

    /** Returns whether the queue of a shared subscription remains when this session leaves it. */
    boolean hasOtherMembers(SubscriptionItem item) throws Exception {
        var filter = item.getSubscription().topicFilter();
        var queue = store.queueName(session.clientId(), filter).toString();
        return store.members(queue).anyMatch(member -> !member.equals(session.clientId()))
                || (spread.hasOtherShards(filter) && spread.hasMemberElsewhere(names(), filter))
                || consumersOfQueue(item.getConsumer()) > 1;
    }

    /** Includes those of other protocols. */
    private int consumersOfQueue(ServerConsumer own) throws Exception {
        return own instanceof RemoteConsumer
                ? names().queryQueue(own.getQueueName()).orElseThrow().getConsumerCount()
                : own.getQueue().getConsumerCount();
    }

    private String add(SubscriptionItem item, boolean isNewQueue) throws Exception {
        var filter = item.getSubscription().topicFilter();
        store.addSpread(session.clientId(), filter);
        artemis.state().addSubscription(item);
        try {
            if (isNewQueue) {
                // The next leader must know of the queue in order to delete it.
                engine.sessions().storeSubscriptions(session, artemis.state());
                spread.shards().block(spread.shards().confirmLeadership());
            }
            var queue = open(filter);
            consume(item, queue);
            return queue;
        } catch (Exception e) {
            // After an interruption, the queue may exist. A rejected subscription would prevent resuming the session.
            if (!isNewQueue) {
                store.removeSpread(session.clientId(), filter);
            } else if (!wasInterrupted()) {
                deleteQueues(List.of(filter));
            }
            throw e;
        }
    }

    private String open(String filter) throws Exception {
        return spread.ask(
                        names(), Request.OPEN, session, filter, Boolean.toString(isDurable(filter)), selectorOf(filter))
                .get(0);
    }

    /** Creates the queue of a subscription that involves no other shard. */
    void openLocal(String filter) throws Exception {
        engine.queues()
                .open(session.clientId(), filter, isDurable(filter), selectorOf(filter), artemis.serverSession());
    }

    /** A persistent session may join a shared subscription later. */
    private boolean isDurable(String filter) {
        return artemis.isMqtt5() || session.isPersistent() || MQTTUtil.isSharedSubscription(filter);
    }

    private boolean isOwnQueue(String filter, String queue) {
        return store.queueName(session.clientId(), filter).toString().equals(queue);
    }

    private String selectorOf(String filter) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        var address = store.address(filter);
        var selector = address.startsWith(wildcards.getSingleWord()) || address.startsWith(wildcards.getAnyWords())
                ? protocol.getMessageFilterNoDollar()
                : protocol.getMessageFilter();
        return selector.toString();
    }

    private void consume(SubscriptionItem item, String queue) throws Exception {
        var subscription = item.getSubscription();
        var selector = subscription.option().isNoLocal() && !isOwnQueue(subscription.topicFilter(), queue)
                ? MqttEngine.noLocalSelector(session.clientId())
                : null;
        if (item.getConsumer() != null) {
            item.getConsumer().setStarted(false);
            item.getConsumer().close(false);
        }
        // The qualified name spares a search of the shards that do not have the topic.
        // After a colon, Artemis would split it too early.
        var address = store.address(subscription.topicFilter()).toString();
        var name = address.endsWith(":") ? queue : CompositeAddress.toFullyQualified(address, queue);
        var consumer = artemis.serverSession()
                .createConsumer(
                        server.getStorageManager().generateID(), SimpleString.of(name), selector, false, false, -1);
        consumer.setProtocolData(deliveries);
        item.setConsumer(consumer);
        consumer.setStarted(true);
    }

    /** Lets Artemis process UNSUBSCRIBE, and then deletes the queues that it cannot reach. */
    void unsubscribe(List<String> filters, Runnable unsubscribe) throws Exception {
        var items = filters.stream()
                .filter(spread::includes)
                .flatMap(filter -> Stream.ofNullable(artemis.state().getSubscriptionItem(filter)))
                .toList();
        items.forEach(item ->
                store.addSpread(session.clientId(), item.getSubscription().topicFilter()));
        unsubscribe.run();
        if (items.isEmpty()) {
            return;
        }
        var removed =
                items.stream().map(item -> item.getSubscription().topicFilter()).toList();
        try {
            deleteQueues(removed);
        } catch (Exception e) {
            // The session keeps the subscriptions, so that nothing is left behind when it ends.
            removed.forEach(filter -> store.addSpread(session.clientId(), filter));
            items.forEach(item -> artemis.state().addSubscription(item.setConsumer(null)));
            engine.sessions().storeSubscriptions(session, artemis.state());
            throw e;
        }
    }

    private void deleteQueues(List<String> filters) throws Exception {
        for (var filter : filters) {
            store.removeSpread(session.clientId(), filter);
        }
        var confirmed = spread.shards().confirmLeadership();
        names().await(() -> confirmed.thenCompose(isLeader -> spread.delete(session.clientId(), filters)));
    }

    private RemoteNames names() {
        if (names == null) {
            names = spread.namesOf(artemis.serverSession());
        }
        return names;
    }

    /** Makes the session's next connection wait until the owners have settled or taken back this one's messages. */
    void disconnected() {
        if (names != null) {
            var written = new CompletableFuture<Void>();
            session.afterWrites(() -> written.complete(null));
            session.released = CompletableFuture.allOf(names.whenDetached(), written);
        }
    }

    /** Returns whether the broker has closed the connection because of another shard. */
    boolean wasInterrupted() {
        return names != null && spread.shards().hasClosed(artemis.connection());
    }
}
