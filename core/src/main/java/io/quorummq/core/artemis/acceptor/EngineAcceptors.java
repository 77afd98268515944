/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.acceptor;

import io.quorummq.core.artemis.gateway.AcceptorSlot;
import io.quorummq.core.credential.ExternalLogins;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.server.ServiceRegistry;
import org.apache.activemq.artemis.core.server.cluster.ClusterConnection;
import org.apache.activemq.artemis.core.server.metrics.MetricsManager;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManager;
import org.apache.activemq.artemis.spi.core.remoting.Acceptor;
import org.apache.activemq.artemis.spi.core.remoting.AcceptorFactory;
import org.apache.activemq.artemis.spi.core.remoting.BufferHandler;
import org.apache.activemq.artemis.spi.core.remoting.ServerConnectionLifeCycleListener;
import org.apache.activemq.artemis.utils.actors.OrderedExecutor;

/** Creates the acceptors of one engine that runs behind the gateway. */
public final class EngineAcceptors implements AcceptorFactory {
    private final ExternalLogins logins;
    private final Map<String, AcceptorSlot> slots = new HashMap<>();
    private final List<GatewayAcceptor> created = new CopyOnWriteArrayList<>();

    private EngineAcceptors(ExternalLogins logins) {
        this.logins = logins;
    }

    /**
     * Makes an engine that has not started create acceptors that bind no port. They receive connections once {@link #open} has
     * been called, and until the engine stops.
     *
     * @param logins verifies the external logins of the engine's connections, wherever they were accepted
     */
    public static EngineAcceptors installIn(ServiceRegistry engine, List<AcceptorSlot> slots, ExternalLogins logins) {
        var acceptors = new EngineAcceptors(logins);
        for (var slot : slots) {
            acceptors.slots.put(slot.settings().name(), slot);
            engine.addAcceptorFactory(slot.settings().name(), acceptors);
        }
        return acceptors;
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
        var slot = Objects.requireNonNull(slots.get(name), name);
        var options = new HashMap<>(configuration);
        // An acceptor that expects upgraded HTTP connections binds no port.
        options.put(TransportConstants.HTTP_UPGRADE_ENABLED_PROP_NAME, true);
        options.put(TransportConstants.SSL_ENABLED_PROP_NAME, false);
        options.put(TransportConstants.USE_EPOLL_PROP_NAME, slot.usesEpoll());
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
                slot,
                logins);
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
