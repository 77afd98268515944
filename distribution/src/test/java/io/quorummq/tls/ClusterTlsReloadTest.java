/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.node.Node;
import io.quorummq.queues.TestNode;
import io.quorummq.system.ReservedPorts;
import io.quorummq.testing.LongGroup;
import io.quorummq.tls.TestAuthority.Identity;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that each node of a cluster follows its own key store, and that a broken one does not affect a failover. */
@Tag("slow")
@Isolated("needs ports that no other node of this process claims")
@LongGroup.Failover
final class ClusterTlsReloadTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String CAUSE = "acceptor 'amqp': cannot load keyStorePath .*: keystore password was incorrect";

    private final SecureRandom random = new SecureRandom();
    private final TestAuthority authority = new TestAuthority("authority");
    private List<InstanceDirectory> homes = List.of();
    private List<Node> nodes = List.of();
    private int offset;

    ClusterTlsReloadTest() throws Exception {}

    @AfterEach
    void stop() {
        nodes.parallelStream().forEach(Node::close);
    }

    @Test
    void nodesReloadTheirKeyStoresAndFailOverWithBrokenOnes(@TempDir Path directory) throws Exception {
        create(directory);
        var first = authority.issue();
        Files.write(keyStore(0), first.keyStore());
        Files.write(keyStore(1), first.keyStore());
        Files.write(keyStore(2), first.keyStore("server", "otherSecret"));
        assertThatThrownBy(() -> new Node(homes.get(2), InstantSource.system(), random).close())
                .hasMessageMatching(".*" + CAUSE);
        Files.write(keyStore(2), first.keyStore());
        start();

        var renewed = List.of(authority.issue(), authority.issue(), authority.issue());
        for (var i = 0; i < 3; i++) {
            Files.write(keyStore(i), renewed.get(i).keyStore());
        }
        for (var i = 0; i < 3; i++) {
            awaitServing(i, renewed.get(i));
        }
        awaitStatus(status -> assertThat(status).contains(" leader ").doesNotContain("acceptor"));

        var leader = leader();
        var withWrongPassword = (leader + 1) % 3;
        var withoutFile = (leader + 2) % 3;
        Files.write(keyStore(withWrongPassword), first.keyStore("server", "otherSecret"));
        Files.delete(keyStore(withoutFile));
        awaitStatus(status -> assertThat(status)
                .containsPattern("warning: n.: " + CAUSE + "; the previous certificate stays in use")
                .containsPattern("warning: n.: acceptor 'amqp': .*Failed to find a store"));
        var stopped = nodes.get(leader);
        nodes = nodes.stream().filter(node -> node != stopped).toList();
        stopped.close();

        awaitServing(withWrongPassword, renewed.get(withWrongPassword));
        awaitServing(withoutFile, renewed.get(withoutFile));
    }

    private void create(Path directory) throws IOException {
        offset = ReservedPorts.offset(3);
        var installation =
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize());
        var login = Map.of(
                "QUORUMMQ_SECRET_ID",
                TestNode.CREDENTIAL.secretId(),
                "QUORUMMQ_SECRET_KEY",
                TestNode.CREDENTIAL.secretKey());
        homes = new ClusterInitializer(
                        installation, new InitialCredentialProvider(login, random), InstantSource.system())
                .create(directory, ClusterPlan.onThisMachine(3, PortSettings.withOffset(offset), false));
        for (var home : homes) {
            var xml = Files.readString(home.brokerXml())
                    .replace("ReplicationPlugin\">", "ReplicationPlugin\"><property key='rehearsals' value='0'/>");
            Files.writeString(home.brokerXml(), NodeTlsReloadTest.withTlsAcceptor(xml, Path.of("s.p12")));
        }
    }

    private void start() {
        nodes = homes.stream()
                .map(home -> new Node(home, InstantSource.system(), random))
                .toList();
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> CompletableFuture.runAsync(node::start, task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private Path keyStore(int node) {
        return homes.get(node).etc().resolve("s.p12");
    }

    private int port(int node, Port port) {
        return port.defaultNumber() + offset + node;
    }

    private int health(int node, String check) throws IOException {
        var url = URI.create("http://127.0.0.1:" + port(node, Port.ADMIN) + "/health/" + check);
        var connection = (HttpURLConnection) url.toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private int leader() {
        return await().atMost(PATIENCE)
                .until(
                        () -> {
                            var node = 2;
                            while (node >= 0 && health(node, "leader") != 200) {
                                node--;
                            }
                            return node;
                        },
                        node -> node >= 0);
    }

    private void awaitServing(int node, Identity expected) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    assertThat(health(node, "ready")).isEqualTo(200);
                    assertThat(authority.presentedAt(port(node, Port.AMQP))).isEqualTo(expected.certificate());
                    try (var jms = NodeTlsReloadTest.connectJms(authority.client(), port(node, Port.AMQP))) {
                        jms.createProducer().send(jms.createQueue("orders"), "order");
                    }
                });
    }

    private void awaitStatus(Consumer<String> condition) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> condition.accept(
                        InProcessCommand.run(homes.get(0), "cluster", "status").output()));
    }
}
