/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.core.thread.Poller;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks through the metrics that the current leaders of an idle cluster can account for every message. */
public record ClusterBalance(LocalCluster cluster) {
    /** Long enough for a leader to log the name of an unbalanced queue. */
    private static final Duration SETTLING_MAX = Duration.ofSeconds(75);

    private static final List<String> MUST_BE_ZERO =
            List.of("quorummq_unbalanced_queues{", "quorummq_messages_dropped_total{expected=\"false\"");

    /** Waits for the balances to add up, and returns the samples that show an imbalance or an unexpected drop. */
    public List<String> violations() throws Exception {
        var violations = new ArrayList<String>();
        for (var node : cluster.nodes()) {
            violations.addAll(
                    Poller.SYSTEM.poll(SETTLING_MAX, Duration.ofMillis(200), () -> violationsOf(node), List::isEmpty));
        }
        return violations;
    }

    private static List<String> violationsOf(LocalNode node) throws IOException {
        return node.metrics().lines().stream()
                .filter(line -> MUST_BE_ZERO.stream().anyMatch(line::startsWith) && !line.endsWith(" 0.0"))
                .map(line -> node.label() + ": " + line)
                .toList();
    }
}
