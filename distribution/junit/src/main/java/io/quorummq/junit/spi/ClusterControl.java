/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.spi;

import java.util.List;

/** Controls a cluster whose nodes are separate processes. */
public interface ClusterControl extends Deployment {
    /** Returns all nodes, whether or not they are running. */
    List<NodeControl> nodes();

    /** Waits until there is a leader, and returns its index in {@link #nodes}. */
    int awaitLeader() throws InterruptedException;

    /** Waits until all nodes are serving and have caught up. */
    void awaitStarted() throws InterruptedException;
}
