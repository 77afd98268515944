/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.ClusterFeatureLevels;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.file.DurableFile;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.WarmupLeadership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the feature level in the replicated files is raised and preserved across leaders. */
final class FeatureLevelMonitorTest {
    private static final BrokerConfigFingerprint BEHAVIOUR = new BrokerConfigFingerprint("0123", 10L << 20);
    private static final int OLD = FeatureLevel.OLDEST;
    private static final int NEW = OLD + 1;

    @TempDir
    private Path directory;

    private WarmupLeadership leadership;
    private ClusterFiles clusterFiles;
    private ReplicatedFeatureLevel level;
    private List<Integer> nodes = List.of();
    private int questions;
    private List<ReplicaStatus> dataShard = replica(ReplicaStatus.LEADER, "ok", NEW);

    @BeforeEach
    void open() throws IOException {
        leadership = new WarmupLeadership(directory.resolve("files"), InstantSource.system(), System::nanoTime);
        clusterFiles = new ClusterFiles(leadership::store);
        level = new ReplicatedFeatureLevel(clusterFiles, NEW);
    }

    @AfterEach
    void close() throws IOException {
        leadership.close();
    }

    @Test
    void newClusterStartsAtLevelOfFirstLeader() throws IOException {
        leader("n1");

        assertThat(level.allows(NEW)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oldDataIsRaisedToTheOldestLevelAndNoFurther(boolean isDataShard) throws IOException {
        beginWithOldFiles();
        var files = new LeaderFiles(leadership.leadership(), leadership.store());

        if (isDataShard) {
            duties("n1").prepareDataShard(files);
        } else {
            duties("n1").prepare(files);
        }
        files.sync();

        assertThat(clusterFiles.text(ClusterFiles.CONFIGURATION).map(LastLeaderRecord::of))
                .contains(new LastLeaderRecord("n1", BEHAVIOUR, OLD, 0));
    }

    @Test
    void raisesLevelOnceAllNodesSupportIt() throws IOException {
        beginWithOldFiles();
        var files = leader("n1");
        var watch = watch("n1", Optional.of(files));
        assertThat(level.allows(OLD)).isTrue();

        for (var held : List.of(
                List.of(NEW, OLD, OLD), List.of(NEW, NEW, OLD), List.of(NEW, NEW, ClusterFeatureLevels.UNKNOWN))) {
            nodes = held;
            watch.check();
            files.sync();
            assertThat(level.allows(NEW)).isFalse();
        }

        nodes = List.of(NEW, NEW, NEW);
        watch.check();
        files.sync();
        assertThat(level.allows(NEW)).isTrue();
        assertThat(level.allows(NEW + 1)).isFalse();
    }

    @Test
    void levelStaysWhileAShardDoesNotServeUnderTheNewVersion() throws IOException {
        beginWithOldFiles();
        nodes = List.of(NEW);
        var files = leader("n1");

        for (var held : List.of(
                List.<ReplicaStatus>of(),
                replica(ReplicaStatus.FOLLOWER, "ok", NEW),
                replica(ReplicaStatus.LEADER, ReplicaStatus.OPENING, NEW),
                replica(ReplicaStatus.LEADER, "ok", OLD))) {
            dataShard = held;
            watch("n1", Optional.of(files)).checkAndWait();
            assertThat(level.allows(NEW)).as("%s", held).isFalse();
        }
    }

    @Test
    void nextLeaderPreservesLevel() throws IOException {
        beginWithOldFiles();
        nodes = List.of(NEW);
        var first = leader("n1");
        watch("n1", Optional.of(first)).check();
        first.sync();

        nodes = List.of(NEW, OLD);
        var next = leader("n2");
        watch("n2", Optional.of(next)).check();
        next.sync();

        assertThat(clusterFiles.text(ClusterFiles.CONFIGURATION).map(LastLeaderRecord::of))
                .contains(new LastLeaderRecord("n2", BEHAVIOUR, NEW, 0));
        assertThat(new ReplicatedFeatureLevel(clusterFiles, NEW).allows(NEW)).isTrue();
    }

    @Test
    void onlyLeaderPollsOtherNodes() throws IOException {
        watch("n1", Optional.empty()).check();

        assertThat(questions).isZero();
    }

    @Test
    void doesNotRaiseLevelAfterLosingLeadership() throws IOException {
        beginWithOldFiles();
        nodes = List.of(NEW);
        var files = leader("n1");
        files.sync();
        files.fence("another node leads");

        watch("n1", Optional.of(files)).check();

        assertThat(level.allows(NEW)).isFalse();
    }

    @Test
    void nodeBelowClusterLevelCannotBecomeLeader() throws IOException {
        var files = leader("n1");
        duties("n1").raiseLevel(files, NEW + 1).join();

        assertThatThrownBy(() -> leader("n2"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("level " + (NEW + 1));
    }

    @Test
    void nodeBelowClusterLevelCannotLeadADataShard() throws IOException {
        var shard = leader("n1");

        duties("n1").followCluster(shard, NEW + 1);
        duties("n1").followCluster(shard, NEW);

        assertThatThrownBy(() -> duties("n2").prepareDataShard(shard)).hasMessageContaining("level " + (NEW + 1));
    }

    /** Writes the leader record with the feature level of the first release. */
    private void beginWithOldFiles() throws IOException {
        var files = new LeaderFiles(leadership.leadership(), leadership.store());
        files.replace(ClusterFiles.CONFIGURATION, UTF_8.encode(new LastLeaderRecord("n0", BEHAVIOUR, 1, 0).text()))
                .join();
    }

    /** Simulates a new leader and returns the files as they are when its broker starts. */
    private LeaderFiles leader(String label) throws IOException {
        var files = new LeaderFiles(leadership.leadership(), leadership.store());
        duties(label).prepare(files);
        files.sync();
        return files;
    }

    private LeaderInitializer duties(String label) throws IOException {
        var credentials = Files.writeString(
                directory.resolve("credential"), "AKIDone keyOfTheFirstUser roles=quorummq-admin\n", UTF_8);
        return new LeaderInitializer(
                label,
                () -> BEHAVIOUR,
                clusterFiles,
                new ClusterCredentials(clusterFiles, new DurableFile(credentials)),
                new ArtemisUsers(List.of(), List.of()),
                NEW);
    }

    private FeatureLevelMonitor watch(String label, Optional<LeaderFiles> leading) throws IOException {
        var duties = duties(label);
        return new FeatureLevelMonitor(
                level, () -> leading.map(files -> next -> duties.raiseLevel(files, next)), this::status);
    }

    private CompletableFuture<ClusterStatus> status() {
        questions++;
        var replicas = new ArrayList<ReplicaStatus>();
        for (var able : nodes) {
            var label = "n" + (replicas.size() + 1);
            var role = replicas.isEmpty() ? ReplicaStatus.LEADER : ReplicaStatus.FOLLOWER;
            replicas.add(new ReplicaStatus(label, "u", "h:1", role, 5, 5, 0, 0, 0.0, "ok", able, null));
        }
        return CompletableFuture.completedFuture(new ClusterStatus(
                "c",
                List.of(new ShardStatus("0", "n1", 3, replicas), new ShardStatus("1", "n1", 3, dataShard)),
                List.of(),
                level.current()));
    }

    private static List<ReplicaStatus> replica(String role, String state, int able) {
        return List.of(new ReplicaStatus("n1", "u", "h:2", role, 5, 5, 0, 0, 0.0, state, able, null));
    }
}
