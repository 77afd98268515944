/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTInterceptor;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManagerFactory;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTRoutingHandler;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyServerConnection;
import org.apache.activemq.artemis.core.server.ActiveMQComponent;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.ConnectionEntry;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManager;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManagerFactory;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.Acceptor;
import org.apache.activemq.artemis.spi.core.remoting.Connection;

/** Creates Artemis' MQTT protocol with a {@link MqttClientHandler} for each connection. */
@SuppressWarnings({"rawtypes", "unchecked"}) // Artemis declares its interceptors and protocol managers with raw types.
final class MqttProtocolFactory extends MQTTProtocolManagerFactory {
    private final MqttEngine engine;
    private final int packetBytesMax;

    MqttProtocolFactory(MqttEngine engine, long packetBytesMax) {
        this.engine = engine;
        this.packetBytesMax = (int) Math.min(packetBytesMax, MQTTUtil.MAX_PACKET_SIZE);
    }

    @Override
    public ProtocolManager createProtocolManager(
            ActiveMQServer server,
            Map<String, Object> parameters,
            List<BaseInterceptor> incoming,
            List<BaseInterceptor> outgoing)
            throws Exception {
        engine.open(MQTTStateManager.getInstance(server));
        // Artemis' default of 1 MB would reject messages that the heap allows.
        var hasLimit = parameters.containsKey("mqttMaxPacketSize") || parameters.containsKey("maximumPacketSize");
        var artemis = (MQTTProtocolManager) super.createProtocolManager(server, parameters, incoming, outgoing);
        if (!hasLimit || artemis.getMqttMaxPacketSize() <= 0 || artemis.getMqttMaxPacketSize() > packetBytesMax) {
            artemis.setMqttMaxPacketSize(packetBytesMax);
        }
        return new DelegatingProtocolManager(server, artemis);
    }

    /**
     * Does nothing. {@link MqttSessionRegistry#scan} replaces Artemis' session scan, which mistakes intervals of 25 days or
     * more for shorter ones.
     */
    @Override
    public void loadProtocolServices(ActiveMQServer server, List<ActiveMQComponent> services) {}

    /** Delegates to Artemis' protocol manager, which cannot be extended. */
    private final class DelegatingProtocolManager implements ProtocolManager<MQTTInterceptor, MQTTRoutingHandler> {
        private final ActiveMQServer server;
        private final MQTTProtocolManager artemis;

        DelegatingProtocolManager(ActiveMQServer server, MQTTProtocolManager artemis) {
            this.server = server;
            this.artemis = artemis;
        }

        @Override
        public void addChannelHandlers(ChannelPipeline pipeline) {
            pipeline.addLast(
                    MqttEncoder.INSTANCE,
                    new MqttDecoder(packetBytesMax),
                    new MqttClientHandler(server, artemis, engine, packetBytesMax));
        }

        @Override
        public ConnectionEntry createConnectionEntry(Acceptor acceptor, Connection connection) {
            var entry = artemis.createConnectionEntry(acceptor, connection);
            ((NettyServerConnection) connection)
                    .getChannel()
                    .pipeline()
                    .get(MqttClientHandler.class)
                    .opened(entry);
            return entry;
        }

        @Override
        public ProtocolManagerFactory<MQTTInterceptor> getFactory() {
            return MqttProtocolFactory.this;
        }

        @Override
        public void updateInterceptors(List<BaseInterceptor> incoming, List<BaseInterceptor> outgoing) {
            artemis.updateInterceptors(incoming, outgoing);
        }

        @Override
        public void handleBuffer(RemotingConnection connection, ActiveMQBuffer buffer) {
            artemis.handleBuffer(connection, buffer);
        }

        @Override
        public boolean isProtocol(byte[] firstBytes) {
            return artemis.isProtocol(firstBytes);
        }

        @Override
        public boolean acceptsNoHandshake() {
            return artemis.acceptsNoHandshake();
        }

        @Override
        public void handshake(NettyServerConnection connection, ActiveMQBuffer buffer) {
            artemis.handshake(connection, buffer);
        }

        @Override
        public List<String> websocketSubprotocolIdentifiers() {
            return artemis.websocketSubprotocolIdentifiers();
        }

        @Override
        public void setAnycastPrefix(String prefix) {
            artemis.setAnycastPrefix(prefix);
        }

        @Override
        public void setMulticastPrefix(String prefix) {
            artemis.setMulticastPrefix(prefix);
        }

        @Override
        public Map<SimpleString, RoutingType> getPrefixes() {
            return artemis.getPrefixes();
        }

        @Override
        public void setSecurityDomain(String domain) {
            artemis.setSecurityDomain(domain);
        }

        @Override
        public String getSecurityDomain() {
            return artemis.getSecurityDomain();
        }

        @Override
        public MQTTRoutingHandler getRoutingHandler() {
            return artemis.getRoutingHandler();
        }
    }
}
