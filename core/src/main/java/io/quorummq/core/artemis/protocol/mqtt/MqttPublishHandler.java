/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.queue.plugin.PolicyRejectionException;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManagerFactory;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerProducer;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Stores the messages that one connection publishes, and acknowledges them. */
final class MqttPublishHandler {
    private static final String PRODUCER = "mqtt";
    private static final int ALIAS_CHARACTERS_MAX = 1 << 20;

    private final ActiveMQServer server;
    private final MqttSessionAccessor artemis;
    private final PacketWriter writer;
    private final MqttClientSession session;
    private final RetainedMessages retained;
    private final MQTTProtocolManager protocol;
    private final TopicResolver topics;
    private final Map<Integer, String> aliases = new HashMap<>();
    private long aliasCharacters;
    private boolean hasProducer;

    MqttPublishHandler(
            ActiveMQServer server,
            MqttSessionAccessor artemis,
            PacketWriter writer,
            MqttClientSession session,
            RetainedMessages retained,
            MQTTProtocolManager protocol,
            TopicResolver topics) {
        this.server = server;
        this.artemis = artemis;
        this.writer = writer;
        this.session = session;
        this.retained = retained;
        this.protocol = protocol;
        this.topics = topics;
    }

    TopicResolver topics() {
        return topics;
    }

