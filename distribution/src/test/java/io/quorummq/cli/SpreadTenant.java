/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.awaitility.Awaitility.await;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.ShardListing;
import io.quorummq.control.protocol.SplitStatus;
import java.util.Objects;

/** Spreads a tenant of a {@link ShardedCluster} over several shards. */
public final class SpreadTenant {
    private SpreadTenant() {}

    /** Allows splits inside an existing tenant. */
    public static void allow(ShardedCluster cluster, String tenant) {
        cluster.command("tenant", "set", tenant, "spread=1");
    }

    /**
     * Allows splits inside an existing tenant and moves the names with the prefix to a new shard, even if that cuts off
     * consumers. Returns the new shard's number once both shards have a leader and all running nodes know of the split.
     */
    public static int splitOff(ShardedCluster cluster, String tenant, String prefix) {
        allow(cluster, tenant);
        cluster.command("shard", "split", "--tenant", tenant, "--prefix", prefix, "--yes");
        await().atMost(ShardedCluster.PATIENCE)
                .until(() -> cluster.runningNodes().stream()
                        .allMatch(node -> lastSplitOn(cluster, node).step().hasEnded()));
        var split = lastSplitOn(cluster, cluster.runningNodes().get(0));
        cluster.leaderOf(split.source());
        cluster.leaderOf(split.target());
        return split.target();
    }

    private static SplitStatus lastSplitOn(ShardedCluster cluster, String node) {
        var listing = cluster.commandOn(node, "shard", "list", "--json").output();
        return Objects.requireNonNull(
                JsonCodec.parse(listing, ShardListing.class).split());
    }
}
