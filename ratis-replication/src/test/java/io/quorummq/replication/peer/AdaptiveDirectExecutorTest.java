/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that a slow disk delays log entries but does not block the network thread. */
final class AdaptiveDirectExecutorTest {
    private final List<Runnable> elsewhere = new ArrayList<>();
    private final List<String> done = new ArrayList<>();
    private long millis = Long.MAX_VALUE / 2_000_000;
    private final AdaptiveDirectExecutor executor =
            new AdaptiveDirectExecutor(elsewhere::add, () -> TimeUnit.MILLISECONDS.toNanos(millis));

    @Test
    void fastTasksRunOnCallingThread() {
        executor.execute(() -> takes(5, "a"));
        executor.execute(() -> takes(5, "b"));

        assertThat(done).containsExactly("a", "b");
        assertThat(elsewhere).isEmpty();
    }

    @Test
    void afterSlowTaskOffloadsUntilTasksAreFastAgain() {
        executor.execute(() -> takes(500, "slow"));
        millis += 9_000;
        executor.execute(() -> takes(500, "slow too"));
        assertThat(done).containsExactly("slow");
        elsewhere.remove(0).run();

        millis += 9_000;
        executor.execute(() -> takes(5, "quick"));
        elsewhere.remove(0).run();
        millis += 2_000;
        executor.execute(() -> takes(5, "at once"));

        assertThat(done).containsExactly("slow", "slow too", "quick", "at once");
        assertThat(elsewhere).isEmpty();
    }

    private void takes(long time, String name) {
        millis += time;
        done.add(name);
    }
}
