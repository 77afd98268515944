/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cli.RootCommand;
import io.quorummq.cli.cluster.ClusterCommand;
import io.quorummq.cluster.FakeCluster;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.ClusterPlan.PlannedNode;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.control.protocol.AdminRequests.RenewalRequest;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a single command renews the certificates of all nodes. */
final class CertificateRenewalHandlerTest {
    private static final NodeAddress N1 = new NodeAddress("127.0.0.1", 7400);
    private static final NodeAddress N2 = new NodeAddress("127.0.0.1", 7401);

    private final Instant now = InstantSource.system().instant();
    private final SecureRandom random = new SecureRandom();
    private final FakeCluster nodes = new FakeCluster();
    private final StringWriter err = new StringWriter();
    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;

    private List<InstanceDirectory> homes = List.of();

    @BeforeEach
    void makeOldInstances() {
        var plan = new LinkedHashMap<String, PlannedNode>();
        plan.put("n1", new PlannedNode(N1, PortSettings.USUAL));
        plan.put("n2", new PlannedNode(N2, PortSettings.withOffset(1)));
        var madeAt = now.minus(Duration.ofDays(700));
        homes = new ClusterInitializer(
                        new InstallationDirectory(Path.of("..").toAbsolutePath().normalize()),
                        new InitialCredentialProvider(Map.of(), random),
                        InstantSource.fixed(madeAt))
                .create(directory.resolve("c"), new ClusterPlan(plan, true));
    }

    @Test
    void renewsAllNodesWithoutTransmittingPrivateKeys() throws Exception {
        startNode(0, N1);
        startNode(1, N2);

        assertThat(renew()).as(err.toString()).isZero();

        for (var home : homes) {
            assertThat(daysLeft(home)).isEqualTo(730);
            assertThat(home.tls().resolve("renewed")).doesNotExist();
            var secret = Files.readAllLines(home.tls().resolve(TlsFiles.KEY)).get(1);
            assertThat(nodes.requests())
                    .noneMatch(
                            request -> request.arguments().values().stream().anyMatch(text -> text.contains(secret)));
        }
        assertThat(out.toString().lines()).hasSize(2);
    }

    @Test
    void reportsUnreachableNodeAndRenewsOthers() throws Exception {
        startNode(0, N1);

        assertThat(renew()).isEqualTo(1);

        assertThat(err.toString())
                .contains("failed to renew the certificate of n2")
                .doesNotContain("certificate of n1");
        assertThat(daysLeft(homes.get(0))).isEqualTo(730);
        assertThat(daysLeft(homes.get(1))).isEqualTo(30);
    }

    @Test
    void directoryOptionWritesFilesForUnreachableNodes() throws Exception {
        var files = directory.resolve("files");

        assertThat(renew("--directory", files.toString())).isZero();

        assertThat(TlsFiles.in(files.resolve("n2")).orElseThrow().validUntil()).isAfter(now.plus(Duration.ofDays(729)));
        assertThat(nodes.requests()).isEmpty();
    }

    @Test
    void completesRenewalAtStartupAfterCrashBetweenKeyAndCertificate() throws Exception {
        startNode(0, N1);
        startNode(1, N2);
        var tls = homes.get(0).tls();
        var old = Files.readAllBytes(tls.resolve(TlsFiles.CERTIFICATE));
        assertThat(renew()).isZero();
        var renewed = Files.createDirectory(tls.resolve("renewed"));
        Files.move(tls.resolve(TlsFiles.CERTIFICATE), renewed.resolve(TlsFiles.CERTIFICATE));
        Files.write(tls.resolve(TlsFiles.CERTIFICATE), old);
        assertThatThrownBy(() -> daysLeft(homes.get(0))).hasMessageContaining("the key does not match the certificate");

        CertificateRenewalHandler.finishInterruptedRenewal(tls);

        assertThat(daysLeft(homes.get(0))).isEqualTo(730);
    }

    private void startNode(int number, NodeAddress address) {
        var home = homes.get(number);
        var cluster = ClusterConfiguration.read(home.cluster());
        var certificates = new CertificateRenewalHandler(cluster.self(), cluster::others, home.tls(), nodes, random);
        nodes.at(
                address,
                request -> JsonCodec.bytes(certificates
                        .renew(request.argumentsAs(RenewalRequest.class), null)
                        .get()));
    }

    private static long daysLeft(InstanceDirectory home) throws IOException {
        var until = TlsFiles.in(home.tls()).orElseThrow().validUntil();
        // Add half a day, because the certificate may have been issued on either side of a second boundary.
        return Duration.between(InstantSource.system().instant(), until.plus(Duration.ofHours(12)))
                .toDays();
    }

    private int renew(String... more) {
        var words = new ArrayList<>(List.of(
                "cluster",
                "renew-certificates",
                "--home",
                homes.get(0).directory().toString()));
        words.addAll(List.of(more));
        var command =
                new ClusterCommand(nodes, InstantSource.system(), random, new Poller(System::nanoTime, time -> {}));
        return RootCommand.commandLine(command)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words.toArray(String[]::new));
    }
}
