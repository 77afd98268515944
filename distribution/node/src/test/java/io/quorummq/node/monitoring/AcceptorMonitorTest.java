/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.core.artemis.acceptor.GatewayConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.memory.MemoryBudget;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node reports a port that another program has taken, whether its gateway is closed or open. */
final class AcceptorMonitorTest {
    private static final String BROKER_XML = """
            <configuration><core xmlns="urn:activemq:core"><acceptors>
              <acceptor name="core">tcp://127.0.0.1:0</acceptor>
              <acceptor name="amqp">tcp://127.0.0.1:%d</acceptor>
            </acceptors></core></configuration>
            """;

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void reportsPortInUseUntilTheGatewayHasIt(@TempDir Path directory) throws Exception {
        var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var file = Files.writeString(directory.resolve("broker.xml"), BROKER_XML.formatted(other.getLocalPort()));
        var configuration = BrokerConfiguration.read(file, directory);
        try (var gateway =
                new Gateway(GatewayConfiguration.of(configuration, MemoryBudget.ofThisProcess()), System::nanoTime)) {
            var monitor = new AcceptorMonitor(configuration.acceptors(), gateway);
            monitor.bindTo(registry);
            try (other) {
                for (var route : new Route[] {Route.CLOSED, Route.HOLD}) {
                    gateway.route(route);
                    monitor.check();

                    assertThat(monitor.problem())
                            .hasValueSatisfying(problem -> assertThat(problem)
                                    .startsWith(ReplicaStatus.CANNOT_SERVE)
                                    .contains("amqp", ":" + other.getLocalPort()));
                    assertThat(blocked()).isEqualTo(1);
                }
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> gateway.port("amqp").isPresent()
                            && gateway.portProblems().isEmpty());
            monitor.check();

            assertThat(monitor.problem()).isEmpty();
            assertThat(blocked()).isZero();
        }
    }

    private double blocked() {
        return registry.get("quorummq.acceptors.blocked").gauge().value();
    }
}
