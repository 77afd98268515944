/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.util.Set;

/** A fault that kills all nodes at once and restarts them, so that only the data on the disks survives. */
final class KillAll implements Fault {
    @Override
    public String name() {
        return "kill-all";
    }

    @Override
    public String about() {
        return "kill -9 of all nodes at once, followed by a restart";
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        ground.broken();
        ground.cluster().killAll();
        ground.cluster().startAll();
        ground.awaitWhole();
        ground.awaitService();
    }
}
