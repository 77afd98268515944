/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.Main;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.node.Node;
import io.quorummq.system.ReservedPorts;
import io.quorummq.system.TestKeyStore;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that {@code cluster status} reports a key store that cannot be loaded, before a failover depends on it. */
@Tag("slow")
@Isolated("needs ports that no other node of this process claims")
final class KeyStoreStatusTest {
    private static final String PASSWORD = "storeSecret";
    private static final String CAUSE = "acceptor 'amqp': cannot load keyStorePath .*: keystore password was incorrect";

    private final SecureRandom random = new SecureRandom();
    private List<InstanceDirectory> homes;
    private Path original;

    @Test
    void followersAndLeaderReportBrokenKeyStoreUntilRepaired(@TempDir Path directory) throws Exception {
        original = TestKeyStore.create(directory, PASSWORD);
        var installation =
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize());
        homes = new ClusterInitializer(
                        installation, new InitialCredentialProvider(Map.of(), random), InstantSource.system())
                .create(
                        directory.resolve("cluster"),
                        ClusterPlan.onThisMachine(3, PortSettings.withOffset(ReservedPorts.offset(3)), false));
        for (var home : homes) {
            Files.writeString(
                    home.brokerXml(),
                    Files.readString(home.brokerXml())
                            .replace(
                                    "ReplicationPlugin\">",
                                    "ReplicationPlugin\"><property key='rehearsals' value='0'/>")
                            .replace(
                                    "protocols=AMQP",
                                    "sslEnabled=true;keyStorePath=s.p12;keyStorePassword=" + PASSWORD
                                            + ";protocols=AMQP"));
            installKeyStore(home, home.equals(homes.get(2)) ? "otherSecret" : PASSWORD);
        }
        var nodes = homes.stream()
                .map(home -> new Node(home, InstantSource.system(), random))
                .toList();
        try {
            CompletableFuture.allOf(nodes.stream()
                            .map(node -> CompletableFuture.runAsync(node::start, task -> new Thread(task).start()))
                            .toArray(CompletableFuture[]::new))
                    .join();
            awaitStatus(status -> assertThat(status)
                    .containsPattern("n3 .* follower .*cannot serve JMS and AMQP: " + CAUSE)
                    .containsPattern("n[12] .* leader .* ok\n"));

            installKeyStore(homes.get(0), "otherSecret");
            installKeyStore(homes.get(1), "otherSecret");
            awaitStatus(status -> assertThat(status)
                    .containsPattern("n[12] .* follower .*cannot serve JMS and AMQP: " + CAUSE)
                    .containsPattern("warning: n[12]: will fail to open its acceptors .*" + CAUSE));

            for (var home : homes) {
                installKeyStore(home, PASSWORD);
            }
            awaitStatus(status -> assertThat(status).contains(" leader ").doesNotContain("acceptor"));
        } finally {
            nodes.parallelStream().forEach(Node::close);
        }
    }

    private void installKeyStore(InstanceDirectory home, String password) throws Exception {
        var store = KeyStore.getInstance(original.toFile(), PASSWORD.toCharArray());
        try (var out = Files.newOutputStream(home.etc().resolve("s.p12"))) {
            store.store(out, password.toCharArray());
        }
    }

    private void awaitStatus(Consumer<String> condition) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> {
                    var out = new StringWriter();
                    Main.commandLine()
                            .setOut(new PrintWriter(out, true))
                            .setErr(new PrintWriter(out, true))
                            .execute(
                                    "cluster",
                                    "status",
                                    "--home",
                                    homes.get(0).directory().toString());
                    condition.accept(out.toString());
                });
    }
}
