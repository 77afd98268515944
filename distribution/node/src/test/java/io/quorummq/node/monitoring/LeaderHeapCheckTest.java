/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.WarmupLeadership;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderHeapCheckTest {
    @Test
    void reportsRequiredHeapAndPausesBeforeSteppingDownAgain(@TempDir Path directory) throws Exception {
        try (var leadership = new WarmupLeadership(directory, InstantSource.system(), System::nanoTime)) {
            var files = new LeaderFiles(leadership.leadership(), leadership.store());
            var shortage = new LeaderHeapCheck(new MemoryBudget(32 << 20));
            assertThat(shortage.problem()).isEmpty();

            assertThatThrownBy(() -> shortage.check(files)).isInstanceOf(HeapTooSmallException.class);

            assertThat(shortage.problem().orElseThrow()).contains("32 MB", "-Xmx128m");
            var again = new FutureTask<>(() -> {
                shortage.check(files);
                return true;
            });
            var elected = new Thread(again);
            elected.start();
            await().until(() -> elected.getState() == Thread.State.TIMED_WAITING);
            files.fence("another node was elected");
            assertThatThrownBy(() -> again.get(5, TimeUnit.SECONDS)).hasCauseInstanceOf(HeapTooSmallException.class);
        }
    }
}
