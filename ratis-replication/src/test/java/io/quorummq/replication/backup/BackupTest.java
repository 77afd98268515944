/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.TestCluster;
import io.quorummq.replication.leadership.BacklogFullException;
import io.quorummq.replication.leadership.FencedException;
import io.quorummq.replication.leadership.LogWriter;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.state.StoreStates;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests taking a backup from a replica that keeps writing, and restoring it as a new Raft group. */
@Tag("slow")
final class BackupTest {
    private static final FileName NUMBERS = new FileName("journal/numbers");
    private static final FileName NOISE = new FileName("journal/noise");
    private static final UUID CLUSTER = UUID.randomUUID();

    @TempDir
    Path directory;

    @Test
    void backupUnderLoadRestoresAllAcknowledgedWrites() throws Exception {
        var backup = directory.resolve("backup");
        long acknowledged;
        try (var group = new Group(directory.resolve("old"))) {
            var leader = group.cluster.form().leader();
            var load = new WriteLoad(leader.leadership().orElseThrow().log());
            load.start();
            load.awaitAcknowledged(500);
            group.cluster.nodes.forEach(node -> node.raft.checkpointSoon());
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> group.cluster.nodes.stream()
                            .allMatch(node -> node.raft.status().checkpointIndex() > 0));
            load.awaitAcknowledged(1_000);

            acknowledged = load.acknowledged();
            var note = group.backup(leader, group.cluster.othersThan(leader).get(0), backup);
            load.awaitAcknowledged(acknowledged + 500);
            load.end();

            assertThat(note.cluster()).isEqualTo(CLUSTER);
            assertThat(group.cluster.nodes)
                    .allSatisfy(node -> assertThat(node.halts).isEmpty());
        }

