/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.quorummq.core.credential.ExternalLogins;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.server.cluster.ClusterConnection;
import org.apache.activemq.artemis.core.server.metrics.MetricsManager;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManager;
import org.apache.activemq.artemis.spi.core.remoting.Acceptor;
import org.apache.activemq.artemis.spi.core.remoting.AcceptorFactory;
import org.apache.activemq.artemis.spi.core.remoting.BufferHandler;
import org.apache.activemq.artemis.spi.core.remoting.ServerConnectionLifeCycleListener;
import org.apache.activemq.artemis.utils.actors.OrderedExecutor;

/** Creates the acceptors of one engine that runs behind a {@link Gateway}. */
public final class EngineAcceptors implements AcceptorFactory {
    private final Map<String, ClientPort> ports;
    private final Network network;
    private final ShardRouter router;
    private final ExternalLogins logins;
    private final Runnable onChange;
    private final List<GatewayAcceptor> created = new CopyOnWriteArrayList<>();

    EngineAcceptors(
            Map<String, ClientPort> ports,
            Network network,
            ShardRouter router,
            ExternalLogins logins,
            Runnable onChange) {
        this.ports = ports;
        this.network = network;
        this.router = router;
        this.logins = logins;
        this.onChange = onChange;
    }

    @Override
    @SuppressWarnings("rawtypes") // The signature is Artemis'.
    public Acceptor createAcceptor(
            String name,
            ClusterConnection clusterConnection,
            Map<String, Object> configuration,
            BufferHandler handler,
            ServerConnectionLifeCycleListener listener,
            Executor threadPool,
            ScheduledExecutorService scheduledThreadPool,
            Map<String, ProtocolManager> protocols,
            String threadGroupName,
            MetricsManager metrics) {
        var options = new HashMap<>(configuration);
        // An acceptor that expects upgraded HTTP connections binds no port.
        options.put(TransportConstants.HTTP_UPGRADE_ENABLED_PROP_NAME, true);
        options.put(TransportConstants.SSL_ENABLED_PROP_NAME, false);
        options.put(TransportConstants.USE_EPOLL_PROP_NAME, network.usesEpoll());
        options.put(TransportConstants.USE_KQUEUE_PROP_NAME, false);
        var acceptor = new GatewayAcceptor(
                new GatewayAcceptor.EngineServices(
                        clusterConnection,
                        handler,
                        listener,
                        scheduledThreadPool,
                        new OrderedExecutor(threadPool),
                        protocols,
                        threadGroupName,
                        metrics),
                options,
                Objects.requireNonNull(ports.get(name), name),
                router,
                logins,
                onChange);
        // The constructor has read the options above. Plugins and management see them as they were configured.
        options.clear();
        options.putAll(configuration);
        created.add(acceptor);
        return acceptor;
    }

    /** Lets the gateway pass connections to the engine, which must have started. */
    public void open() {
        created.forEach(GatewayAcceptor::register);
    }
}
