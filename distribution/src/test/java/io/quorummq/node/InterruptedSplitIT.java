/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreCopy;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a tenant under load has exactly one owner, and all its messages, whatever happens to its split. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongGroup.Shards
final class InterruptedSplitIT {
    private ShardedCluster cluster;
    private SplitTenant acme;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = ShardedCluster.started(directory, 3, 1);
        cluster.command("tenant", "create", "acme");
        acme = new SplitTenant(cluster, "acme");
        acme.call("CreateQueue queueName=load");
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"COPYING", "PREPARED", "DONE"})
    void splitFinishesWithoutTheSourceShardsLeader(SplitStep step) {
        try (var load = new Load()) {
            var split = startSplit();
            var leader = await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> leaderAt(split, step), Optional::isPresent)
                    .orElseThrow();

            cluster.stop(leader);

            assertThat(awaitEnd(split).step()).isEqualTo(SplitStep.FINISHED);
            load.awaitMore();
            cluster.start(leader);
        }
        requireOneOwnerAndEqualReplicas();
    }

    @Test
    void splitNeedsAMajorityOfEqualCopiesAndTheOtherNodeGetsASnapshot(@TempDir Path backup) throws IOException {
        try (var load = new Load()) {
            plantWrongCopy("n2", 2);
            plantWrongCopy("n3", 3);
            var first = startSplitThatExcludesOtherOperations(backup);
            assertThat(awaitEnd(first).reason()).contains("fewer than 2 nodes completed their copies");
            load.awaitMore();

            plantWrongCopy("n3", 3);
            var second = startSplit();

            assertThat(second.target()).isEqualTo(first.target());
            assertThat(awaitEnd(second).step()).isEqualTo(SplitStep.FINISHED);
            load.awaitMore();
        }
        requireOneOwnerAndEqualReplicas();
    }

    /** Holds back the copying meanwhile, because the split would otherwise end the leader's term or finish. */
    private SplitStatus startSplitThatExcludesOtherOperations(Path backup) {
        var copying = cluster.runningNodes().stream()
                .map(node ->
                        FieldSupport.extraction().fieldValue("shared.splits.copies.lock", Lock.class, assemblyOf(node)))
                .toList();
        copying.forEach(Lock::lock);
        try {
            var split = startSplit();
            assertThat(cluster.commandOn("n1", "shard", "add").output()).contains("tenant acme is being moved");
            assertThat(cluster.commandOn("n1", "backup", backup.toString()).output())
                    .contains("a shard is being split");
            return split;
        } finally {
            copying.forEach(Lock::unlock);
        }
    }

    /** Gives a node a sealed copy without any files for the next split. */
    private void plantWrongCopy(String node, long clockMillis) throws IOException {
        var next = assemblyOf(cluster.leaderOf(0))
                        .layout()
                        .current()
                        .lastSplit()
                        .map(ShardSplit::number)
                        .orElse(0L)
                + 1;
        var nothing = assemblyOf(node).shards().metadata().state().store().image(name -> false);
        try (var copy = new StoreCopy(new LocalDisk(cluster.home(node).data().resolve("split-" + next)), nothing)) {
            copy.seal(nothing, clockMillis);
        }
    }

    private SplitStatus startSplit() {
        var request = Call.of(AdminCommands.SHARD_SPLIT, new SplitRequest("acme", null, false, false));
        // The request is rejected while the leaders are being balanced.
        return await().pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> assemblyOf("n1").shards().execute(0, request).join(), split -> true);
    }

    /** Returns the source shard's leader once its replica shows the step, or a later one if the step was missed. */
    private Optional<String> leaderAt(SplitStatus split, SplitStep step) {
        return cluster.runningNodes().stream()
                .filter(node -> assemblyOf(node)
                        .shards()
                        .find(split.source())
                        .filter(replica -> replica.running()
                                .filter(raft -> raft.status().leads())
                                .isPresent())
                        .filter(replica -> stepOn(replica, split).compareTo(step) >= 0)
                        // The leader that has written "prepared" has nothing left to do, unlike its successor.
                        .filter(replica -> step != SplitStep.PREPARED || !isRetiring(replica))
                        .isPresent())
                .findAny();
    }

    private static SplitStep stepOn(Shard replica, SplitStatus split) {
        return record(replica)
                .map(text ->
                        ShardSplit.parse(text.lines().findFirst().orElseThrow().substring("split=".length())))
                .filter(recorded -> recorded.number() == split.number())
                .map(ShardSplit::step)
                .orElse(SplitStep.COPYING);
    }

    private static boolean isRetiring(Shard replica) {
        return record(replica)
                .orElse("")
                .contains("\nterm=" + replica.raft().status().term() + "\n");
    }

    private static Optional<String> record(Shard replica) {
        var files = new ClusterFiles(replica.state()::store);
        return files.version(new FileName("cluster/split")).flatMap(files::text);
    }

    private ShardSplit awaitEnd(SplitStatus split) {
        return await().atMost(PATIENCE)
                .until(
                        () -> assemblyOf(cluster.runningNodes().get(0))
                                .layout()
                                .current()
                                .lastSplit(),
                        last -> last.filter(one -> one.number() == split.number()
                                        && one.step().hasEnded())
                                .isPresent())
                .orElseThrow();
    }

    private void requireOneOwnerAndEqualReplicas() {
        var shards = assemblyOf(cluster.leaderOf(0)).layout().current().shardCount();
        assertThat(IntStream.range(0, shards)
                        .filter(shard -> ShardSplitTest.queuesOn(cluster, shard).contains("acme.load")))
                .containsExactly(shards - 1);
        await().atMost(PATIENCE).untilAsserted(() -> cluster.command("cluster", "verify"));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.runningNodes())
                        .allSatisfy(node ->
                                assertThat(cluster.home(node).data()).isDirectoryNotContaining("glob:**/split-*")));
    }

    private NodeAssembly assemblyOf(String node) {
        return cluster.node(node).assembly();
    }

    /** Sends numbered messages, repeating each until it is confirmed, and finally expects each of them exactly once. */
    private final class Load implements AutoCloseable {
        private final String prefix = "load" + System.nanoTime() + "-";
        private final AtomicInteger confirmed = new AtomicInteger();
        private final CompletableFuture<Void> sending;
        private volatile boolean isClosed;

        Load() {
            sending = CompletableFuture.runAsync(this::send, task -> new Thread(task).start());
            awaitMore();
        }

        private void send() {
            while (!isClosed) {
                var id = prefix + confirmed.get();
                await().pollInSameThread()
                        .pollDelay(Duration.ofMillis(20))
                        .atMost(PATIENCE)
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> acme.call("SendMessage queueName=load msgBody=" + id + " deduplicationId=" + id));
                confirmed.incrementAndGet();
            }
        }

        void awaitMore() {
            var before = confirmed.get();
            await().atMost(PATIENCE).until(() -> confirmed.get() > before + 1);
        }

        @Override
        public void close() {
            isClosed = true;
            sending.join();
            List<String> sent = IntStream.range(0, confirmed.get())
                    .mapToObj(number -> prefix + number)
                    .toList();
            assertThat(acme.drain("load")).containsExactlyElementsOf(sent);
        }
    }
}
