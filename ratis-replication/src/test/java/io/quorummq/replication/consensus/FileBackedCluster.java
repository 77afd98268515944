/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.leadership.BacklogFullException;
import io.quorummq.replication.leadership.FencedException;
import io.quorummq.replication.leadership.LogWriter;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A test cluster whose nodes keep real files on disks that can simulate a crash. It can assert that all replicas hold
 * the same data.
 */
final class FileBackedCluster implements AutoCloseable {
    static final int FILE_BYTES = 2 << 20;
    static final Duration PATIENCE = Duration.ofSeconds(25);
    private static final FileName NAME = new FileName("journal/one.amq");

    final RecordedLogOutcomes acks = new RecordedLogOutcomes();
    private final Path directory;
    private final Random random = new Random(17);
    private final List<CrashableDisk> disks = new ArrayList<>();
    private final List<StoreState> states = new ArrayList<>();
    private TestCluster cluster;

    FileBackedCluster(Path directory, int size, RaftSettings settings) throws IOException {
        this.directory = directory;
        for (var i = 0; i < size; i++) {
            addFiles();
        }
        cluster = new TestCluster(directory, size, settings, Map.of(), states::get);
    }

    /** Creates the files of one more node and returns its state. */
    StoreState add() throws IOException {
        addFiles();
        return states.get(states.size() - 1);
    }

    private void addFiles() throws IOException {
        disks.add(new CrashableDisk(directory.resolve("files-" + disks.size())));
        states.add(new StoreState("0", disks.get(states.size()), StoreSettings.DEFAULT));
    }

    /** Deletes all data of a discarded node, and returns the closed member that takes its place. */
    TestCluster.Node recreate(TestCluster.Node discarded) throws IOException {
        var number = cluster.nodes.indexOf(discarded);
        deleteTree(discarded.shard.directory(discarded.data));
        deleteTree(files(discarded));
        disks.set(number, new CrashableDisk(files(discarded)));
        states.set(number, new StoreState("0", disks.get(number), StoreSettings.DEFAULT));
        return cluster.successorOf(discarded, states.get(number));
    }

