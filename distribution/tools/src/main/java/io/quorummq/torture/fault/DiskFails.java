/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.util.Set;

/**
 * A fault that makes the disk of a random node fail. Every write fails until the disk is restored and the node is
 * restarted.
 */
final class DiskFails implements Fault {
    @Override
    public String name() {
        return "disk-fails";
    }

    @Override
    public String about() {
        return "a node's file system fails and rejects all writes; the node must exit and is then restarted";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.DISKS);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var node = Draws.one(ground.random(), ground.cluster().nodes());
        ground.note("the disk of %s fails".formatted(node.label()));
        ground.broken();
        node.disk().fail();
        EndedDisks.requireEnd(ground, node, "its disk failed");
        ground.awaitService();
        node.disk().remount();
        node.start();
        ground.awaitWhole();
        ground.awaitService();
    }
}
