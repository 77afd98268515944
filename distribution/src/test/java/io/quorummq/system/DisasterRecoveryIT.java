/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the leader and one follower under load, and follows the manual with the files of the third node. */
@LongGroup.Recovery
final class DisasterRecoveryIT {
    private static final Duration PATIENCE = ShardedCluster.PATIENCE;
    private static final int PRODUCERS = 4;
    private static final int ROUNDS = Integer.getInteger("quorummq.test.survivor.rounds", 3);
    private static final String THIRD_COPY_MISSING = "quorummq_third_copy_missing_shards";

    @TempDir
    Path directory;

    @Test
    void survivorYieldsEverythingThatItHasFsyncedAndNamesTheTimeOfTheRest() throws Exception {
        var confirmed = new ConcurrentHashMap<String, Instant>();
        try (var cluster = newCluster();
                var restored = ShardedCluster.planned(directory.resolve("new"), 3)) {
            cluster.setWarmUps(0);
            cluster.startAll();
            cluster.awaitStarted(PATIENCE);
            var survivor = cluster.followers().get(0);
            try (var client = cluster.cmq(cluster.awaitLeader(PATIENCE))) {
                client.createQueue("orders", Map.of()).join();
                var producers = IntStream.range(0, PRODUCERS)
                        .mapToObj(producer -> sendUntilFailure(client, producer + "-", 0, confirmed))
                        .toList();
                await().atMost(PATIENCE).until(() -> confirmed.size() > 500);
                cluster.nodes().parallelStream()
                        .filter(node -> node != survivor)
                        .forEach(LocalNode::kill);
                producers.forEach(CompletableFuture::join);
            }
            var status = survivor.command("cluster", "status", "--json").out();
            var fsynced = JsonCodec.parse(status, ClusterStatus.class)
                    .shards()
                    .get(0)
                    .replica(survivor.label())
                    .orElseThrow()
                    .fsynced();
            survivor.kill();
            var offset = restored.port("n1", Port.RAFT) - Port.RAFT.defaultNumber();
            var runbook = new Runbook(
                    directory,
                    Map.of(
                            "/srv/queue/n3",
                            survivor.home().toString(),
                            "--node n1=10.0.0.1 --node n2=10.0.0.2 --node n3=10.0.0.3",
                            "--nodes 3 --port-offset " + offset));

            var report = runbook.run("disaster-recovery.md", "Most nodes are lost", 0);
            runbook.run("disaster-recovery.md", "Most nodes are lost", 1);
            restored.start("n1", "n2", "n3");
            restored.command("cluster", "resume");

            assertThat(BackupMetadata.read(directory.resolve("rescue"))
                            .indexes()
                            .get(0))
                    .isGreaterThanOrEqualTo(fsynced);
            var lostAfter = Instant.parse(report.replaceAll("(?s).*confirmed after (\\S+) are lost.*", "$1"));
            confirmed.values().removeIf(time -> !time.isBefore(lostAfter));
            assertThat(confirmed).hasSizeGreaterThan(400);
            assertThat(receiveAll(restored, cluster.access().credential())).containsAll(confirmed.keySet());
        }
    }

    /** The survivor is made the slower follower by freezing it just before the others die. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void anySurvivorHasEveryMessageThatWasConfirmedWithThreeCopies() throws Exception {
        try (var cluster = newCluster()) {
            cluster.setWarmUps(0);
            for (var node : cluster.nodes()) {
                new BrokerXmlEditor(node.home())
                        .replace("ReplicationPlugin\">", "$0<property key='third-copy-wait-millis' value='5000'/>");
            }
            for (var round = 0; round < ROUNDS; round++) {
                var leader = startWithThreeCopies(cluster);
                var survivor = cluster.followers().get(round % 2);
                var confirmed = new ConcurrentHashMap<String, Instant>();
                try (var client = cluster.cmq(leader)) {
                    (round == 0 ? client.createQueue("orders", Map.of()) : client.clearQueue("orders")).join();
                    var prefix = round + "-";
                    var producers = IntStream.range(0, PRODUCERS)
                            .mapToObj(producer -> sendUntilFailure(client, prefix + producer + "-", 0, confirmed))
                            .toList();
                    await().atMost(PATIENCE)
                            .until(() -> confirmed.size() > 200 && leader.metric(THIRD_COPY_MISSING) == 0);
                    survivor.pause();
                    cluster.killAll();
                    producers.forEach(CompletableFuture::join);
                }
                assertThat(rescue(survivor, cluster, "round-" + round)).containsAll(confirmed.keySet());
            }
            assertContinuesWithTwoCopies(cluster);
        }
    }

    private Set<String> rescue(LocalNode survivor, LocalCluster cluster, String name) throws IOException {
        var backup = directory.resolve(name + "-backup").toString();
        assertThat(InProcessCommand.run(InstanceDirectory.at(survivor.home()), "backup", backup, "--offline", "--yes")
                        .output())
                .contains("Wrote a backup");
        try (var restored = new ShardedCluster(directory.resolve(name), 1, 1)) {
            assertThat(restored.commandOn("n1", "restore", backup).output()).contains("Restored");
            restored.start("n1");
            restored.command("cluster", "resume");
            return receiveAll(restored, cluster.access().credential());
        }
    }

    private static void assertContinuesWithTwoCopies(LocalCluster cluster) throws Exception {
        var leader = startWithThreeCopies(cluster);
        cluster.followers().get(0).kill();
        try (var client = cluster.cmq(leader)) {
            client.sendMessage("orders", "two copies", Duration.ZERO).join();
        }
        assertThat(leader.metric(THIRD_COPY_MISSING)).isOne();
        var status = leader.command("cluster", "status");
        assertThat(status.out() + status.err()).contains("two copies instead of three");
        startWithThreeCopies(cluster);
    }

    private static LocalNode startWithThreeCopies(LocalCluster cluster) throws Exception {
        for (var node : cluster.nodes()) {
            if (!node.isAlive()) {
                node.start();
            }
        }
        cluster.awaitStarted(PATIENCE);
        var leader = cluster.awaitLeader(PATIENCE);
        await().atMost(PATIENCE).until(() -> leader.metric(THIRD_COPY_MISSING) == 0);
        return leader;
    }

    private LocalCluster newCluster() throws Exception {
        var installation = new InstallationDirectory(Path.of(System.getProperty("quorummq.distribution")));
        var settings = ClusterSettings.plain(installation, directory.resolve("old"))
                .withJavaOptions("-Xmx256m -XX:TieredStopAtLevel=1");
        return LocalCluster.create(settings, new SecureRandom(), System::nanoTime);
    }

    private static CompletableFuture<Void> sendUntilFailure(
            CmqClient client, String prefix, int number, Map<String, Instant> confirmed) {
        return client.sendMessage("orders", prefix + number, Duration.ZERO)
                .thenCompose(id -> {
                    confirmed.put(prefix + number, Instant.now());
                    return sendUntilFailure(client, prefix, number + 1, confirmed);
                })
                .exceptionally(killed -> null);
    }

    private static Set<String> receiveAll(ShardedCluster cluster, Credential login) {
        var endpoint = URI.create("http://127.0.0.1:" + cluster.port(cluster.leaderOf(0), Port.CMQ));
        var bodies = new HashSet<String>();
        try (var client = CmqClient.blocking(endpoint, login, InstantSource.system(), new SecureRandom())) {
            for (var count = -1; bodies.size() > count; ) {
                count = bodies.size();
                client.batchReceiveMessage("orders", 16, Duration.ZERO)
                        .join()
                        .forEach(message -> bodies.add(message.body()));
            }
        }
        return bodies;
    }
}
