/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.cluster.ClusterStatus.ReplicaStatus;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests that a follower reports a port taken by another program before it is elected. */
final class AcceptorMonitorTest {
    private final AtomicBoolean leads = new AtomicBoolean();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void reportsPortInUseUntilItIsFree() throws Exception {
        AcceptorMonitor watch;
        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            watch = new AcceptorMonitor(
                    List.of(new Acceptor("amqp", "127.0.0.1", other.getLocalPort(), false, true)),
                    List.of(),
                    leads::get,
                    () -> false);
            watch.bindTo(registry);
            watch.check();

            assertThat(watch.problem())
                    .hasValueSatisfying(words -> assertThat(words)
                            .startsWith(ReplicaStatus.CANNOT_SERVE)
                            .contains("amqp", ":" + other.getLocalPort()));
            assertThat(blocked()).isEqualTo(1);

            leads.set(true);
            watch.check();

            assertThat(watch.problem()).as("the leader's own port").isEmpty();
            leads.set(false);
            watch.check();
            assertThat(watch.problem()).isPresent();
        }
        watch.check();

        assertThat(watch.problem()).isEmpty();
        assertThat(blocked()).isZero();
    }

    private double blocked() {
        return registry.get("quorummq.acceptors.blocked").gauge().value();
    }
}
