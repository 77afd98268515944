/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.acceptor;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.quorummq.core.artemis.connection.flow.ConnectionDrain;
import io.quorummq.core.artemis.connection.handshake.LeaderRedirects;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.gateway.AcceptorSlot;
import io.quorummq.core.artemis.gateway.ClientIdentity;
import io.quorummq.core.artemis.gateway.LocalAcceptor;
import io.quorummq.core.artemis.gateway.LoginRouting;
import io.quorummq.core.artemis.gateway.Network;
import io.quorummq.core.artemis.gateway.login.LoginScanner;
import io.quorummq.core.artemis.gateway.login.OpeningSettings;
import io.quorummq.core.artemis.security.ConnectionLogins;
import io.quorummq.core.credential.ExternalLogins;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.CoreNotificationType;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettySNIHostnameHandler;
import org.apache.activemq.artemis.core.server.cluster.ClusterConnection;
import org.apache.activemq.artemis.core.server.management.Notification;
import org.apache.activemq.artemis.core.server.management.NotificationService;
import org.apache.activemq.artemis.core.server.metrics.MetricsManager;
import org.apache.activemq.artemis.protocol.amqp.broker.ProtonProtocolManager;
import org.apache.activemq.artemis.protocol.amqp.broker.ProtonProtocolManagerFactory;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManager;
import org.apache.activemq.artemis.spi.core.remoting.BufferHandler;
import org.apache.activemq.artemis.spi.core.remoting.ServerConnectionLifeCycleListener;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.jspecify.annotations.Nullable;

/**
 * An acceptor that binds no port and serves the connections that the gateway passes to it. They run on the acceptor's
 * own threads, and therefore close when it stops. It replaces the methods of Artemis' acceptor that assume a port of
 * its own.
 */
final class GatewayAcceptor extends NettyAcceptor implements LocalAcceptor {
    /** The objects that Artemis passes to each acceptor. */
    @SuppressWarnings("rawtypes") // The type is that of Artemis' constructor.
    record EngineServices(
            ClusterConnection clusterConnection,
            BufferHandler handler,
            ServerConnectionLifeCycleListener listener,
            ScheduledExecutorService timer,
            Executor failureExecutor,
            Map<String, ProtocolManager> protocols,
            String threadGroupName,
            MetricsManager metrics) {}

    private final Map<String, ?> protocols;
    private final AcceptorSlot slot;
    private final ExternalLogins logins;
    private final Optional<LeaderRedirects> redirects;
    private final Set<Channel> local = ConcurrentHashMap.newKeySet();

    /** The id of the relaying node for each relayed connection. */
    private final Map<Channel, String> relayed = new ConcurrentHashMap<>();

    private volatile @Nullable EventLoopGroup loops;
    private @Nullable NotificationService notifications;
    private boolean isEngineStopping;

    /** Creates a stopped acceptor. */
    GatewayAcceptor(EngineServices engine, Map<String, Object> options, AcceptorSlot slot, ExternalLogins logins) {
        super(
                slot.settings().name(),
                engine.clusterConnection(),
                options,
                engine.handler(),
                engine.listener(),
                engine.timer(),
                engine.failureExecutor(),
                engine.protocols(),
                engine.threadGroupName(),
                engine.metrics());
        this.protocols = engine.protocols();
        this.slot = slot;
        this.logins = logins;
        this.redirects = slot.settings().redirectAddress().map(LeaderRedirects::new);
        if (logins.needsPasswords()) {
            acceptSaslMechanisms(slot.settings().logins().saslMechanisms(true));
        }
    }

    @Override
    public void setNotificationService(NotificationService service) {
        super.setNotificationService(service);
        notifications = service;
    }

    @Override
    protected synchronized void internalStart() throws Exception {
        if (isStarted()) {
            return;
        }
        super.internalStart();
        loops = (EventLoopGroup) ArtemisFields.ACCEPTOR_EVENT_LOOPS.get(this);
        slot.changed();
        if (notifications != null) {
            // Artemis sends this notification only for an acceptor that binds its own port.
            var properties = new TypedProperties();
            properties.putSimpleStringProperty(
                    SimpleString.of("factory"), SimpleString.of(NettyAcceptorFactory.class.getName()));
            properties.putSimpleStringProperty(
                    SimpleString.of("host"),
                    SimpleString.of(String.join(",", slot.settings().hosts())));
            properties.putIntProperty(SimpleString.of("port"), getActualPort());
            notifications.sendNotification(new Notification(null, CoreNotificationType.ACCEPTOR_STARTED, properties));
        }
    }

