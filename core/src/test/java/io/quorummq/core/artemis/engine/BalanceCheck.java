/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.Imbalance;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.testing.LastingDifferences;
import java.time.Duration;

/** The check with which the fixtures end a test: the broker can account for every message. */
public final class BalanceCheck {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private BalanceCheck() {}

    public static void verify(Broker broker) {
        verify(broker, PATIENCE);
    }

    public static void verify(Broker broker, Duration patience) {
        var unbalanced = new LastingDifferences<>(
                () -> broker.imbalances().stream().collect(groupingBy(Imbalance::queue)), patience);
        if (!unbalanced.poll()) {
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollInterval(Duration.ofMillis(5))
                    .forever()
                    .until(unbalanced::poll);
        }
        assertThat(unbalanced.remaining()).as("unbalanced queues").isEmpty();
        assertThat(broker.dropped(MessageEnd.UNEXPLAINED))
                .as("messages removed without a stated reason")
                .isZero();
    }
}
