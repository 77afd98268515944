/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.control.protocol.ClusterFeatureLevels;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.TestSeed;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests a rolling upgrade with nodes of the newest release and the current version side by side, following
 * docs/operations/upgrades.md.
 */
abstract class RollingUpgradeContract {
    private static final Logger LOG = LoggerFactory.getLogger(RollingUpgradeContract.class);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final int BODY_LENGTH = 200;
    private static final int MESSAGES_PER_SECOND = 30;
    /**
     * Long enough for a delay to span a leader change, but short because the end of the test waits for all delayed
     * messages.
     */
    private static final int DELAY_SECONDS_MAX = 8;

    /**
     * Matches the client errors that must not occur. A stopped node or a missing leader must never cause a permanent
     * rejection: clients retry and are then served.
     */
    private static final Pattern REFUSAL = Pattern.compile("rejected: code (?!6000.*leader)"
            + "|JMSSecurityException|InvalidDestinationException|ResourceAllocationException"
            + "|amqp:(unauthorized-access|not-allowed|not-found|not-implemented|decode-error|resource-limit-exceeded)");

    @TempDir
    private Path directory;

    private final UsersAndWebhooks witness;
    private final Set<String> upgraded = new HashSet<>();
    private InstallationDirectory old;
    private InstallationDirectory today;
    private LocalCluster cluster;
    private ClientHistory history;
    private TortureLoad load;
    private LocalNode n1;
    private LocalNode n2;
    private LocalNode n3;

    RollingUpgradeContract(UsersAndWebhooks witness) {
        this.witness = witness;
    }

    @BeforeEach
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void startOldNodesAndLoad() throws Exception {
        old = OldRelease.assemble(directory.resolve("old"));
        today = OldRelease.currentInstallation();
        var settings = ClusterSettings.plain(old, directory.resolve("nodes"))
                .withShards(2)
                // Leave the archive path empty, because each old node would otherwise write a class archive when it
                // exits.
                .withJavaOptions(
                        "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
                                + " -Xmx256m -XX:ArchiveClassesAtExit=")
                // Use a longer election timeout, because a build machine stalls for longer than a production machine.
                .withProperties(Map.of("quorummq.raft.election.timeout.millis", "1500"));
        cluster = LocalCluster.create(settings, new SecureRandom(), System::nanoTime);
        n1 = cluster.nodes().get(0);
        n2 = cluster.nodes().get(1);
        n3 = cluster.nodes().get(2);
        cluster.setWarmUps(0);
        witness.configure(cluster);
        cluster.startAll();
        cluster.awaitStarted(PATIENCE);
        history = new ClientHistory(System::nanoTime);
        load = new TortureLoad(
                cluster.access(),
                history,
                LoadSettings.of(BODY_LENGTH, MESSAGES_PER_SECOND).withDelaysTo(DELAY_SECONDS_MAX),
                System::nanoTime,
                InstantSource.system(),
                new SplittableRandom(TestSeed.get()));
        witness.start(cluster);
        load.start();
    }