    /** Starts to receive the gateway's connections. */
    synchronized void register() {
        if (!isEngineStopping) {
            slot.add(this);
            slot.changed();
        }
    }

    @Override
    public boolean isOpen() {
        return loops != null;
    }

    @Override
    public @Nullable EventLoop nextLoop() {
        var current = loops;
        return current == null ? null : current.next();
    }

    @Override
    public void serve(ChannelHandlerContext last, ClientIdentity client, Optional<String> relayingNode) {
        var channel = last.channel();
        if (logins.isEnabled()) {
            channel.pipeline().addLast(newLoginGate(channel, client));
        }
        // While TLS is being enabled node by node, a client's own port may differ from this one.
        redirects
                .filter(declared ->
                        (client.tls() != null) == slot.settings().tls().isPresent())
                .ifPresent(declared -> declared.register(channel, relayingNode.isPresent()));
        transfer(channel);
        relayingNode.ifPresent(node -> ConnectionDrain.markRelayed(channel));
        relayingNode.ifPresentOrElse(node -> relayed.put(channel, node), () -> local.add(channel));
        var _ = channel.closeFuture().addListener(closed -> {
            local.remove(channel);
            relayed.remove(channel);
        });
        // On this event, Artemis starts its handshake timeout and looks for the handler that knows the SNI name.
        var tls = client.tls();
        var serverName = new KnownServerName(tls == null ? null : tls.serverName());
        channel.pipeline().addBefore(last.name(), null, serverName);
        last.fireChannelActive();
        channel.pipeline().remove(serverName);
    }

    private LoginGate newLoginGate(Channel channel, ClientIdentity client) {
        var acceptor = slot.settings().logins();
        var ofConnection = new ConnectionLogins(
                channel, logins, client.certificates(), acceptor.securityDomain(), client.address());
        ofConnection.attach();
        // The other settings affect only the responses, which the gate discards.
        var opening = new OpeningSettings(acceptor, () -> false, () -> "", InstantSource.fixed(Instant.EPOCH));
        return new LoginGate(new LoginScanner(opening), ofConnection);
    }

    @Override
    public void updateSaslMechanisms(LoginRouting routing) {
        acceptSaslMechanisms(slot.settings().logins().saslMechanisms(routing.hasHashedPasswords()));
    }

    private void acceptSaslMechanisms(List<String> mechanisms) {
        if (protocols.get(ProtonProtocolManagerFactory.AMQP_PROTOCOL_NAME) instanceof ProtonProtocolManager amqp) {
            amqp.setSaslMechanisms(mechanisms.toArray(String[]::new));
        }
    }

    @Override
    public int closeRelayedFrom(String nodeId) {
        var count = 0;
        for (var channel : List.copyOf(relayed.keySet())) {
            if (relayed.remove(channel, nodeId)) {
                Network.abort(channel);
                count++;
            }
        }
        return count;
    }

    @Override
    public void drainRelayedFrom(String nodeId) {
        relayed.forEach((channel, node) -> {
            if (node.equals(nodeId)) {
                Network.execute(
                        channel,
                        () -> ConnectionDrain.of(channel)
                                .ifPresentOrElse(
                                        ConnectionDrain::start,
                                        () -> channel.unsafe().close(channel.voidPromise())));
            }
        });
    }

    @Override
    public int localCount() {
        return local.size();
    }

    @Override
    public int relayedCount() {
        return relayed.size();
    }

    @Override
    public int getActualPort() {
        return slot.port();
    }

    /** Does nothing. Artemis would bind the port, and the gateway reloads changed TLS files by itself. */
    @Override
    public void reload() {}

    /**
     * Makes the gateway hold new connections for the next engine. Artemis pauses an acceptor only when the whole server
     * stops, and not when management stops the acceptor.
     */
    @Override
    public synchronized void pause() {
        isEngineStopping = true;
        slot.remove(this);
        loops = null;
        slot.changed();
        super.pause();
    }

    @Override
    public synchronized void asyncStop(Runnable callback) {
        loops = null;
        slot.changed();
        super.asyncStop(callback);
    }

    private static final class KnownServerName extends NettySNIHostnameHandler {
        private final @Nullable String name;

        KnownServerName(@Nullable String name) {
            this.name = name;
        }

        @Override
        public @Nullable String getHostname() {
            return name;
        }

        /** Does not start the timer with which Netty closes a connection that sends no TLS handshake. */
        @Override
        public void handlerAdded(ChannelHandlerContext context) {}
    }
}
