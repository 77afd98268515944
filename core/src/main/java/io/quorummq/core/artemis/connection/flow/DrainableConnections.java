/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Gives each client connection of an engine a {@link ConnectionDrain}. Must be registered after {@link IncomingFlowControl}. */
public final class DrainableConnections implements ActiveMQServerConnectionPlugin, ActiveMQServerSessionPlugin {
    private final ActiveMQServer server;
    private final Duration timeout;
    private final Set<ConnectionDrain> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isEngineStopping;

    public DrainableConnections(ActiveMQServer server, Duration timeout) {
        this.server = server;
        this.timeout = timeout;
    }

    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        var transport = connection.getTransportConnection();
        var throttle = IncomingFlowControl.throttleOf(transport);
        if (throttle != null && transport instanceof NettyConnection netty) {
            var drain = ConnectionDrain.install(netty.getChannel(), throttle, server.getThreadPool(), timeout);
            open.add(drain);
            var _ = netty.getChannel().closeFuture().addListener(closed -> open.remove(drain));
            if (isEngineStopping) {
                drain.startForEngineStop();
            }
        }
    }

    @Override
    public void afterCreateSession(ServerSession session) {
        ConnectionDrain.of(session.getRemotingConnection())
                .ifPresent(drain -> drain.sessions().add(session));
    }

    @Override
    public void afterCloseSession(ServerSession session, boolean failed) {
        ConnectionDrain.of(session.getRemotingConnection())
                .ifPresent(drain -> drain.sessions().remove(session));
    }

    /** Starts to drain all current and later connections. Their sessions stay open until the engine stops. */
    public void drainAll() {
        isEngineStopping = true;
        open.forEach(ConnectionDrain::startForEngineStop);
    }

    public int openCount() {
        return open.size();
    }

    /** Closes the remaining connections without sending anything more. */
    public void abortAll() {
        open.forEach(ConnectionDrain::abort);
    }
}
