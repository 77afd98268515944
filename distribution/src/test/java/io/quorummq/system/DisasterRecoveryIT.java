/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.Port;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.testing.LongGroup;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the leader and one follower under load, and follows the manual with the files of the third node. */
@LongGroup.Recovery
final class DisasterRecoveryIT {
    private static final Duration PATIENCE = ShardedCluster.PATIENCE;
    private static final int PRODUCERS = 4;

    @TempDir
    Path directory;

    @Test
    void survivorYieldsEverythingThatItHasFsyncedAndNamesTheTimeOfTheRest() throws Exception {
        var confirmed = new ConcurrentHashMap<String, Instant>();
        var installation = new InstallationDirectory(Path.of(System.getProperty("quorummq.distribution")));
        var settings = ClusterSettings.plain(installation, directory.resolve("old"))
                .withJavaOptions("-Xmx256m -XX:TieredStopAtLevel=1");
        try (var cluster = LocalCluster.create(settings, new SecureRandom(), System::nanoTime);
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
