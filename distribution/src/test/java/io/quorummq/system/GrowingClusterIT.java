/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a new cluster grow from three nodes to five and shrink again, while applications that know nothing of shards use it. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@LongGroup.Shards
final class GrowingClusterIT {
    private static final Logger LOG = LoggerFactory.getLogger(GrowingClusterIT.class);
    private static final int SPLIT_QUEUES = 40;
    private static final List<String> CMQ_QUEUES = List.of("a-sdk", "m-sdk", "z-sdk");

    /** Slow enough that the applications' queues need not stay with their login. */
    private static final String SLOW = "--work-millis=400";

    @TempDir
    Path directory;

    private LocalCluster cluster;
    private List<SpringRingProcess> rings;

    @Test
    void clusterSplitsAndBalancesByItselfAndLosesNothing() throws Exception {
        new TestCluster(TestCluster.in(directory, "-Xmx512m").settings().withSpareNodes(2)).use(created -> {
            cluster = created;
            cluster.setSplitThreshold(SPLIT_QUEUES);
            cluster.setLeaderBalanceDelay(Duration.ofSeconds(20));
            cluster.disableCopyDiskLimit();
            cluster.startAll();
            var spring = ExternalClientProgram.springBoot(directory);
            var sdk = ExternalClientProgram.compiled("cmq-sdk", directory);
            cluster.awaitHealthy(PATIENCE);
            cluster.shards().allowSpread("default");
            create(CMQ_QUEUES.stream());
            var stream = start(sdk);
            try (var local = new SpringRingProcess("local", spring, cluster, directory, SLOW);
                    var xa = new SpringRingProcess("xa", spring, cluster, directory, SLOW)) {
                rings = List.of(local, xa);
                awaitProgress("On one shard");
                growAndShrink();
                for (var ring : rings) {
                    assertThat(ring.finish())
                            .as(ring.describe("At the end"))
                            .containsExactlyInAnyOrderElementsOf(SpringRingProcess.NUMBERS);
                }
                verify(stream);
            } finally {
                stream.destroyForcibly().onExit().join();
            }
        });
    }

    private void growAndShrink() throws Exception {
        addQueuesUntil(2, "1");
        var added = new ArrayList<LocalNode>();
        for (var i = 0; i < 2; i++) {
            added.add(cluster.addNode());
            added.get(i).start();
            cluster.awaitHealthy(PATIENCE);
        }
        addQueuesUntil(3, "2");
        cluster.placement().awaitSettled(cluster.nodes());
        assertThat(cluster.nodes())
                .allMatch(node -> Stream.of(1, 2).anyMatch(shard -> Files.exists(node.replicaDirectory(shard))));
        await().atMost(PATIENCE)
                .until(() -> cluster.nodes().stream().filter(this::leadsAShard).count() >= 3);
        assertThat(shardsOf("billing.local", "orders.local", "shipping.local")).hasSizeGreaterThan(1);
        awaitProgress("On five nodes");
        for (var node : added) {
            cluster.placement().drain(node);
            await().atMost(PATIENCE.multipliedBy(2))
                    .pollInterval(Duration.ofSeconds(3))
                    .until(() -> cluster.nodes()
                            .get(0)
                            .command("cluster", "remove", node.label())
                            .isSuccess());
            node.stop();
            cluster.killForGood(node);
            awaitProgress("Without " + node.label());
        }
        cluster.awaitHealthy(PATIENCE);
    }

    private boolean leadsAShard(LocalNode node) {
        return Stream.of(0, 1, 2, 3).anyMatch(node::isLeader);
    }

    /** Adds idle queues all over the alphabet, as many as one shard may have. */
    private void addQueuesUntil(int shards, String suffix) throws Exception {
        create(Stream.iterate(0, n -> n + 1)
                .limit(SPLIT_QUEUES)
                .map(n -> (char) ('a' + n % 26) + "-idle-" + n + "-" + suffix));
        await().atMost(PATIENCE.multipliedBy(3))
                .pollInterval(Duration.ofSeconds(3))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(cluster.shards().list().shards())
                        .as(() -> plan())
                        .hasSizeGreaterThanOrEqualTo(shards));
        awaitProgress("With " + shards + " shards or more");
    }

    private String plan() {
        try {
            return cluster.nodes().get(0).command("cluster", "plan").out();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    private void create(Stream<String> queues) {
        try (var cmq = cluster.cmq(cluster.nodes().get(0))) {
            queues.forEach(queue -> await().atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .until(() -> {
                        // A split may interrupt the request after it has had its effect.
                        cmq.createQueue(queue, Map.of("visibilityTimeout", "5"))
                                .exceptionally(interrupted -> null)
                                .join();
                        return cmq.callAndWait("GetQueueAttributes", Map.of("queueName", queue)) != null;
                    }));
        }
    }

    private List<Long> shardsOf(String... queues) {
        try (var cmq = cluster.cmq(cluster.nodes().get(0))) {
            return await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(
                            () -> Stream.of(queues)
                                    .map(queue -> cmq.callAndWait("GetQueueAttributes", Map.of("queueName", queue))
                                            .number("shard"))
                                    .distinct()
                                    .toList(),
                            any -> true);
        }
    }

    private Process start(ExternalClientProgram sdk) throws IOException {
        var login = cluster.access().credential();
        var command = new ArrayList<>(sdk.command(
                List.of("-Xmx128m", "-Duser.home=" + directory),
                "TcpSdkStream",
                "http://" + cluster.nodes().get(0).at(Port.CMQ),
                login.secretId(),
                login.secretKey()));
        command.addAll(CMQ_QUEUES);
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("sdk.out").toFile())
                .start();
    }

    /** Returns the words of the SDK application's complete lines that begin with a word. */
    private List<List<String>> printed(String word) throws IOException {
        var text = Files.readString(directory.resolve("sdk.out"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(words -> words.get(0).equals(word))
                .toList();
    }

    private void awaitProgress(String step) throws IOException {
        var before = printed("received").size();
        SpringRingProcess.awaitProgress(rings, step);
        await(step)
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                printed("received").stream().skip(before).map(words -> words.get(3)))
                        .containsAll(CMQ_QUEUES));
    }

    /** A message may be received twice after a failover, but a second copy would have another ID. */
    private void verify(Process stream) throws IOException {
        stream.getOutputStream().write('\n');
        stream.getOutputStream().flush();
        await().atMost(PATIENCE).until(() -> !printed("finished").isEmpty());
        var sent = printed("sent").stream().map(words -> words.get(1)).toList();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(new HashSet<>(printed("received").stream()
                                .map(words -> words.get(1))
                                .toList()))
                        .containsAll(sent));
        var ids = printed("received").stream()
                .collect(Collectors.groupingBy(
                        words -> words.get(1), Collectors.mapping(words -> words.get(2), Collectors.toSet())));
        assertThat(ids)
                .allSatisfy((number, copies) ->
                        assertThat(copies).as("the IDs of number " + number).hasSize(1));
        LOG.info(
                "The SDK has sent {} messages; {} sends were rejected, and {} calls failed",
                sent.size(),
                printed("rejected").size(),
                printed("failed").size());
    }
}
