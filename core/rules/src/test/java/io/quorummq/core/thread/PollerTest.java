/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests when polling and retrying end. */
final class PollerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PERIOD = Duration.ofSeconds(10);

    private long seconds;
    private final Poller poller =
            new Poller(() -> TimeUnit.SECONDS.toNanos(seconds), time -> seconds += time.toSeconds());

    @Test
    void pollReturnsTheFirstFinalResultOrTheOneAtTheTimeout() throws Exception {
        long first = poller.poll(TIMEOUT, PERIOD, () -> seconds, time -> time >= 20);
        long last = poller.poll(TIMEOUT, PERIOD, () -> seconds, time -> false);

        assertThat(first).isEqualTo(20);
        assertThat(last).isEqualTo(80);
    }

    @Test
    void keepsWaitingWhileStateChanges() throws Exception {
        var holds = poller.whileChanging(TIMEOUT, PERIOD, () -> "stage " + seconds / 50, () -> seconds > 600);

        assertThat(holds).isTrue();
    }

    @Test
    void givesUpWhenStateStopsChanging() throws Exception {
        var holds = poller.whileChanging(TIMEOUT, PERIOD, () -> "stage " + Math.min(3, seconds / 50), () -> false);

        assertThat(holds).isFalse();
        assertThat(seconds).isEqualTo(210);
    }

    @Test
    void retryEndsWithSuccessAPermanentFailureOrTheTimeout() throws Exception {
        assertThatThrownBy(() -> poller.retry(TIMEOUT, PERIOD, this::failForAHundredSeconds, failure -> false))
                .hasMessage("failed at 0");
        assertThatThrownBy(() -> poller.retry(TIMEOUT, PERIOD, this::failForAHundredSeconds, failure -> true))
                .hasMessage("failed at 60");
        assertThat(poller.retry(TIMEOUT, PERIOD, this::failForAHundredSeconds, failure -> true))
                .isEqualTo("done at 100");
    }

    private String failForAHundredSeconds() {
        if (seconds < 100) {
            throw new IllegalStateException("failed at " + seconds);
        }
        return "done at " + seconds;
    }
}