    @AfterEach
    void end() throws Exception {
        witness.close();
        load.close();
        cluster.close();
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void rollingUpgradeUnderLoadWorksWithOldAndNewLeaders() throws Exception {
        install(n1, today);
        var able = levels().nodes().getOrDefault("n1", ClusterFeatureLevels.UNKNOWN);
        var former = ReleaseFixtures.newest().level();
        assertThat(levels())
                .isEqualTo(new ClusterFeatureLevels(former, Map.of("n1", able, "n2", former, "n3", former)));
        transferLeadershipTo(n1);
        check("a new leader", n1);
        check("an old follower of a new leader", n2);
        if (includesDowngrades()) {
            rollBackTwoNodes(former, able);
            install(n1, today);
        }
        install(n2, today);
        assertUpgradedFollowerRelaysToUpgradedLeader();
        transferLeadershipTo(n3);
        assertThat(levels().inForce()).isEqualTo(former);
        check("a new follower of an old leader", n1);
        assertThat(InProcessCommand.run(InstanceDirectory.at(n1.home()), "queue", "create", "early", "lateDeletes=1")
                        .output())
                .as("an attribute that the leader would ignore")
                .contains("older than this command");
        awaitAcceptsClients(n1);

        install(n3, today);
        await().atMost(PATIENCE)
                .until(() ->
                        levels().equals(new ClusterFeatureLevels(able, Map.of("n1", able, "n2", able, "n3", able))));
        assertThat(status()).contains("going back: not possible to a version below level " + able);
        cluster.nodes().forEach(this::awaitAcceptsClients);
        check("an upgraded cluster", n2);
        try (var reserve = Files.newInputStream(n1.home().resolve("data/reserve"))) {
            assertThat(reserve.readNBytes(64))
                    .as("the reserve, whose zeros a file system could compress")
                    .isNotEqualTo(new byte[64]);
        }
        // A node that is now downgraded cannot read key verifiers, and rejects the logins that it checks itself.
        witness.stopLoad();

        if (includesDowngrades()) {
            downgradeTooLate(former, able);
        }

        load.stopSending();
        load.drain(PATIENCE);
        history.check().requireValid();
        assertThat(cluster.command(n1, "cluster", "verify").exitCode()).isZero();
    }

    /** Returns whether nodes also return to the old release, before and after the feature level rises. */
    boolean includesDowngrades() {
        return true;
    }

    /** Until the last node is upgraded, every node can still be downgraded. */
    private void rollBackTwoNodes(int former, int able) throws Exception {
        install(n2, today);
        if (former < able) {
            assertThat(status())
                    .contains(
                            "held back by n3 (" + former + ")",
                            "going back: still possible to a version of level " + former);
        }
        install(n2, old);
        install(n1, old);
        transferLeadershipTo(n1);
    }

    private void downgradeTooLate(int former, int able) throws Exception {
        if (former < able) {
            install(n3, old);
            assertThat(levels())
                    .isEqualTo(new ClusterFeatureLevels(able, Map.of("n1", able, "n2", able, "n3", former)));
            assertThat(transfer(n3).err()).contains("failed to start serving");
            install(cluster.awaitLeader(PATIENCE), today);
            assertThat(cluster.awaitLeader(PATIENCE)).isNotEqualTo(n3);
        }

        check("an upgraded cluster, after a failover", n1);
    }

    private void check(String description, LocalNode node) throws Exception {
        LOG.info("Checking {}", description);
        witness.check(description, node, upgraded.contains(node.label()));
    }

    private void assertUpgradedFollowerRelaysToUpgradedLeader() throws Exception {
        if (n3.isLeader()) {
            transferLeadershipTo(n1);
        }
        awaitAcceptsClients(n1);
        awaitAcceptsClients(n2);
    }

    private void awaitAcceptsClients(LocalNode node) {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> connectTo(node));
    }

    private void connectTo(LocalNode node) throws JMSException {
        var login = cluster.access().credential();
        try (var connection = new JmsConnectionFactory("amqp://" + node.at(Port.AMQP))
                .createConnection(login.secretId(), login.secretKey())) {
            connection.createSession().close();
        }
    }

    /** Stops the node, switches it to another version, and starts it again. */
    private void install(LocalNode node, InstallationDirectory version) throws Exception {
        LOG.info("{} becomes {}", node, version.equals(old) ? "old" : "new");
        disturb("install", () -> {
            node.terminate();
            assertThat(node.awaitExit(PATIENCE)).as(node::recentOutput).isZero();
            name(version, node.home().resolve("bin/quorummq"));
            node.start();
        });
        if (version.equals(today)) {
            upgraded.add(node.label());
        } else {
            upgraded.remove(node.label());
        }
    }

    /** Points the launcher script of an instance at the given installation. */
    private static void name(InstallationDirectory version, Path launcher) throws IOException {
        var text = Files.readString(launcher).replaceFirst("installed='.*'", "installed='" + version.directory() + "'");
        Files.writeString(launcher, text);
    }

    private void transferLeadershipTo(LocalNode node) throws Exception {
        LOG.info("{} is to lead", node);
        disturb("transfer", () -> {
            // A transfer is an election, which another node can win if the chosen one stalls.
            await().atMost(PATIENCE).untilAsserted(() -> {
                var outcome = transfer(node);
                assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
            });
            await().atMost(PATIENCE).until(node::isLeader);
            for (var shard = 1; shard < cluster.shardCount(); shard++) {
                cluster.shards().transfer(shard, node);
            }
        });
    }

    private NodeCommandResult transfer(LocalNode node) throws Exception {
        return cluster.command(cluster.awaitLeader(PATIENCE), "cluster", "transfer", node.label());
    }

    /** Applies a disruption and returns once the cluster is healthy again and serves every protocol. */
    private void disturb(String what, Disturbance disturbance) throws Exception {
        load.faultStarted(what);
        disturbance.apply();
        cluster.awaitHealthy(PATIENCE);
        var whole = System.nanoTime();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(load.everyProtocolServedSince(whole))
                        .as("every protocol is served; the last failures: %s", load.lastFailures())
                        .isTrue());
        load.faultEnded();
        LOG.info("{} failures so far, the last: {}", load.failures(), load.lastFailures());
        assertThat(load.lastFailures())
                .noneMatch(failure -> REFUSAL.matcher(failure).find());
    }

    /** Returns the feature levels as reported by n1, which runs the current version whenever this is called. */
    private ClusterFeatureLevels levels() throws Exception {
        var outcome = cluster.command(n1, "cluster", "status", "--json");
        return JsonCodec.parse(outcome.out(), ClusterStatus.class).levels();
    }

    private String status() throws Exception {
        return cluster.command(n1, "cluster", "status").out();
    }

    private interface Disturbance {
        void apply() throws Exception;
    }
}
