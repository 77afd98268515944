/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that periodic tasks do not hold each other up. */
final class PeriodicTaskRunnerTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger healthChecks = new AtomicInteger();
    private final AtomicInteger saves = new AtomicInteger();
    private final PeriodicTask health = new PeriodicTask("check health", healthChecks::incrementAndGet);

    @Test
    void blockedTaskIsSkippedWhileTheOthersGoOn() {
        var disk = new CompletableFuture<Void>();
        var save = new PeriodicTask("save", () -> {
            saves.incrementAndGet();
            disk.join();
        });
        try (var runner = new PeriodicTaskRunner(() -> List.of(save, health), nanos::get)) {
            var blocked = runner.startRound();
            await().until(() -> saves.get() == 1);

            runNextRound(runner);
            runNextRound(runner);

            assertThat(healthChecks).hasValue(2);
            assertThat(saves).hasValue(1);

            disk.complete(null);
            blocked.join();

            assertThat(healthChecks)
                    .as("the late round follows the last one too closely")
                    .hasValue(2);

            runNextRound(runner);

            assertThat(healthChecks).hasValue(3);
            assertThat(saves).hasValue(2);
        } finally {
            disk.complete(null);
        }
    }

    @Test
    void failedTaskIsRetriedAndDoesNotEndItsRound() {
        var save = new PeriodicTask("save", () -> {
            throw new IllegalStateException("failure " + saves.incrementAndGet());
        });
        try (var runner = new PeriodicTaskRunner(() -> List.of(save, health), nanos::get)) {
            runNextRound(runner);
            runNextRound(runner);

            assertThat(saves).hasValue(2);
            assertThat(healthChecks).hasValue(2);
        }
    }

    private void runNextRound(PeriodicTaskRunner runner) {
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(runner.startRound()).succeedsWithin(Duration.ofSeconds(30));
    }
}
