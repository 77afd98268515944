/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.Collectors;

/** The check with which the fixtures end a test: the broker can account for every message. */
public final class BalanceCheck {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private BalanceCheck() {}

    public static void verify(Broker broker) {
        verify(broker, PATIENCE);
    }

    /** Waits until each queue has been balanced once, because clients may still be running. */
    public static void verify(Broker broker, Duration patience) {
        var open = new ArrayList<>(broker.imbalances());
        if (!open.isEmpty()) {
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(patience)
                    .untilAsserted(() -> {
                        var names = open.stream().map(Imbalance::queue).collect(Collectors.toSet());
                        open.clear();
                        broker.imbalances().stream()
                                .filter(one -> names.contains(one.queue()))
                                .forEach(open::add);
                        assertThat(open).as("unbalanced queues").isEmpty();
                    });
        }
        assertThat(broker.dropped(MessageEnd.UNEXPLAINED))
                .as("messages removed without a stated reason")
                .isZero();
    }
}
