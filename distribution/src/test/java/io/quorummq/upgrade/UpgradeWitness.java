/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;

/** Further clients of a cluster that {@link RollingUpgradeContract} upgrades, for features that not every release has. */
interface UpgradeWitness {
    UpgradeWitness NONE = new UpgradeWitness() {};

    default int shards() {
        return 1;
    }

    /** Is called before the first start of the nodes. */
    default void configure(LocalCluster cluster) throws Exception {}

    /** Is called while all nodes run the old release. */
    default void start(LocalCluster cluster) throws Exception {}

    /** Is called while the cluster is healthy. The description says what the node is at this stage. */
    default void check(String description, LocalNode node, boolean isUpgraded) throws Exception {}

    /** Is called when the upgrade is complete. */
    default void stopLoad() throws Exception {}

    default void close() throws Exception {}
}
