/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.JavaHeap;
import java.io.IOException;

/** The heap that a node uses after a full garbage collection. Measuring it briefly pauses the node. */
record LiveHeap(LocalNode node, long bytes) {
    static LiveHeap of(LocalNode node) throws InterruptedException {
        try {
            return new LiveHeap(node, new JavaHeap(node.pid()).liveBytes());
        } catch (IOException e) {
            node.requireAlive();
            throw new FaultFailure("failed to measure the heap of " + node.label() + ": " + e.getMessage());
        }
    }

    long megabytes() {
        return bytes >> 20;
    }
}
