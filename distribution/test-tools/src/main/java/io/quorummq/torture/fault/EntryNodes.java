/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;

/**
 * Chooses the nodes through which a fault opens connections that do not fail over. It begins with a random node and
 * continues in turn, so that a fault with several connections reaches the gateway of every node. Not thread-safe.
 */
final class EntryNodes {
    private final LocalCluster cluster;
    private int turn;

    EntryNodes(FaultContext context) {
        cluster = context.cluster();
        turn = context.random().nextInt(cluster.nodes().size());
    }

    LocalNode next() {
        return cluster.nodes().get(turn++ % cluster.nodes().size());
    }
}
