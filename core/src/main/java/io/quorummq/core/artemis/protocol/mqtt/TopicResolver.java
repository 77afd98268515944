/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.PrefixUtil;

/**
 * Decides what {@code ::} means in the topics of one client. A topic that {@linkplain SubscriptionQueues#namesQueue names a queue}
 * keeps it, and any other is {@linkplain DoubleColons escaped}.
 *
 * @param prefixes the acceptor's prefixes for queues and topics
 */
record TopicResolver(
        ActiveMQServer server,
        SubscriptionQueues queues,
        SpreadSubscriptions spread,
        String user,
        Map<SimpleString, RoutingType> prefixes) {
    /**
     * Resolves the topic of a message that the client publishes, and returns that message. Its response topic is always
     * escaped, because the shard that knows whether it names a queue may be unavailable.
     */
    Message resolve(Message message) {
        if (CompositeAddress.isFullyQualified(message.getAddress())) {
            message.setAddress(destinationOf(message.getAddress()));
        }
        var response = message.getStringProperty(MQTTUtil.MQTT_RESPONSE_TOPIC_KEY);
        if (CompositeAddress.isFullyQualified(response)) {
            message.putStringProperty(MQTTUtil.MQTT_RESPONSE_TOPIC_KEY, DoubleColons.escape(response));
        }
        return message;
    }

    /** Another shard may be unavailable now, so it decides in {@link MqttEngine#literalTopic} when the message arrives. */
    private String destinationOf(String address) {
        var name = withoutPrefix(address);
        if (spread.owners().isRemote(name)) {
            return mayNameQueue(name) && maySendToQueue(name) ? name : DoubleColons.escape(address);
        }
        return mayNameQueue(name) && queues.namesQueue(name) ? address : DoubleColons.escape(address);
    }

    private boolean maySendToQueue(String name) {
        var secured = server.getSecurityRepository().containsExactMatch(name)
                ? name
                : CompositeAddress.extractAddressName(name);
        var security = CredentialSecurityManager.of(server);
        return security.isVisibleTo(user, SimpleString.of(CompositeAddress.extractQueueName(name)))
                && security.missingPermission(user, SimpleString.of(secured), CheckType.SEND)
                        .isEmpty();
    }

    /**
     * Returns the filter under which a session keeps a subscription. It never has {@code ::}, because Artemis would subscribe to the
     * address before it, and delete the queue after it when the subscription ends. This may wait for another shard.
     */
    String resolveFilter(String filter) throws Exception {
        var topic = MQTTUtil.decomposeSharedSubscriptionTopicFilter(filter).getB();
        if (CompositeAddress.isFullyQualified(topic) && (isAlwaysQualified(topic) || namesQueue(topic))) {
            var share = filter.substring(0, filter.length() - topic.length());
            return DoubleColons.escape(share) + CompositeAddress.extractAddressName(topic);
        }
        return DoubleColons.escape(filter);
    }

    /** Artemis' clients may leave the queue's name empty, and MQTT allows no text directly after a wildcard. */
    private static boolean isAlwaysQualified(String filter) {
        var address = CompositeAddress.extractAddressName(filter);
        return address.endsWith("#")
                || address.endsWith("+")
                || (!address.isEmpty()
                        && CompositeAddress.extractQueueName(filter).isEmpty());
    }

    private boolean namesQueue(String topic) throws Exception {
        var name = withoutPrefix(MQTTUtil.getCoreAddressFromMqttTopic(
                topic, server.getConfiguration().getWildcardConfiguration()));
        if (!mayNameQueue(name)) {
            return false;
        }
        return spread.owners().isRemote(name)
                ? spread.shards().block(spread.namesQueue(name))
                : queues.namesQueue(name);
    }

    private boolean mayNameQueue(String name) {
        var address = CompositeAddress.extractAddressName(name);
        var queue = CompositeAddress.extractQueueName(name);
        return !address.isEmpty()
                && !queue.isEmpty()
                && !CompositeAddress.isFullyQualified(queue)
                && CredentialSecurityManager.of(server).isVisibleTo(user, SimpleString.of(address));
    }

    private String withoutPrefix(String address) {
        return PrefixUtil.getAddress(SimpleString.of(address), prefixes).toString();
    }
}
