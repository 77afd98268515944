/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.ClusterPlan.PlannedNode;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.TlsFiles;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the expiration of a node certificate is reported well in advance. */
final class CertificateExpiryMonitorTest {
    private static final Instant MADE = Instant.parse("2026-01-01T00:00:00Z");

    private Instant now = MADE;

    @Test
    void warnsSixtyDaysBeforeExpiration(@TempDir Path directory) throws Exception {
        var nodes = new LinkedHashMap<String, PlannedNode>();
        nodes.put("n1", new PlannedNode(new NodeAddress("127.0.0.1", 7400), PortSettings.USUAL));
        var home = new ClusterInitializer(
                        new InstallationDirectory(
                                Path.of("..", "..").toAbsolutePath().normalize()),
                        new InitialCredentialProvider(Map.of(), new SecureRandom()),
                        () -> now)
                .createSingleNode(directory.resolve("n1"), new ClusterPlan(nodes, true));
        var registry = new SimpleMeterRegistry();
        var watch = new CertificateExpiryMonitor("n1", TlsFiles.in(home.tls()).orElseThrow(), () -> now);
        watch.bindTo(registry);

        now = MADE.plus(Duration.ofDays(669));
        watch.check();

        assertThat(watch.warnings()).isEmpty();
        assertThat(registry.get("quorummq.certificate.days").gauge().value()).isEqualTo(61);

        now = MADE.plus(Duration.ofDays(671));
        watch.check();

        assertThat(watch.warnings())
                .singleElement()
                .asString()
                .contains("certificate of n1 expires on 2028-01-01", "quorummq cluster renew-certificates");
    }
}
