/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.ClusterPlan.PlannedNode;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.BootstrapToken;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.FormationService;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.identity.IdentityResolver;
import io.quorummq.replication.identity.MemberIdentity;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.peer.TlsFiles;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that newly created instances form a cluster over real connections, using their generated certificates. */
@Timeout(120)
@Tag("timing")
final class FormationOverTlsTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<AutoCloseable> open = new ArrayList<>();

    @TempDir
    private Path directory;

    private List<InstanceDirectory> homes = List.of();

    @BeforeEach
    void createInstances() throws Exception {
        var nodes = new LinkedHashMap<String, PlannedNode>();
        // All three are open at once, because a port that is closed may be handed out again.
        try (var first = onFreePort();
                var second = onFreePort();
                var third = onFreePort()) {
            for (var socket : List.of(first, second, third)) {
                nodes.put(
                        "n" + (nodes.size() + 1),
                        new PlannedNode(new NodeAddress("127.0.0.1", socket.getLocalPort()), PortSettings.USUAL));
            }
        }
        homes = maker().create(directory.resolve("c"), new ClusterPlan(nodes, true));
    }

    @AfterEach
    void close() throws Exception {
        for (var closeable : open) {
            closeable.close();
        }
        threads.shutdownNow();
    }

    @Test
    void threeInstancesFormClusterOnceAndWipedInstanceIsRejected() throws Exception {
        var identities = new ArrayList<Future<MemberIdentity>>();
        for (var home : homes) {
            identities.add(threads.submit(() -> start(home)));
        }
        for (int i = 0; i < homes.size(); i++) {
            var identity = identities.get(i).get(90, TimeUnit.SECONDS);
            assertThat(identity.label()).isEqualTo("n" + (i + 1));
            assertThat(new IdentityFiles(homes.get(i).data()).identity()).hasValue(identity);
        }

        var second = new IdentityFiles(homes.get(1).data());
        var identity = second.identity().orElseThrow();
        Files.delete(homes.get(1).data().resolve("member.properties"));
        second.write(new BootstrapToken(identity.clusterId(), identity.label(), identity.initialMembers()));

        assertThatThrownBy(() -> identify(homes.get(1)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("member n2 was formed before and lost its data");
    }

    private MemberIdentity start(InstanceDirectory home) throws Exception {
        var cluster = ClusterConfiguration.read(home.cluster());
        var services = new PeerServiceRegistry(cluster.clusterId(), threads)
                .add(new FormationService(cluster, new IdentityFiles(home.data()), threads));
        closeAfterTest(new PeerPort(services, TlsFiles.in(home.tls()).orElseThrow()).listen(cluster.own()));
        return identify(home);
    }

    private MemberIdentity identify(InstanceDirectory home) throws Exception {
        var cluster = ClusterConfiguration.read(home.cluster());
        var calls =
                new GrpcPeerClient(cluster.clusterId(), TlsFiles.in(home.tls()).orElseThrow(), threads);
        closeAfterTest(calls);
        return new IdentityResolver(cluster, new IdentityFiles(home.data()), calls, Poller.SYSTEM, new SecureRandom())
                .identify();
    }

    private synchronized void closeAfterTest(AutoCloseable closeable) {
        open.add(closeable);
    }

    private static ClusterInitializer maker() {
        return new ClusterInitializer(
                new InstallationDirectory(Path.of("..", "..").toAbsolutePath().normalize()),
                new InitialCredentialProvider(Map.of(), new SecureRandom()),
                InstantSource.system());
    }

    private static ServerSocket onFreePort() throws Exception {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }
}
