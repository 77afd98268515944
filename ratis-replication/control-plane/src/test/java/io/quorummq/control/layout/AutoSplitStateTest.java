/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AutoSplitStateTest {
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final AutoSplitState ON = AutoSplitState.OFF.turned(true);

    @Test
    void eachFailureDoublesThePauseUpToALimit() {
        var failures = Stream.iterate(ON.afterSuccess(1, 0, PAUSE), state -> state.afterFailure(1, 0, PAUSE));

        assertThat(failures.limit(8).map(AutoSplitState::pauseEndMillis))
                .containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 640L, 640L);
    }

    @Test
    void aSuccessOrAnOperatorEndsTheBackOff() {
        var failed = ON.afterFailure(1, 0, PAUSE);

        assertThat(failed.afterSuccess(2, 100, PAUSE)).isEqualTo(new AutoSplitState(true, 2, 110, 0));
        assertThat(failed.turned(true)).isEqualTo(new AutoSplitState(true, 1, 0, 0));
    }

    @Test
    void theLayoutKeepsTheStateAndALayoutWithoutOneIsOff() {
        var layout = Layout.SINGLE_SHARD.withPolicy(policy -> policy.withAutoSplit(ON.afterFailure(3, 500, PAUSE)));

        assertThat(LayoutFormat.parse(LayoutFormat.text(layout))).isEqualTo(layout);
        assertThat(LayoutFormat.parse("revision 1\n").policy().autoSplit().isOn())
                .isFalse();
    }
}
