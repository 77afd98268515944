/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTVersion;
import org.jspecify.annotations.Nullable;

/**
 * The parsed contents of an MQTT client's CONNECT packet.
 *
 * @param packet the packet to pass to Artemis, which always has a client id and never a will
 * @param clientId the id of the session, in which {@code ::} may be escaped
 * @param user the ID of the user, which is empty until the client has been authenticated
 * @param expiry how long the session is kept after its connection has closed
 * @param silenceMax the time without a packet after which the client counts as disconnected
 */
record ConnectRequest(
        MqttConnectMessage packet,
        String clientId,
        String user,
        Duration expiry,
        Duration silenceMax,
        @Nullable MqttWill will) {

    /** Parses a CONNECT packet, and sets the protocol version and client id on the Artemis connection. */
    static ConnectRequest read(
            MqttConnectMessage connect,
            MqttSessionAccessor artemis,
            MQTTProtocolManager protocol,
            UnaryOperator<String> sessionIds)
            throws PacketRejectedException {
        var header = connect.variableHeader();
        artemis.session().setVersion(MQTTVersion.getVersion(header.version()));
        if (header.properties().getProperty(MqttPropertyType.AUTHENTICATION_METHOD.value()) != null) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.BAD_AUTHENTICATION_METHOD,
                    "enhanced authentication is not supported. Send a user name and a password");
        }
        var clientId = connect.payload().clientIdentifier();
        if (clientId == null || clientId.isEmpty()) {
            if (!header.isCleanSession()) {
                throw new PacketRejectedException(
                        MQTTReasonCodes.CLIENT_IDENTIFIER_NOT_VALID,
                        "a client without a client id must start a clean session");
            }
            clientId = UUID.randomUUID().toString();
            artemis.connection().setClientIdAssignedByBroker(true);
        }
        artemis.connection().setClientID(clientId);
        clientId = sessionIds.apply(clientId);
        return new ConnectRequest(
                packetForArtemis(connect, clientId),
                clientId,
                "",
                expiry(header, artemis, protocol),
                silenceMax(header, artemis, protocol),
                header.isWillFlag() ? MqttWill.of(connect, clientId, artemis) : null);
    }

    private static MqttConnectMessage packetForArtemis(MqttConnectMessage connect, String clientId) {
        var header = connect.variableHeader();
        return new MqttConnectMessage(
                connect.fixedHeader(),
                new MqttConnectVariableHeader(
                        header.name(),
                        header.version(),
                        header.hasUserName(),
                        header.hasPassword(),
                        false,
                        0,
                        false,
                        header.isCleanSession(),
                        header.keepAliveTimeSeconds(),
                        header.properties()),
                new MqttConnectPayload(
                        clientId,
                        MqttProperties.NO_PROPERTIES,
                        null,
                        null,
                        connect.payload().userName(),
                        connect.payload().passwordInBytes()));
    }

    private static Duration expiry(
            MqttConnectVariableHeader header, MqttSessionAccessor artemis, MQTTProtocolManager protocol) {
        if (artemis.isMqtt5()) {
            return MqttPacketFields.interval(header.properties(), MqttPropertyType.SESSION_EXPIRY_INTERVAL)
                    .orElse(Duration.ZERO);
        }
        return header.isCleanSession()
                ? Duration.ZERO
                : Duration.ofSeconds(Integer.toUnsignedLong(protocol.getDefaultMqttSessionExpiryInterval()));
    }

    /**
     * Returns whether the client's keep alive applies, however long it is. The acceptor's {@code serverKeepAlive} otherwise caps it
     * and replaces a value of zero, but an MQTT 3 client cannot be told of that.
     */
    static boolean hasOwnKeepAlive(MqttSessionAccessor artemis, MQTTProtocolManager protocol) {
        return !artemis.isMqtt5() && protocol.getServerKeepAlive() == MQTTUtil.DEFAULT_SERVER_KEEP_ALIVE;
    }

    private static Duration silenceMax(
            MqttConnectVariableHeader header, MqttSessionAccessor artemis, MQTTProtocolManager protocol) {
        var seconds = header.keepAliveTimeSeconds();
        var limit = hasOwnKeepAlive(artemis, protocol) ? 0 : protocol.getServerKeepAlive();
        if (limit > 0 && (seconds == 0 || seconds > limit)) {
            seconds = limit;
        }
        return Duration.ofMillis(
                (seconds == 0 ? MQTTUtil.DEFAULT_SERVER_KEEP_ALIVE : seconds) * MQTTUtil.KEEP_ALIVE_ADJUSTMENT);
    }

    ConnectRequest authenticatedAs(String id) {
        return new ConnectRequest(packet, clientId, id, expiry, silenceMax, will);
    }

    @Nullable
    String password() {
        var bytes = packet.payload().passwordInBytes();
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }

    boolean isCleanStart() {
        return packet.variableHeader().isCleanSession();
    }
}
