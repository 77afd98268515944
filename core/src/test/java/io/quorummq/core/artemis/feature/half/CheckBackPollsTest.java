/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CheckBackPollsTest {
    private static final HalfMessage.Sender SENDER = HalfMessage.Sender.ofCmq("AKIDx");

    @Test
    void endFailsBothRunningAndLaterPolls() {
        var polls = new CheckBackPolls();
        var beingServed = polls.begin(SENDER, 1, Duration.ofHours(1));
        beingServed.isServed = true;

        polls.end(new IllegalStateException("closed"));

        assertThat(beingServed.answer).isCompletedExceptionally();
        assertThat(polls.begin(SENDER, 1, Duration.ofHours(1)).answer).isCompletedExceptionally();
        assertThat(polls.all()).isEmpty();
    }
}
