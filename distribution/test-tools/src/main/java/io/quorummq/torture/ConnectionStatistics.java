/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.util.List;

/**
 * Counts how the clients of the fault-injection test reach the leader, according to the
 * gateways of the nodes.
 */
final class ConnectionStatistics {

    private int samples;
    private long direct;
    private long relayed;

    /** Adds the connections that are open now. The sample is skipped if a node does not respond. */
    void sample(List<LocalNode> nodes) {
        try {
            var directNow = count(nodes, "local");
            relayed += count(nodes, "relayed_out");
            direct += directNow;
            samples++;
        } catch (IOException busy) {
            // The report states the number of samples.
        }
    }

    private static long count(List<LocalNode> nodes, String state) throws IOException {
        var sum = 0L;
        for (var node : nodes) {
            sum += (long) node.metric("quorummq_gateway_connections{state=\"%s\"".formatted(state));
        }
        return sum;
    }

    @Override
    public String toString() {
        return "%d connections through followers and %d directly to the leader, in %d samples taken before faults"
                .formatted(relayed, direct, samples);
    }
}
