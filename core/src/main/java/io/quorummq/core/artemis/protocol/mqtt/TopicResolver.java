/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.PrefixUtil;

/**
 * Decides what {@code ::} means in the topics of one client. A topic that is the qualified name of an existing queue stands for
 * that queue, and any other is {@linkplain DoubleColons escaped}. The methods may wait for another shard.
 *
 * @param prefixes the acceptor's prefixes for queues and topics
 */
record TopicResolver(
        ActiveMQServer server,
        FeatureLevel level,
        QualifiedQueues queues,
        String user,
        Map<SimpleString, RoutingType> prefixes) {
    /** Resolves the topic and the response topic of a message that the client publishes, and returns that message. */
    Message resolve(Message message) throws Exception {
        var address = message.getAddress();
        if (CompositeAddress.isFullyQualified(address) && !namesQueue(address)) {
            message.setAddress(DoubleColons.escape(address));
        }
        var response = message.getStringProperty(MQTTUtil.MQTT_RESPONSE_TOPIC_KEY);
        if (CompositeAddress.isFullyQualified(response) && !namesQueue(addressOf(response))) {
            message.putStringProperty(MQTTUtil.MQTT_RESPONSE_TOPIC_KEY, DoubleColons.escape(response));
        }
        return message;
    }

    /**
     * Returns the filter under which a session keeps a subscription. It never has {@code ::}, because Artemis would subscribe to the
     * address before it, and delete the queue after it when the subscription ends.
     */
    String resolveFilter(String filter) throws Exception {
        var topic = MQTTUtil.decomposeSharedSubscriptionTopicFilter(filter).getB();
        if (CompositeAddress.isFullyQualified(topic) && namesQueue(addressOf(topic))) {
            var share = filter.substring(0, filter.length() - topic.length());
            return DoubleColons.escape(share) + CompositeAddress.extractAddressName(topic);
        }
        return DoubleColons.escape(filter);
    }

    private String addressOf(String topic) {
        return MQTTUtil.getCoreAddressFromMqttTopic(
                topic, server.getConfiguration().getWildcardConfiguration());
    }

    private boolean namesQueue(String address) throws Exception {
        if (!level.allows(FeatureLevel.MQTT_COLONS)) {
            return true;
        }
        var name = PrefixUtil.getAddress(SimpleString.of(address), prefixes);
        var security = CredentialSecurityManager.of(server);
        return (!security.owners().isMultiTenant()
                        || security.isVisibleTo(user, CompositeAddress.extractAddressName(name)))
                && queues.exists(name.toString());
    }
}
