/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import io.quorummq.core.artemis.gateway.Gateway;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors whether this node can listen on the ports of its acceptors. Another program can take a port while the gateway
 * is closed.
 */
public final class AcceptorMonitor implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptorMonitor.class);

    private final List<Acceptor> acceptors;
    private final Gateway gateway;
    private volatile List<String> blocked = List.of();

    public AcceptorMonitor(List<Acceptor> acceptors, Gateway gateway) {
        this.acceptors = List.copyOf(acceptors);
        this.gateway = gateway;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.acceptors.blocked", () -> blocked.size())
                .description("Acceptors that this node cannot open")
                .register(registry);
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("check acceptors", this::check));
    }

    /** Checks the acceptors and logs any change. */
    public synchronized void check() {
        var now = takenPorts();
        if (!now.equals(blocked)) {
            blocked = now;
            problem()
                    .ifPresentOrElse(
                            problem -> LOG.warn("This node {}", problem),
                            () -> LOG.info("This node is again able to serve JMS and AMQP"));
        }
    }

    /**
     * Checks the acceptors now. A node that cannot open one must not serve as the leader, because the other nodes may be
     * unable to relay to it, and then no node would serve that acceptor.
     *
     * @throws ConfigurationException if a port cannot be bound
     */
    public synchronized void requireUsable() {
        check();
        if (!blocked.isEmpty()) {
            throw new ConfigurationException(String.join("; ", blocked));
        }
    }

    private List<String> takenPorts() {
        if (gateway.isListening()) {
            return gateway.portProblems();
        }
        var taken = acceptors.stream()
                .flatMap(acceptor -> AcceptorPortChecks.bindFailure(acceptor).stream())
                .toList();
        // The gateway may have bound the ports during the check.
        return gateway.isListening() ? gateway.portProblems() : taken;
    }

    /** Returns the reason why this node cannot accept clients on all of its ports. */
    public Optional<String> problem() {
        var now = blocked;
        return now.isEmpty()
                ? Optional.empty()
                : Optional.of(ReplicaStatus.CANNOT_SERVE + ": " + String.join("; ", now));
    }
}
