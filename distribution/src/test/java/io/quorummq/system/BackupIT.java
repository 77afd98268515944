/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.LongGroup;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a backup taken under load can be restored as a complete cluster on new nodes. */
@LongGroup.Recovery
final class BackupIT {
    private static final int ACKNOWLEDGEMENTS = 300;
    private static final LoadSettings SETTINGS = LoadSettings.of(500, 200).withDelaysTo(10);
    private static final Duration DRAIN_MAX = Duration.ofMinutes(3);

    private final ClientHistory history = new ClientHistory(System::nanoTime);

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void restoredClusterHasAllMessagesAcknowledgedBeforeBackup(@TempDir Path directory) throws Exception {
        var backup = directory.resolve("backup");
        try (var first = TestCluster.in(directory.resolve("first")).create()) {
            start(first);
            backUpUnderLoad(first, backup);
            first.killAll();

            TestCluster.in(directory.resolve("second")).use(second -> {
                for (var node : second.nodes()) {
                    assertThat(node.command("restore", backup.toString())).matches(NodeCommandResult::isSuccess);
                }
                start(second);
                assertThat(second.nodes().get(0).command("cluster", "resume")).matches(NodeCommandResult::isSuccess);
                drain(second, first.access());
                history.check().requireValid();
                assertThat(second.nodes().get(0).command("cluster", "verify")).matches(NodeCommandResult::isSuccess);
            });
        }
    }

    private static void start(LocalCluster cluster) throws Exception {
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
    }

    private void backUpUnderLoad(LocalCluster cluster, Path backup) throws Exception {
        try (var load = load(cluster.access())) {
            load.pauseConsumers();
            load.start();
            awaitAcknowledgements(ACKNOWLEDGEMENTS);
            history.restored(history.now());
            assertThat(cluster.followers().get(0).command("backup", backup.toString()))
                    .matches(NodeCommandResult::isSuccess);
            awaitAcknowledgements(history.acknowledgements() + ACKNOWLEDGEMENTS);
            history.faultStarted();
        }
    }

    private void awaitAcknowledgements(long count) {
        await().atMost(TestCluster.PATIENCE).until(() -> history.acknowledgements() >= count);
    }

    /** Drains the restored cluster, using the credentials from the backup. */
    private void drain(LocalCluster restored, ClusterEndpoints before) throws Exception {
        var now = restored.access();
        try (var load = load(new ClusterEndpoints(now.cmq(), now.core(), now.amqp(), before.credential()))) {
            load.startConsumers();
            load.drain(DRAIN_MAX);
        }
    }

    private TortureLoad load(ClusterEndpoints access) {
        return new TortureLoad(
                access, history, SETTINGS, System::nanoTime, InstantSource.system(), new SplittableRandom(1));
    }
}
