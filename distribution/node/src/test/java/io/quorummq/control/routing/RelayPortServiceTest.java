/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.core.artemis.acceptor.GatewayConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.RelaySettings;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.peer.ReloadingSslContext;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a follower finds the relay port of its leader, over real peer ports and gateways. */
final class RelayPortServiceTest {
    private static final String HOST = "127.0.0.1";
    private static final UUID CLUSTER = UUID.randomUUID();

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final AtomicLong nanos = new AtomicLong();
    private final PeerServiceRegistry servicesOfLeader = new PeerServiceRegistry(CLUSTER, Runnable::run);
    private List<InstanceDirectory> homes;
    private RelayPortService follower;
    private Member leader;

    @BeforeEach
    void createNodes() throws IOException {
        homes = createCluster("cluster");
        follower = service(homes.get(1));
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            leader = new Member(UUID.randomUUID(), "n1", HOST, free.getLocalPort());
        }
        opened.push(new PeerPort(servicesOfLeader, null).listen(new NodeAddress(HOST, leader.port())));
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void leaderThatIsDownGivesNoResponse() throws Exception {
        opened.pop().close();

        assertThat(check()).isInstanceOf(RelayCheck.NoResponse.class);
    }

    @Test
    void relayPortOpensOnRequestAndFollowsRenewedCertificates() throws IOException {
        servicesOfLeader.add(service(homes.get(0)));
        awaitReachable();
        var renewed = createCluster("other authority");

        replaceCertificates(homes.get(0), renewed.get(0));
        awaitCheck(check -> assertThat(check)
                .isInstanceOfSatisfying(
                        RelayCheck.Unreachable.class,
                        result -> assertThat(result.reason()).contains("TLS handshake")));

        replaceCertificates(homes.get(1), renewed.get(1));
        awaitReachable();
    }

    /** Linux drops the packets for a port whose backlog is full. */
    @Test
    void relayPortIsBlockedOnlyIfItStillDropsPacketsAfterTheLeaderHasResponded() throws Exception {
        var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        opened.push(port);
        opened.push(new Socket(HOST, port.getLocalPort()));
        opened.push(new Socket(HOST, port.getLocalPort()));
        var relay = new Route.Relay(HOST, port.getLocalPort());
        var endsOutage = new AtomicBoolean();
        servicesOfLeader.add(new PeerService() {
            @Override
            public String name() {
                return follower.name();
            }

            @Override
            public CompletableFuture<byte[]> call(byte[] request) {
                if (endsOutage.get()) {
                    assertThatCode(port::close).doesNotThrowAnyException();
                }
                return CompletableFuture.completedFuture(new byte[0]);
            }
        });
        await().atMost(Duration.ofSeconds(30))
                .until(() -> follower.checkBlocked(leader, relay).join().isPresent());

        endsOutage.set(true);

        assertThat(follower.checkBlocked(leader, relay).join()).isEmpty();
    }

    private void awaitReachable() {
        awaitCheck(check -> assertThat(check).isInstanceOf(RelayCheck.Reachable.class));
    }

    /** Repeats the check, as a follower does, because a TLS handshake on a busy machine can exceed the probe's timeout. */
    private void awaitCheck(Consumer<RelayCheck> assertion) {
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> assertion.accept(check()));
    }

    private RelayCheck check() {
        return follower.check(leader).join();
    }

    private List<InstanceDirectory> createCluster(String name) {
        return new ClusterInitializer(
                        new InstallationDirectory(
                                Path.of("..", "..").toAbsolutePath().normalize()),
                        new InitialCredentialProvider(Map.of(), new SecureRandom()),
                        InstantSource.system())
                .create(directory.resolve(name), ClusterPlan.onThisMachine(2, PortSettings.USUAL, true));
    }

    private RelayPortService service(InstanceDirectory home) throws IOException {
        var gateway = new Gateway(
                GatewayConfiguration.of(
                        BrokerConfiguration.read(home.brokerXml(), home.directory()), MemoryBudget.ofThisProcess()),
                System::nanoTime);
        opened.push(gateway);
        var peers = new GrpcPeerClient(CLUSTER, null, Runnable::run);
        opened.push(peers);
        var tls = new ReloadingSslContext(new TlsFiles(home.tls()), nanos::get);
        return new RelayPortService(gateway, new RelaySettings("node", CLUSTER, HOST, 0, tls), peers);
    }

    private void replaceCertificates(InstanceDirectory home, InstanceDirectory source) throws IOException {
        for (var name : List.of(TlsFiles.AUTHORITY, TlsFiles.CERTIFICATE, TlsFiles.KEY)) {
            var file = Files.copy(source.tls().resolve(name), home.tls().resolve(name), REPLACE_EXISTING);
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        }
        nanos.addAndGet(Duration.ofSeconds(2).toNanos());
    }
}