    /** Handles PUBLISH. */
    void publish(MqttPublishMessage packet) throws Exception {
        if (artemis.isMqtt5() && MQTTUtil.calculateMessageSize(packet) > protocol.getMqttMaxPacketSize()) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.PACKET_TOO_LARGE,
                    "the packet is larger than the acceptor's mqttMaxPacketSize=" + protocol.getMqttMaxPacketSize());
        }
        if (!hasProducer) {
            hasProducer = true;
            artemis.serverSession()
                    .addProducer(PRODUCER, MQTTProtocolManagerFactory.MQTT_PROTOCOL_NAME, ServerProducer.ANONYMOUS);
        }
        var topic = topicOf(packet);
        TopicFilters.checkName(topic);
        var qos = packet.fixedHeader().qosLevel();
        var id = packet.variableHeader().packetId();
        var reasonCode = MQTTReasonCodes.SUCCESS;
        String reason = null;
        try {
            if (qos != MqttQoS.EXACTLY_ONCE) {
                store(received(topic, packet));
            } else if (!session.incoming().contains(id)) {
                storeOnce(received(topic, packet), id);
            }
        } catch (ActiveMQSecurityException | PolicyRejectionException e) {
            // QoS 0 has no acknowledgement, and MQTT 3 has no negative one.
            var isUnreported = !artemis.isMqtt5() || qos == MqttQoS.AT_MOST_ONCE;
            if (isUnreported
                    && (e instanceof PolicyRejectionException
                            || protocol.isCloseMqttConnectionOnPublishAuthorizationFailure())) {
                throw e;
            }
            reasonCode = MqttPacketFields.reasonCode(e);
            reason = e instanceof PolicyRejectionException ? e.getMessage() : null;
        }
        if (qos != MqttQoS.AT_MOST_ONCE) {
            writer.reply(
                    qos == MqttQoS.EXACTLY_ONCE ? MqttMessageType.PUBREC : MqttMessageType.PUBACK,
                    id,
                    reasonCode,
                    reason);
        }
    }

    private Message received(String topic, MqttPublishMessage packet) throws Exception {
        var message = topics.resolve(toMessage(artemis, topic, packet));
        if (!artemis.isMqtt5() || packet.fixedHeader().qosLevel() == MqttQoS.AT_MOST_ONCE) {
            Confirmation.NONE.mark(message);
        }
        return message;
    }

    private String topicOf(MqttPublishMessage packet) throws PacketRejectedException {
        var topic = packet.variableHeader().topicName();
        var alias =
                MQTTUtil.getProperty(Integer.class, packet.variableHeader().properties(), MqttPropertyType.TOPIC_ALIAS);
        if (alias == null) {
            return topic;
        }
        if (alias == 0 || alias > protocol.getTopicAliasMaximum()) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.TOPIC_ALIAS_INVALID,
                    "topic alias " + alias + " is not between 1 and " + protocol.getTopicAliasMaximum());
        }
        if (!topic.isEmpty()) {
            aliasCharacters += topic.length()
                    - Objects.toString(aliases.put(alias, topic), "").length();
            if (aliasCharacters > ALIAS_CHARACTERS_MAX) {
                throw new PacketRejectedException(
                        MQTTReasonCodes.QUOTA_EXCEEDED,
                        "the topic aliases have " + aliasCharacters + " characters; allowed: " + ALIAS_CHARACTERS_MAX);
            }
            return topic;
        }
        var known = aliases.get(alias);
        if (known == null) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.TOPIC_ALIAS_INVALID, "topic alias " + alias + " has no topic");
        }
        return known;
    }

    static Message toMessage(MqttSessionAccessor artemis, String topic, MqttPublishMessage packet) {
        var address = SimpleString.of(
                MQTTUtil.getCoreAddressFromMqttTopic(
                        artemis.slashes().toArtemis(topic), artemis.session().getWildcardConfiguration()),
                artemis.session().getCoreMessageObjectPools().getAddressStringSimpleStringPool());
        var message = MQTTUtil.createServerMessageFromByteBuf(artemis.session(), address, withRoom(packet));
        // Artemis' own expiration calculation overflows at 25 days.
        MqttPacketFields.interval(packet.variableHeader().properties(), MqttPropertyType.PUBLICATION_EXPIRY_INTERVAL)
                .ifPresent(interval -> message.setExpiration(message.getTimestamp() + interval.toMillis()));
        var response = MQTTUtil.getProperty(
                String.class, packet.variableHeader().properties(), MqttPropertyType.RESPONSE_TOPIC);
        if (response != null && response.indexOf('\\') >= 0) {
            message.putStringProperty(
                    MQTTUtil.MQTT_RESPONSE_TOPIC_KEY, artemis.slashes().toArtemis(response));
        }
        MqttMetadata.exposeTraceContext(message);
        return message.setDurable(packet.fixedHeader().qosLevel() != MqttQoS.AT_MOST_ONCE);
    }

    /** Artemis sizes the message's buffer by the packet's length, and fails if that is less than its own header. */
    private static MqttPublishMessage withRoom(MqttPublishMessage packet) {
        var header = packet.fixedHeader();
        if (header.remainingLength() >= CoreMessage.BODY_OFFSET) {
            return packet;
        }
        var longer = new MqttFixedHeader(
                header.messageType(), header.isDup(), header.qosLevel(), header.isRetain(), CoreMessage.BODY_OFFSET);
        return new MqttPublishMessage(longer, packet.variableHeader(), packet.payload());
    }

    private void store(Message message) throws Exception {
        retained.publish(message, null, () -> send(message, null));
    }

    /** Stores the message and its packet id in one transaction, so that a repeated PUBLISH is recognized after a failover. */
    private void storeOnce(Message message, int packetId) throws Exception {
        var tx = artemis.serverSession().newTransaction();
        try {
            retained.publish(message, tx, () -> send(message, tx));
            session.incoming().commit(tx, packetId);
        } catch (Exception e) {
            tx.tryRollback();
            throw e;
        }
    }

    /** Routes the message with the permissions and limits of this connection, even after the connection has closed. */
    void send(Message message, @Nullable Transaction tx) throws Exception {
        var sender = artemis.serverSession();
        var address = message.getAddressSimpleString();
        var known = server.getAddressInfo(address);
        if (known != null) {
            message.setRoutingType(known.getRoutingType());
        } else if (server.getAddressSettingsRepository()
                .getMatch(address.toString())
                .isAutoCreateAddresses()) {
            // The owner creates an address of another shard, and may be unavailable now.
            if (!CredentialSecurityManager.of(server).owners().isRemote(address.toString())
                    && !sender.executeAddressQuery(address).isExists()) {
                sender.createAddress(address, RoutingType.MULTICAST, true);
            }
            message.setRoutingType(RoutingType.MULTICAST);
        }
        if (tx == null) {
            sender.send(null, message, true, PRODUCER, false);
        } else {
            sender.send(tx, message, true, PRODUCER, false, new TransactedRouting(tx).setServerSession(sender));
        }
    }

    /** Handles PUBREL. The client reuses the packet id after PUBCOMP, so its release must be durable by then. */
    void release(int packetId) throws Exception {
        session.incoming().release(packetId);
        writer.reply(MqttMessageType.PUBCOMP, packetId, MQTTReasonCodes.SUCCESS);
    }

    /**
     * A routing context that keeps its transaction, even though the session of an MQTT connection commits each message
     * separately.
     */
    private static final class TransactedRouting extends RoutingContextImpl {
        TransactedRouting(Transaction tx) {
            super(tx);
        }

        @Override
        public void setTransaction(@Nullable Transaction tx) {
            if (tx != null) {
                super.setTransaction(tx);
            }
        }
    }
}
