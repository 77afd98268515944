/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import io.quorummq.core.artemis.queue.ReplacingQueue;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.journal.collections.JournalHashMapProvider;
import org.apache.activemq.artemis.core.postoffice.impl.AddressImpl;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the subscriptions of all MQTT sessions and their queues. They are stored in Artemis' format and location, but
 * this class writes them, because Artemis does not wait for the write and deletes with a selector that contains the
 * unescaped client id.
 */
final class SubscriptionStore {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionStore.class);

    /** Precedes the client id in the name of the queue in which Artemis 2.55 keeps a session's QoS 2 state. */
    private static final String QOS2_QUEUE_PREFIX = "$sys.mqtt.queue.qos2.";

    private final ActiveMQServer server;
    private volatile @Nullable MQTTStateManager states;

    /** The queue that stores the subscriptions, or null if {@code mqtt-subscription-persistence-enabled} is false. */
    private volatile @Nullable Queue store;

    /** Avoids searching all sessions on brokers that have no shared subscriptions. */
    private volatile boolean hasSeenShared;

    /**
     * The filters of each client id's {@link SpreadSubscriptions}, once it has connected to this leader. Artemis' state lacks them
     * during CONNECT, and loses them before their queues are deleted.
     */
    private final Map<String, Set<String>> spread = new ConcurrentHashMap<>();

    SubscriptionStore(ActiveMQServer server) {
        this.server = server;
    }

    /** Takes over writing the subscriptions after Artemis has loaded them. */
    void open(MQTTStateManager loaded) throws Exception {
        ArtemisFields.MQTT_STORES_SUBSCRIPTIONS.set(loaded, false);
        if (server.getConfiguration().isMqttSubscriptionPersistenceEnabled()) {
            store = server.locateQueue(MQTTUtil.MQTT_SESSION_STORE);
        }
        states = loaded;
        for (var state : all().values()) {
            removeQueueNames(state);
            state.getSubscriptionsPlusID().keySet().forEach(this::trackFilter);
        }
    }

    /** Releases up to 0.4.0 have stored filters with {@code ::}. See {@link TopicResolver#resolveFilter}. */
    private static void removeQueueNames(MQTTSessionState state) throws Exception {
        for (var item : List.copyOf(state.getSubscriptionItems())) {
            var filter = item.getSubscription().topicFilter();
            if (CompositeAddress.isFullyQualified(filter)) {
                state.removeSubscription(filter);
                var topic = CompositeAddress.extractAddressName(filter);
                if (state.getSubscriptionItem(topic) == null) {
                    state.addSubscription(SubscriptionItem.of(
                            new MqttTopicSubscription(
                                    topic, item.getSubscription().option()),
                            item.getId()));
                }
            }
        }
    }

    /** Returns a copy of Artemis' session states, keyed by client id. */
    Map<String, MQTTSessionState> all() {
        var loaded = states;
        return loaded == null ? Map.of() : loaded.getSessionStates();
    }

    /** Returns the client ids whose stored subscriptions Artemis has skipped. Must be called before clients connect. */
    Set<String> unreadableClientIds() {
        var clientIds = new HashSet<String>();
        if (store instanceof ReplacingQueue queue) {
            queue.getLastValueKeys().forEach(key -> clientIds.add(key.toString()));
        }
        clientIds.removeAll(all().keySet());
        return clientIds;
    }

    /** Makes Artemis report the session as new, so that its client subscribes again and finds its queues. */
    void forget(String clientId) throws Exception {
        states().removeSessionState(clientId);
    }

    MQTTSessionState state(String clientId) throws Exception {
        return states().getSessionState(clientId);
    }

    Set<String> spreadFilters(String clientId) {
        return spread.getOrDefault(clientId, Set.of());
    }

    /** Records a filter whose queue Artemis must not delete. The caller must hold the session's lock. */
    void addSpread(String clientId, String filter) {
        trackFilter(filter);
        spread.computeIfAbsent(clientId, first -> ConcurrentHashMap.newKeySet()).add(filter);
    }

    /** Removes a subscription from the session, but not from the stored state. The caller must hold the session's lock. */
    void removeSpread(String clientId, String filter) throws Exception {
        state(clientId).removeSubscription(filter);
        spread.computeIfPresent(
                clientId, (same, filters) -> filters.remove(filter) && filters.isEmpty() ? null : filters);
    }

    /** Makes Artemis report the session as present, and keep it if the connection fails before CONNACK. */
    void resume(String clientId) throws Exception {
        states().getSessionState(clientId).setClientSessionExpiryInterval(MqttSessionAccessor.NEVER_EXPIRES);
    }

    SimpleString address(String filter) {
        var topic = MQTTUtil.decomposeSharedSubscriptionTopicFilter(CompositeAddress.extractAddressName(filter))
                .getB();
        return SimpleString.of(MQTTUtil.getCoreAddressFromMqttTopic(topic, wildcards()));
    }

    SimpleString queueName(String clientId, String filter) {
        return SimpleString.of(
                MQTTUtil.getCoreQueueFromMqttTopic(CompositeAddress.extractAddressName(filter), clientId, wildcards()));
    }

    boolean matches(String address, SimpleString pattern) {
        return new AddressImpl(SimpleString.of(address), wildcards()).matches(new AddressImpl(pattern, wildcards()));
    }

    boolean has(String clientId, String filter) {
        var state = all().get(clientId);
        return (state != null && state.getSubscriptionItem(filter) != null)
                || spreadFilters(clientId).contains(filter);
    }

    /** Returns whether any session has a shared subscription that uses this queue. */
    boolean isShared(String queue) {
        return hasSeenShared && members(queue).findAny().isPresent();
    }

    /** Returns the client ids of the sessions whose shared subscription uses this queue. An id may occur twice. */
    Stream<String> members(String queue) {
        var known = all().entrySet().stream()
                .map(state -> Map.entry(
                        state.getKey(),
                        state.getValue().getSubscriptionsPlusID().keySet()));
        return Stream.concat(known, spread.entrySet().stream())
                .filter(session -> session.getValue().stream()
                        .anyMatch(filter -> MQTTUtil.isSharedSubscription(filter)
                                && queueName("", filter).toString().equals(queue)))
                .map(Map.Entry::getKey);
    }

    /** Records whether the filter is a shared subscription. Must be called for every subscription. */
    void trackFilter(String filter) {
        if (MQTTUtil.isSharedSubscription(filter)) {
            hasSeenShared = true;
        }
    }

    /** Returns the topic filters of an existing session. */
    Set<String> filters(String clientId) throws Exception {
        var filters = new HashSet<>(state(clientId).getSubscriptionsPlusID().keySet());
        filters.addAll(spreadFilters(clientId));
        return filters;
    }

    /** Returns the queue that was created for this subscription. */
    Optional<Queue> queue(String clientId, String filter) {
        return Optional.ofNullable(server.locateQueue(queueName(clientId, filter)))
                .filter(queue -> queue.getAddress().equals(address(filter)));
    }

    /** Replaces the stored subscriptions of a session, in the operation context of this thread. */
    void store(MQTTSessionState state) throws Exception {
        store(state, server.getStorageManager().generateID());
    }

    private void store(MQTTSessionState state, long messageId) throws Exception {
        var queue = store;
        if (queue != null) {
            var storage = server.getStorageManager();
            var message = MQTTStateManager.serializeState(state, messageId);
            // Artemis appends the expiry interval, which is not part of the stored format. MqttSessionJournal has it.
            var body = message.getBodyBuffer();
            body.writerIndex(body.writerIndex() - Integer.BYTES);
            var tx = new TransactionImpl(storage);
            MQTTUtil.sendMessageDirectlyToQueue(storage, server.getPostOffice(), message, queue, tx);
            tx.commit();
        }
    }

    /** Deletes the subscriptions and the queues of a session that has no connection. */
    void delete(String clientId, boolean areStored) throws Exception {
        var filters = filters(clientId);
        states().removeSessionState(clientId);
        forgetPacketIdMaps();
        for (var filter : filters) {
            deleteQueue(clientId, filter);
        }
        var ofEarlierVersions = SimpleString.of(QOS2_QUEUE_PREFIX + clientId);
        if (server.locateQueue(ofEarlierVersions) != null) {
            server.destroyQueue(ofEarlierVersions, null, true, false, true);
        }
        if (areStored) {
            deleteStored(clientId);
        }
    }

    /** Artemis creates a map for each client id whose session it cleans, and never removes it. All of them are empty. */
    private void forgetPacketIdMaps() {
        var maps = (JournalHashMapProvider<?, ?, ?, ?>) ArtemisFields.MQTT_PACKET_IDS.get(states());
        synchronized (maps) {
            maps.clear();
        }
    }

    /** Deletes the queue of a subscription, unless it has other consumers or subscribers. */
    void deleteQueue(String clientId, String filter) throws Exception {
        var queue = queue(clientId, filter).orElse(null);
        if (queue == null
                || queue.getConsumerCount() > 0
                || (MQTTUtil.isSharedSubscription(filter)
                        && isShared(queue.getName().toString()))) {
            return;
        }
        if (queue.isConfigurationManaged()) {
            queue.deleteAllReferences();
        } else {
            server.destroyQueue(queue.getName(), null, true, false, true);
        }
    }

    /**
     * Deletes the stored subscriptions. The last update may not have reached the queue yet, so an empty update is
     * stored first, and both are deleted once it is durable.
     */
    private void deleteStored(String clientId) throws Exception {
        var queue = store;
        if (queue == null) {
            return;
        }
        var lastId = server.getStorageManager().generateID();
        store(new MQTTSessionState(clientId), lastId);
        var key = SimpleString.of(clientId);
        server.getStorageManager().afterCompleteOperations(new IOCallback() {
            @Override
            public void done() {
                try {
                    queue.deleteMatchingReferences(new PredicateMessageFilter(
                            message -> message.getMessageID() <= lastId && key.equals(message.getLastValueProperty())));
                } catch (Exception e) {
                    onError(0, e.toString());
                }
            }

            @Override
            public void onError(int code, String reason) {
                LOG.debug("Failed to delete an empty MQTT session, which the next leader will delete: {}", reason);
            }
        });
    }

    private WildcardConfiguration wildcards() {
        return server.getConfiguration().getWildcardConfiguration();
    }

    private MQTTStateManager states() {
        return Objects.requireNonNull(states);
    }
}
