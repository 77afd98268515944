/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.core.artemis.gateway.ConnectionCounts;
import io.quorummq.core.artemis.gateway.Gateway;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Publishes the state of a node's gateway as Prometheus metrics. */
public final class GatewayMeters implements NodeService {
    private static final Map<String, ToIntFunction<ConnectionCounts>> STATES = Map.of(
            "local", ConnectionCounts::local,
            "relayed_in", ConnectionCounts::relayedIn,
            "relayed_out", ConnectionCounts::relayedOut,
            "held", ConnectionCounts::held);

    private final Gateway gateway;
    private final ClientRouter router;

    public GatewayMeters(Gateway gateway, ClientRouter router) {
        this.gateway = gateway;
        this.router = router;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        STATES.forEach((state, count) -> Gauge.builder(
                        "quorummq.gateway.connections", () -> count.applyAsInt(gateway.connections()))
                .description("Client connections by state: local, relayed_in (from another node), relayed_out (to the"
                        + " leader) or held")
                .tag("state", state)
                .register(registry));
        Gauge.builder("quorummq.gateway.listening", () -> gateway.isListening() ? 1 : 0)
                .description("1 while this node accepts connections on the ports of its acceptors, otherwise 0")
                .register(registry);
        Gauge.builder("quorummq.gateway.relay.blocked", () -> router.warnings().isEmpty() ? 0 : 1)
                .description("1 while this node cannot use the leader's relay port or open its own, otherwise 0")
                .register(registry);
        Gauge.builder("quorummq.gateway.buffered.bytes", gateway::bufferedBytes)
                .description("Relayed data that its receivers have not yet accepted")
                .register(registry);
        FunctionCounter.builder("quorummq.gateway.dropped.connections", gateway, Gateway::droppedConnections)
                .description(
                        "Connections that the gateway closed because they were held for too long or exceeded a limit")
                .register(registry);
    }
}