        try (var restored = new Group(directory.resolve("new"))) {
            for (var node = 0; node < 3; node++) {
                var files = restored.states.files(node);
                Restore.into(shard -> files, backup, Generation.FIRST);
            }
            var leader = restored.cluster.form().leader();
            var log = leader.leadership().orElseThrow().log();
            var store = restored.stateOf(leader).store();
            assertNumbers(store, acknowledged);
            log.append(
                    new FileOperation.Create(store.table().nextId(), new FileName("journal/after")),
                    new RecordedLogOutcomes().of(0));
            log.barrier().get(30, TimeUnit.SECONDS);

            assertAllAgree(restored);
            restored.cluster.closeAll();
            for (var node : restored.cluster.nodes) {
                node.raft.open(RaftMember.StartupMode.RESTART);
            }
            assertAllAgree(restored);
            assertANewMemberGetsTheFiles(restored);
        }
    }

    /** Checks the file permissions, which matter because a backup contains the credentials. */
    private static void assertOnlyTheOwnerCanRead(Path backup) throws IOException {
        try (var paths = Files.walk(backup)) {
            assertThat(paths)
                    .hasSizeGreaterThan(2)
                    .allSatisfy(path -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                            .as(path.toString())
                            .endsWith("------"));
        }
    }

    /**
     * Checks that a new member receives the files. The log of a restored group starts empty, so the backup's data
     * exists only in the files.
     */
    private static void assertANewMemberGetsTheFiles(Group restored) throws Exception {
        var joining = restored.cluster.joining("n4", restored.states.of(3));

        restored.cluster.changeMembers(joining, null);

        await().atMost(TestCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(joining.raft.status().checkpointIndex())
                        .isGreaterThanOrEqualTo(StoredBackup.RESTORED.index()));
        await().atMost(TestCluster.PATIENCE).ignoreExceptions().untilAsserted(() -> assertAllAgree(restored));
        assertThat(joining.halts).isEmpty();
    }

    @Test
    void backupBeforeFirstCheckpointIsBuiltFromLog() throws Exception {
        var backup = directory.resolve("backup");
        try (var group = new Group(directory.resolve("old"))) {
            var leader = group.cluster.form().leader();
            var load = new WriteLoad(leader.leadership().orElseThrow().log());
            load.start();
            load.awaitAcknowledged(100);
            load.end();

            group.backup(leader, leader, backup);
        }

        assertOnlyTheOwnerCanRead(backup);
        Restore.into(shard -> directory.resolve("restored"), backup, Generation.FIRST);
        assertOnlyTheOwnerCanRead(directory.resolve("restored"));
        try (var store = Store.open(new LocalDisk(directory.resolve("restored")), StoreSettings.DEFAULT)) {
            store.recover(-1);
            assertThat(store.applied()).isEqualTo(Generation.FIRST.next().start());
            assertThat(store.table().find(PausedStart.MARKER)).isPresent();
            assertNumbers(store, 100);
        }
    }

    @Test
    void rejectsIncompleteOrDamagedBackupAndLeavesNoFiles() throws Exception {
        var backup = directory.resolve("backup");
        try (var group = new Group(directory.resolve("old"))) {
            var leader = group.cluster.form().leader();
            var load = new WriteLoad(leader.leadership().orElseThrow().log());
            load.start();
            load.awaitAcknowledged(100);
            load.end();
            group.backup(leader, leader, backup);

            assertThatThrownBy(() -> group.backup(leader, leader, backup)).hasMessageContaining("is not empty");
        }
        var note = backup.resolve(BackupMetadata.FILE);
        var whole = Files.readString(note);

        Files.delete(note);
        assertRefused(backup, "was not finished");

        Files.writeString(note, whole.replace("index=", "index=1"));
        assertRefused(backup, "checksum does not match");

        Files.writeString(note, whole);
        var data = backup.resolve("files/data/1");
        flip(data, 8);
        assertRefused(backup, "journal/numbers");

        flip(data, 8);
        try (var manifests = Files.newDirectoryStream(backup.resolve("files"), "manifest-*")) {
            for (var manifest : manifests) {
                flip(manifest, 40);
            }
        }
        assertRefused(backup, "checksum does not match");
    }

    @Test
    void shardsAreBackedUpAsOfOneLayoutAndRestoredTogether() throws Exception {
        var backup = directory.resolve("backup");
        try (var first = new Group(directory.resolve("first"), 1);
                var second = new Group(directory.resolve("second"), 1)) {
            var source = new Source(List.of(first.formReplica(), second.formReplica()));
            var load = new WriteLoad(
                    second.cluster.leader().leadership().orElseThrow().log());
            load.start();
            load.awaitAcknowledged(100);
            load.end();

            source.afterBarrier = shard -> source.endedSplits++;
            assertThatThrownBy(() -> source.write(backup)).hasMessageContaining("a shard was split");

            source.afterBarrier = shard -> source.layoutRevision++;
            assertThatThrownBy(() -> source.write(backup)).hasMessageContaining("tenants were created or deleted");
            assertThat(backup).doesNotExist();

            source.afterBarrier = shard -> source.staysPaused = false;
            assertThatThrownBy(() -> source.write(backup)).hasMessageContaining("did not stay paused");
            source.staysPaused = true;

            source.barriers.clear();
            source.afterBarrier = shard -> source.shardCount = source.barriers.size() > 2 ? 3 : 2;
            assertThatThrownBy(() -> source.write(backup)).hasMessageContaining("a shard was added");
            assertThat(backup).doesNotExist();

            // A tenant appears between the last entry of shard 1 and that of shard 0.
            source.shardCount = 2;
            source.barriers.clear();
            source.afterBarrier = shard -> source.layoutRevision = source.barriers.size() > 3 ? 1 : 0;
            var written = source.write(backup);

            assertThat(source.barriers).containsExactly(0, 1, 0, 1, 0, 1, 0);
            assertThat(written.shards())
                    .extracting(TableHash::position)
                    .containsExactly(source.lastBarriers.get(0), source.lastBarriers.get(1));
            assertThat(written.shards()).extracting(TableHash::sha256).doesNotContain(written.hash());
        }

        assertOnlyTheOwnerCanRead(backup);
        Restore.into(shard -> directory.resolve("restored-" + shard), backup, Generation.FIRST);
        try (var store = Store.open(new LocalDisk(directory.resolve("restored-1")), StoreSettings.DEFAULT)) {
            store.recover(-1);
            assertNumbers(store, 100);
        }
        assertRefused(backup.resolve("shard-0"), "holds no backup");
        swapShards(backup);
        assertRefused(backup, "but the expected state hash is");
        swapShards(backup);
        flip(backup.resolve("shard-1/files/data/1"), 8);
        assertRefused(backup, "journal/numbers");
        Files.move(backup.resolve("shard-1"), directory.resolve("elsewhere"));
        assertRefused(backup, "shard-1/files is missing");
    }

    @Test
    @LongGroup.Recovery
    void shardOnOtherNodesIsFetchedUnderLoadAndRestored() throws Exception {
        var backup = directory.resolve("backup");
        long acknowledged;
        try (var first = new Group(directory.resolve("first"), 1);
                var second = new Group(directory.resolve("second"))) {
            var source = new Source(List.of(first.formReplica(), second.formReplica()));
            var leader = second.cluster.leader();
            var peers = new ObservedPeers(leader.calls);
            source.remotes.put(1, peers.shardLedBy(leader));
            var load = new WriteLoad(leader.leadership().orElseThrow().log());
            load.start();
            load.awaitAcknowledged(500);
            acknowledged = load.acknowledged();

            // No replica has a checkpoint yet. The log must outlive those that are taken after the download.
            source.afterBarrier = shard -> {
                if (source.barriers.size() == 3) {
                    second.checkpointAll();
                }
            };
            var written = source.write(backup);
            load.end();

            var last = written.shards().get(1);
            assertThat(last.position()).isEqualTo(source.lastBarriers.get(1));
            assertThat(second.stateOf(leader).verification(last.position().index()))
                    .succeedsWithin(TestCluster.PATIENCE)
                    .isEqualTo(last);
        }

        assertOnlyTheOwnerCanRead(backup);
        try (var restored = new Group(directory.resolve("new"), 1)) {
            Restore.into(
                    shard -> shard == 1 ? restored.states.files(0) : directory.resolve("restored-0"),
                    backup,
                    Generation.FIRST);
            assertNumbers(restored.formReplica().state().store(), acknowledged);
        }
    }

    @Test
    void remoteShardIsCompletedFromOtherReplicasWhenItsSourcesAreDeleted() throws Exception {
        var backup = directory.resolve("backup");
        try (var first = new Group(directory.resolve("first"), 1);
                var second = new Group(directory.resolve("second"))) {
            var source = new Source(List.of(first.formReplica(), second.formReplica()));
            var leader = second.cluster.leader();
            var followers = second.cluster.othersThan(leader);
            var peers = new ObservedPeers(leader.calls);
            source.remotes.put(1, peers.shardLedBy(leader));
            second.write(500);
            second.checkpointAll();

            // One follower goes when the download has begun, and the other when the last entries have been chosen.
            peers.beforeCall = node -> {
                if (Files.exists(backup.resolve("shard-1/files/import"))
                        && followers.get(0).member.peerAddress().equals(node)) {
                    discard(followers.get(0));
                }
            };
            source.afterBarrier = shard -> {
                if (source.barriers.size() == 5) {
                    assertThat(followers.get(0).raft.isOpen()).isFalse();
                    discard(followers.get(1));
                }
            };
            source.write(backup);
        }

        Restore.into(shard -> directory.resolve("restored-" + shard), backup, Generation.FIRST);
        try (var store = Store.open(new LocalDisk(directory.resolve("restored-1")), StoreSettings.DEFAULT)) {
            store.recover(-1);
            assertNumbers(store, 500);
        }
    }

    @Test
    @LongGroup.Recovery
    void backupFailsWithoutLeavingFilesIfNoReplicaSendsTheLog() throws Exception {
        var backup = directory.resolve("backup");
        try (var first = new Group(directory.resolve("first"), 1);
                var second = new Group(directory.resolve("second"), 1)) {
            var source = new Source(List.of(first.formReplica(), second.formReplica()));
            var leader = second.cluster.leader();
            source.remotes.put(1, new ObservedPeers(leader.calls).shardLedBy(leader));
            source.patience = Duration.ofSeconds(5);
            second.write(100);
            second.checkpointAll();
            source.afterBarrier = shard -> {
                if (source.barriers.size() == 4) {
                    discard(leader);
                }
            };

            assertThatThrownBy(() -> source.write(backup))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("no node sent the Raft log of shard 0: " + leader.member.address());
            assertThat(backup).doesNotExist();
        }
    }

    @Test
    @LongGroup.Recovery
    void backupFailsWithoutLeavingFilesIfALocalReplicaIsMovedAway() throws Exception {
        var backup = directory.resolve("backup");
        try (var first = new Group(directory.resolve("first"), 1);
                var second = new Group(directory.resolve("second"))) {
            var leader = second.cluster.form().leader();
            var local = second.cluster.othersThan(leader).get(0);
            var source = new Source(List.of(first.formReplica(), new Replica(leader, local, second.stateOf(local))));
            second.write(100);
            source.afterBarrier = shard -> {
                if (source.barriers.size() == 5) {
                    discard(local);
                    source.remotes.put(1, new ObservedPeers(leader.calls).shardLedBy(leader));
                }
            };

            assertThatThrownBy(() -> source.write(backup))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("replica of shard 1 was closed or moved");
            assertThat(backup).doesNotExist();
            assertThat(source.write(backup).shards()).hasSize(2);
        }
    }

    private static void discard(TestCluster.Node node) {
        try {
            node.raft.discard();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The files of each shard stay consistent with their own checksums, but no longer match the metadata. */
    private static void swapShards(Path backup) throws IOException {
        var aside = Files.move(backup.resolve("shard-0"), backup.resolve("aside"));
        Files.move(backup.resolve("shard-1"), backup.resolve("shard-0"));
        Files.move(aside, backup.resolve("shard-1"));
    }

    private void assertRefused(Path backup, String why) throws IOException {
        var target = directory.resolve("target");
        Files.createDirectories(target);
        assertThatThrownBy(() -> Restore.into(shard -> target.resolve("of-" + shard), backup, Generation.FIRST))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(why);
        assertThat(target).isEmptyDirectory();
    }

    private static void flip(Path file, long offset) throws IOException {
        try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            var old = bytes.read();
            bytes.seek(offset);
            bytes.write(old ^ 0xff);
        }
    }

    private static void assertNumbers(Store store, long count) {
        await().atMost(TestCluster.PATIENCE).until(() -> !store.redoing());
        var file = store.table().find(NUMBERS).orElseThrow();
        var bytes = ByteBuffer.allocate(Math.toIntExact(count * Long.BYTES));
        assertThat(store.table().length(file)).isGreaterThanOrEqualTo(bytes.capacity());
        store.read(file, 0, bytes);
        bytes.flip();
        for (var number = 0L; number < count; number++) {
            assertThat(bytes.getLong()).isEqualTo(number + 1);
        }
    }

    private static void assertAllAgree(Group group) throws Exception {
        var position = group.cluster.leader().raft.verify().get(30, TimeUnit.SECONDS);
        var hashes = new HashSet<Object>();
        for (var node = 0; node < group.cluster.nodes.size(); node++) {
            hashes.add(group.states.of(node).verification(position.index()).get(30, TimeUnit.SECONDS));
        }
        assertThat(hashes).hasSize(1);
    }

    /** A cluster with real files, by default of three nodes. */
    private static final class Group implements AutoCloseable {
        final StoreStates states;
        final TestCluster cluster;

        Group(Path directory) throws IOException {
            this(directory, 3);
        }

        Group(Path directory, int nodes) throws IOException {
            states = new StoreStates(directory);
            cluster = new TestCluster(directory, nodes, TestCluster.settings(), Map.of(), states::of);
        }

        StoreState stateOf(TestCluster.Node node) {
            return states.of(cluster.nodes.indexOf(node));
        }

        Replica formReplica() throws Exception {
            var leader = cluster.form().leader();
            return new Replica(leader, leader, stateOf(leader));
        }

        void write(long numbers) throws Exception {
            var load = new WriteLoad(cluster.leader().leadership().orElseThrow().log());
            load.start();
            load.awaitAcknowledged(numbers);
            load.end();
        }

        /** Waits until each node has a checkpoint that includes everything committed before this call. */
        void checkpointAll() {
            var committed = cluster.leader().raft.status().appliedIndex();
            for (var node : cluster.nodes) {
                await().atMost(TestCluster.PATIENCE).until(() -> {
                    node.raft.checkpointSoon();
                    return node.raft.status().checkpointIndex() >= committed;
                });
            }
        }

        BackupMetadata backup(TestCluster.Node leader, TestCluster.Node from, Path directory) throws Exception {
            return new Source(List.of(new Replica(leader, from, stateOf(from)))).write(directory);
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    /** The replica of a shard from which a backup is taken, and the leader of that shard. */
    private record Replica(TestCluster.Node leader, TestCluster.Node node, StoreState state) {}

    /** Lets a test act before each call to another node. */
    private static final class ObservedPeers implements PeerClient {
        volatile Consumer<NodeAddress> beforeCall = node -> {};
        private final PeerClient peers;

        ObservedPeers(PeerClient peers) {
            this.peers = peers;
        }

        RemoteShard shardLedBy(TestCluster.Node leader) {
            return new RemoteShard(leader.shard.name(), this, () -> Optional.of(leader.member.peerAddress()));
        }

        @Override
        public CompletableFuture<byte[]> call(NodeAddress node, String service, byte[] request, Duration limit) {
            beforeCall.accept(node);
            return peers.call(node, service, request, limit);
        }
    }

    /** Real replicas with a layout that the test changes. */
    private static final class Source implements BackupSource {
        final List<Integer> barriers = new ArrayList<>();
        final Map<Integer, LogPosition> lastBarriers = new HashMap<>();
        final Map<Integer, RemoteShard> remotes = new HashMap<>();
        Duration patience = Duration.ofSeconds(30);
        int shardCount;
        long layoutRevision;
        long endedSplits;
        boolean staysPaused = true;
        IntConsumer afterBarrier = shard -> {};
        private final List<Replica> replicas;

        Source(List<Replica> replicas) {
            this.replicas = replicas;
            shardCount = replicas.size();
        }

        BackupMetadata write(Path directory) throws Exception {
            return new Backup(this, CLUSTER, patience, InstantSource.system()).write(directory);
        }

        @Override
        public int shardCount() {
            return shardCount;
        }

        @Override
        public long layoutRevision() {
            return layoutRevision;
        }

        @Override
        public long endedSplits() {
            return endedSplits;
        }

        @Override
        public ForwardingHold pauseForwarding() {
            return () -> staysPaused;
        }

        @Override
        public LogPosition barrier(int shard) {
            var position = replicas.get(shard)
                    .leader()
                    .raft
                    .verify()
                    .orTimeout(30, TimeUnit.SECONDS)
                    .join();
            barriers.add(shard);
            lastBarriers.put(shard, position);
            afterBarrier.accept(shard);
            return position;
        }

        @Override
        public Optional<RemoteShard> remote(int shard) {
            return Optional.ofNullable(remotes.get(shard));
        }

        @Override
        public StoreState state(int shard) {
            if (remotes.containsKey(shard)) {
                throw new IllegalStateException("there is no local replica of shard " + shard);
            }
            return replicas.get(shard).state();
        }

        @Override
        public CommittedLog log(int shard) {
            return replicas.get(shard).node().raft.committedLog();
        }
    }

    /** Appends numbers to one file and writes random bytes at random offsets of another, until it is stopped. */
    private static final class WriteLoad extends Thread {
        private final LogWriter log;
        private final RecordedLogOutcomes acks = new RecordedLogOutcomes();
        private final Random random = new Random(5);
        private volatile boolean ended;

        WriteLoad(LogWriter log) {
            this.log = log;
        }

        @Override
        public void run() {
            try {
                log.append(new FileOperation.Create(FileId.FIRST, NUMBERS), new RecordedLogOutcomes().of(0));
                log.append(new FileOperation.Create(FileId.FIRST.next(), NOISE), new RecordedLogOutcomes().of(0));
                for (var number = 0L; !ended; number++) {
                    var bytes = ByteBuffer.allocate(Long.BYTES).putLong(0, number + 1);
                    log.append(new FileOperation.Write(FileId.FIRST, number * Long.BYTES, bytes), acks.of(number));
                    var noise = new byte[1 + random.nextInt(3_000)];
                    random.nextBytes(noise);
                    log.append(
                            new FileOperation.Write(
                                    FileId.FIRST.next(), random.nextInt(1 << 20), ByteBuffer.wrap(noise)),
                            new RecordedLogOutcomes().of(0));
                }
            } catch (FencedException | BacklogFullException e) {
                throw new IllegalStateException(e);
            }
        }

        long acknowledged() {
            return acks.committed.size();
        }

        void awaitAcknowledged(long count) {
            await().atMost(TestCluster.PATIENCE).until(() -> acknowledged() >= count);
        }

        void end() throws Exception {
            ended = true;
            join();
            log.barrier().get(30, TimeUnit.SECONDS);
        }
    }
}