    private static void deleteTree(Path root) throws IOException {
        try (var paths = Files.walk(root)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Returns the cluster that uses these files. It is not formed yet. */
    TestCluster cluster() {
        return cluster;
    }

    /** Replaces the cluster with one that has the given settings, and returns it. */
    TestCluster cluster(RaftSettings settings) throws IOException {
        cluster.close();
        cluster = new TestCluster(directory, states.size(), settings, Map.of(), states::get);
        return cluster;
    }

    /**
     * Returns a follower that was closed while the others wrote, took checkpoints, and purged the log entries that it
     * needs.
     */
    TestCluster.Node createLaggingFollower() throws Exception {
        cluster.form();
        fill(cluster.leader(), 20);
        var away = cluster.othersThan(cluster.leader()).get(0);
        away.raft.close();
        fill(cluster.leader(), 300);
        purge(cluster.othersThan(away));
        return away;
    }

    /** Opens a node that needs a snapshot transfer, and blocks its disk at the tenth block. */
    PausedSnapshotTransfer openWithPausedTransfer(TestCluster.Node away) throws Exception {
        var held = new PausedSnapshotTransfer();
        disk(away).onStep(held::step);
        away.raft.open(RaftMember.StartupMode.RESTART);
        assertThat(held.reached.await(60, TimeUnit.SECONDS)).isTrue();
        return held;
    }

    /** A snapshot transfer that is paused until the test resumes it. */
    static final class PausedSnapshotTransfer {
        private final AtomicInteger begun = new AtomicInteger();
        private final AtomicInteger writes = new AtomicInteger();
        private final CountDownLatch reached = new CountDownLatch(1);
        private final CountDownLatch goOn = new CountDownLatch(1);

        private void step(String step) {
            if (step.equals("mkdir import")) {
                begun.incrementAndGet();
            }
            if (step.startsWith("write import/data") && writes.incrementAndGet() == 10) {
                reached.countDown();
                TestCluster.awaitLatch(goOn);
            }
        }

        void resume() {
            goOn.countDown();
        }

        /** Returns the number of transfers that were started, including this one. */
        int begun() {
            return begun.get();
        }
    }

    void fill(TestCluster.Node leader, int writes) throws Exception {
        var log = leader.leadership().orElseThrow().log();
        if (state(leader).store().table().find(NAME).isEmpty()) {
            log.append(new FileOperation.Create(FileId.FIRST, NAME), acks.of(0));
            log.append(new FileOperation.Fill(FileId.FIRST, FILE_BYTES), acks.of(0));
        }
        for (var i = 0; i < writes; i++) {
            write(log);
            if (i % 3 == 0) {
                // Otherwise all writes would be batched into a few entries.
                log.barrier().get(30, TimeUnit.SECONDS);
            }
        }
        log.barrier().get(30, TimeUnit.SECONDS);
    }

    private void write(LogWriter log) throws FencedException, BacklogFullException {
        var bytes = new byte[1 + random.nextInt(20_000)];
        random.nextBytes(bytes);
        log.append(
                new FileOperation.Write(
                        FileId.FIRST, random.nextInt(FILE_BYTES - bytes.length), ByteBuffer.wrap(bytes)),
                acks.of(1));
    }

    static void purge(List<TestCluster.Node> nodes) {
        nodes.forEach(node -> node.raft.checkpointSoon());
        await().atMost(PATIENCE)
                // On a busy machine, a node may have fallen behind by then and closed for a snapshot transfer.
                .ignoreExceptionsInstanceOf(IllegalStateException.class)
                .untilAsserted(() -> assertThat(nodes).allSatisfy(node -> {
                    // A follower may have taken its checkpoint before it had finished its first segment.
                    var hasFirstSegment =
                            segments(node).stream().anyMatch(name -> name.matches("log_(0-.*|inprogress_0)"));
                    if (hasFirstSegment) {
                        node.raft.checkpointSoon();
                    }
                    assertThat(node.raft.status().checkpointIndex()).isPositive();
                    assertThat(hasFirstSegment).as("%s", segments(node)).isFalse();
                }));
    }

    static void checkpoint(List<TestCluster.Node> nodes) {
        for (var node : nodes) {
            var before = node.raft.status().checkpointIndex();
            node.raft.checkpointSoon();
            await().atMost(PATIENCE).until(() -> node.raft.status().checkpointIndex() > before);
        }
    }

    void assertReplicasIdentical() {
        assertIdentical(states, PATIENCE);
    }

    void assertIdentical(List<TestCluster.Node> nodes) {
        assertIdentical(nodes.stream().map(this::state).toList(), PATIENCE);
    }

    /** Waits until the replicas hold the same data. All writes must have been acknowledged before this call. */
    static void assertIdentical(Collection<StoreState> states, Duration patience) {
        await().atMost(patience).ignoreExceptions().untilAsserted(() -> {
            // Hashing a replica that is still applying writes would cache the metadata of a partly changed file.
            assertThat(states.stream().map(state -> state.store().applied()).distinct())
                    .hasSize(1);
            var hashes = new HashSet<String>();
            for (var state : states) {
                hashes.add(state.store().applied() + " "
                        + state.store().tableHash().get());
            }
            assertThat(hashes).hasSize(1);
        });
    }

    StoreState state(TestCluster.Node node) {
        return states.get(cluster.nodes.indexOf(node));
    }

    CrashableDisk disk(TestCluster.Node node) {
        return disks.get(cluster.nodes.indexOf(node));
    }

    Path files(TestCluster.Node node) {
        return directory.resolve("files-" + cluster.nodes.indexOf(node));
    }

    static List<String> segments(TestCluster.Node node) throws IOException {
        try (var files = Files.list(node.log())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .sorted()
                    .toList();
        }
    }

    /** Starts a thread that writes continuously until it is stopped. */
    Load load(LogWriter log) {
        return new Load(log);
    }

    @Override
    public void close() {
        disks.forEach(CrashableDisk::revive);
        cluster.close();
    }

    final class Load {
        private final Thread thread;
        private volatile boolean stopped;

        private Load(LogWriter log) {
            thread = new Thread(() -> {
                try {
                    while (!stopped) {
                        write(log);
                        log.barrier().get(30, TimeUnit.SECONDS);
                    }
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            thread.start();
        }

        void stop() throws InterruptedException {
            stopped = true;
            thread.join();
        }
    }
}
