/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.mqtt;

import io.quorummq.core.artemis.part.PrivateField;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscriptions of all sessions and their queues. They are stored in Artemis' format and place, but written here: Artemis
 * does not wait for the write, and deletes by a selector that contains the client id without escaping it.
 */
final class SubscriptionStore {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionStore.class);

    private final ActiveMQServer server;
    private volatile @Nullable MQTTStateManager states;

    /** Null if {@code mqtt-subscription-persistence-enabled} is false. */
    private volatile @Nullable Queue store;

    /** Saves searching all sessions on brokers that have no shared subscription. */
    private volatile boolean hasSeenShared;

    SubscriptionStore(ActiveMQServer server) {
        this.server = server;
    }

    /** Takes over the writing from Artemis, which has loaded the subscriptions. */
    void open(MQTTStateManager loaded) {
        PrivateField.replace(MQTTStateManager.class, "subscriptionPersistenceEnabled", loaded, false);
        if (server.getConfiguration().isMqttSubscriptionPersistenceEnabled()) {
            store = server.locateQueue(MQTTUtil.MQTT_SESSION_STORE);
        }
        states = loaded;
        all().values().forEach(state -> state.getSubscriptionsPlusID().keySet().forEach(this::note));
    }

    /** A copy of Artemis' sessions, by client id. */
    Map<String, MQTTSessionState> all() {
        return states().getSessionStates();
    }

    /** Makes Artemis report the session as present, and keep it if the connection fails before CONNACK. */
    void resume(String clientId) throws Exception {
        states().getSessionState(clientId).setClientSessionExpiryInterval(ArtemisSession.NEVER_EXPIRES);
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

    boolean has(String clientId, String filter) {
        var state = all().get(clientId);
        return state != null && state.getSubscription(filter) != null;
    }

    /** Whether a session has a shared subscription with this queue. */
    boolean isShared(String queue) {
        return hasSeenShared
                && all().values().stream()
                        .flatMap(state -> state.getSubscriptionsPlusID().keySet().stream())
                        .anyMatch(filter -> MQTTUtil.isSharedSubscription(filter)
                                && queueName("", filter).toString().equals(queue));
    }

    /** Must be told of every subscription. */
    void note(String filter) {
        if (MQTTUtil.isSharedSubscription(filter)) {
            hasSeenShared = true;
        }
    }

    /** The topic filters of a session that exists. */
    Set<String> filters(String clientId) throws Exception {
        return states().getSessionState(clientId).getSubscriptionsPlusID().keySet();
    }

    /** The queue that was created for this subscription. */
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
            var tx = new TransactionImpl(storage);
            MQTTUtil.sendMessageDirectlyToQueue(storage, server.getPostOffice(), message, queue, tx);
            tx.commit();
        }
    }

    /** Deletes the subscriptions and the queues of a session that has no connection. */
    void delete(String clientId, boolean areStored) throws Exception {
        var filters = filters(clientId);
        states().removeSessionState(clientId);
        for (var filter : filters) {
            deleteQueue(clientId, filter);
        }
        var ofEarlierVersions = SimpleString.of(MQTTUtil.QOS2_MANAGEMENT_QUEUE_PREFIX + clientId);
        if (server.locateQueue(ofEarlierVersions) != null) {
            server.destroyQueue(ofEarlierVersions, null, true, false, true);
        }
        if (areStored) {
            deleteStored(clientId);
        }
    }

    /** Keeps a queue that has other consumers or other subscribers. */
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

    /** The last update may not have reached the queue yet, so an empty one is stored first, and both are deleted after it. */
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
                    queue.deleteMatchingReferences(new MatchingMessages(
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
