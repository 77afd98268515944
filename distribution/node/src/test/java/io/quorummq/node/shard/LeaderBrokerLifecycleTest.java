/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.replication.artemis.ReplicatedStorage;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.WarmupLeadership;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreSettings;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderBrokerLifecycleTest {
    @TempDir
    private Path directory;

    /**
     * Otherwise, a node that has just lost leadership would report its own ports as taken, and leadership could not be
     * transferred back to it.
     */
    @Test
    void holdsPortsUntilBrokerHasStopped() throws Exception {
        var state = new StoreState("0", new LocalDisk(directory.resolve("state")), StoreSettings.DEFAULT);
        var change = new ChangeNotifier(Runnable::run);
        try (var files = new WarmupLeadership(directory.resolve("files"), InstantSource.system(), System::nanoTime)) {
            state.recover(-1);
            var leadership = new LeaderBrokerLifecycle(
                    state,
                    unused -> broker(new LeaderFiles(files.leadership(), files.store())),
                    change,
                    System::nanoTime);
            assertThat(leadership.holdsPorts()).isFalse();

            leadership.becomeLeader(files.leadership());
            assertThat(leadership.holdsPorts()).isTrue();

            var whileItStops =
                    change.next().thenApply(lost -> leadership.serving().isEmpty() && leadership.holdsPorts());
            leadership.loseLeadership(files.leadership());

            assertThat(whileItStops).isCompletedWithValue(true);
            assertThat(leadership.holdsPorts()).isFalse();
        } finally {
            state.close();
        }
    }

    private ActiveBroker broker(LeaderFiles files) {
        return new ActiveBroker(
                BrokerConfiguration.read(Path.of("..", "..", "etc", "broker.xml"), directory)
                        .isolated(),
                MemoryBudget.ofThisProcess(),
                MemoryAlarm.disabled(MemoryBudget.ofThisProcess()),
                new ReplicatedStorage(files, new UUID(0, 0), directory.resolve("scratch")),
                secretId -> Optional.empty(),
                InstantSource.system(),
                new SecureRandom(),
                FeatureLevel.LATEST);
    }
}
