/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.cluster.ClusterStatus.ReplicaStatus;
import io.quorummq.core.artemis.configuration.AcceptorProbe;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors whether this node could open its acceptors if it became the leader. Another program may have taken a port, or a key store
 * may have been replaced by one that cannot be loaded.
 */
public final class AcceptorMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptorMonitor.class);

    private final List<Acceptor> acceptors;
    private final List<AcceptorProbe> probes;
    private final BooleanSupplier holdsPorts;
    private final BooleanSupplier isServing;
    private volatile List<String> blocked = List.of();

    /**
     * Creates the monitor.
     *
     * @param holdsPorts whether this node itself currently holds the ports
     * @param isServing whether this node's acceptors are currently open
     */
    public AcceptorMonitor(
            List<Acceptor> acceptors,
            List<AcceptorProbe> probes,
            BooleanSupplier holdsPorts,
            BooleanSupplier isServing) {
        this.acceptors = List.copyOf(acceptors);
        this.probes = List.copyOf(probes);
        this.holdsPorts = holdsPorts;
        this.isServing = isServing;
    }

    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.acceptors.blocked", () -> blocked.size())
                .description("Acceptors that this node could not open if it became the leader")
                .register(registry);
    }

    /** Checks the acceptors and logs any change. Must be called periodically. */
    public void check() {
        var now = Stream.concat(probes.stream().flatMap(probe -> probe.failure().stream()), takenPorts().stream())
                .toList();
        if (now.equals(blocked)) {
            return;
        }
        blocked = now;
        if (!now.isEmpty()) {
            LOG.warn("This node {}", warning().or(this::problem).orElseGet(() -> String.join("; ", now)));
        } else if (!holdsPorts.getAsBoolean()) {
            LOG.info("This node is again able to serve JMS and AMQP if it becomes the leader");
        }
    }

    private List<String> takenPorts() {
        if (holdsPorts.getAsBoolean()) {
            return List.of();
        }
        var taken = acceptors.stream()
                .flatMap(acceptor -> AcceptorPortChecks.bindFailure(acceptor).stream())
                .toList();
        // This node may have become the leader and bound the ports during the check.
        return holdsPorts.getAsBoolean() ? List.of() : taken;
    }

    /** Returns the reason why this node could not serve clients if it became the leader. */
    public Optional<String> problem() {
        return isServing.getAsBoolean() ? Optional.empty() : causes(ReplicaStatus.CANNOT_SERVE);
    }

    /** Returns the reason why this node, which is currently serving clients, could not do so after another election. */
    public Optional<String> warning() {
        return isServing.getAsBoolean()
                ? causes("will fail to open its acceptors after the next election")
                : Optional.empty();
    }

    private Optional<String> causes(String consequence) {
        var now = blocked;
        return now.isEmpty() ? Optional.empty() : Optional.of(consequence + ": " + String.join("; ", now));
    }
}
