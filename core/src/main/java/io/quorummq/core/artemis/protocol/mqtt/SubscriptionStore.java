/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import io.quorummq.core.artemis.queue.ReplacingQueue;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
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
 * this class reads and writes them. Artemis does not wait for a write, and deletes a loaded session that has no expiry interval in its record.
 */
final class SubscriptionStore {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionStore.class);

    /** Precedes the client id in the name of the queue in which Artemis 2.55 keeps a session's QoS 2 state. */
    private static final String QOS2_QUEUE_PREFIX = "$sys.mqtt.queue.qos2.";

    private final ActiveMQServer server;
    /** Artemis' session states, keyed by client id. */
    private volatile Map<String, MQTTSessionState> states = Map.of();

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

    /** Keeps Artemis away from the stored subscriptions. Must be called before it creates a protocol manager, which would load them. */
    static void disableIn(MQTTStateManager artemis) {
        ArtemisFields.MQTT_STORES_SUBSCRIPTIONS.set(artemis, false);
    }

    /** Loads the stored subscriptions into Artemis' session states. */
    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Artemis.
    void open(MQTTStateManager artemis) throws Exception {
        states = (Map<String, MQTTSessionState>) ArtemisFields.MQTT_SESSION_STATES.get(artemis);
        if (server.getConfiguration().isMqttSubscriptionPersistenceEnabled()) {
            var queue = server.createQueue(
                    QueueConfiguration.of(MQTTUtil.MQTT_SESSION_STORE)
                            .setRoutingType(RoutingType.ANYCAST)
                            .setLastValue(true)
                            .setDurable(true)
                            .setInternal(true)
                            .setAutoCreateAddress(true),
                    true);
            store = queue;
            load(queue);
        }
        for (var state : all().values()) {
            removeQueueNames(state);
            state.getSubscriptionsPlusID().keySet().forEach(this::trackFilter);
        }
    }

    private void load(Queue queue) {
        try (var records = queue.browserIterator()) {
            while (records.hasNext()) {
                if (records.next().getMessage() instanceof CoreMessage record) {
                    load(record);
                }
            }
        } catch (NoSuchElementException ended) {
            // Artemis' browser can end this way on a paging queue.
        }
    }

    private void load(CoreMessage record) {
        try {
            var state = new MQTTSessionState(record);
            if (state.getClientId() != null && !state.getClientId().isEmpty()) {
                states.put(state.getClientId(), state);
            }
        } catch (RuntimeException e) {
            LOG.debug("Failed to decode the MQTT subscriptions in message {}", record.getMessageID(), e);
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

    /** Returns a view of Artemis' session states, keyed by client id. */
    Map<String, MQTTSessionState> all() {
        return Collections.unmodifiableMap(states);
    }

    /** Returns the client ids whose stored subscriptions cannot be decoded. Must be called before clients connect. */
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
        states.remove(clientId);
    }

    MQTTSessionState state(String clientId) throws Exception {
        return states.computeIfAbsent(clientId, MQTTSessionState::new);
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
        state(clientId).setClientSessionExpiryInterval(MqttSessionAccessor.NEVER_EXPIRES);
    }

    SimpleString address(String filter) {
        var topic = MQTTUtil.decomposeSharedSubscriptionTopicFilter(CompositeAddress.extractAddressName(filter))
                .getB();
        return SimpleString.of(MQTTUtil.getCoreAddressFromMqttTopic(topic, wildcards()));
    }

    /** Returns the name of a subscription's queue. It begins with the share name or the client id, unescaped. */
    SimpleString queueName(String clientId, String filter) {
        var topic = CompositeAddress.extractAddressName(filter);
        var owner = MQTTUtil.isSharedSubscription(topic)
                ? MQTTUtil.decomposeSharedSubscriptionTopicFilter(topic).getA()
                : clientId;
        return SimpleString.of(owner + "." + address(filter));
    }

    /** Returns the name under which Artemis looks for that queue. See {@link EscapedQueueNames}. */
    SimpleString escapedQueueName(String clientId, String filter) {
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
        states.remove(clientId);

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
}
