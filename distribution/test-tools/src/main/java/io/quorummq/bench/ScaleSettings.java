/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.localcluster.PlacementSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The settings of {@code bench scale}, from which the load follows. Both clusters get the same load: one tenant for each shard of the larger cluster, and for each tenant one queue for each node.
 *
 * @param cpu the quota of each node, in cores
 * @param isThroughLeader whether each client connects to the leader of its shard instead of to the nodes in turn
 * @param warmUp the time for which each cluster is loaded without the quota
 */
record ScaleSettings(
        ClusterSize baseline,
        ClusterSize measured,
        double cpu,
        BenchTarget.Protocol protocol,
        boolean isThroughLeader,
        List<Sends> sends,
        int messageBytes,
        int rounds,
        Duration duration,
        Duration warmUp,
        LocalClusterOptions.Template clusters) {
    /** The unmeasured beginning of a round, in which the producers fill their windows. */
    private static final Duration RAMP_UP = Duration.ofSeconds(2);

    private static final Duration QUIET = Duration.ofSeconds(30);

    ScaleSettings {
        sends = List.copyOf(sends);
    }

    /**
     * Returns whether both clusters get an additional shard 0 without load. In a cluster with more than three nodes,
     * shard 0 has more replicas than the other shards, so a message would cost more there.
     */
    boolean loadsOnlyDataShards() {
        return Math.max(baseline.nodes(), measured.nodes()) > PlacementSnapshot.REPLICAS;
    }

    /** Returns the number of shards with which a cluster is created. */
    int createdShards(ClusterSize cluster) {
        return firstLoadedShard() + cluster.shards();
    }

    int shardOf(int tenant, ClusterSize cluster) {
        return firstLoadedShard() + tenant % cluster.shards();
    }

    private int firstLoadedShard() {
        return loadsOnlyDataShards() ? 1 : 0;
    }

    int tenants() {
        return Math.max(baseline.shards(), measured.shards());
    }

    static String tenantName(int tenant) {
        return "scale-" + tenant;
    }

    int queues() {
        return tenants() * Math.max(baseline.nodes(), measured.nodes());
    }

    int tenantOf(int queue) {
        return queue % tenants();
    }

    /** Returns the index of the node to which the clients of a queue connect, given that of each shard's leader. */
    int nodeOf(int queue, ClusterSize cluster, List<Integer> leaders) {
        return isThroughLeader ? leaders.get(shardOf(tenantOf(queue), cluster)) : (queue / tenants()) % cluster.nodes();
    }

    /** Returns the load of one round. Worker {@code n} uses queue {@code n} modulo the number of queues. */
    BenchSettings round(Sends kind, Duration time) {
        var names = IntStream.range(0, queues())
                .mapToObj(queue -> tenantName(tenantOf(queue)) + ".queue-" + queue)
                .toList();
        return new BenchSettings(
                BenchSettings.Mode.LOAD,
                kind.producersPerQueue * queues(),
                queues(),
                names,
                messageBytes,
                kind.outstanding,
                OptionalDouble.empty(),
                OptionalLong.empty(),
                RAMP_UP,
                time,
                1,
                1,
                false,
                Duration.ZERO,
                QUIET,
                false);
    }

    /** The number of nodes of a cluster, and the number of its shards that carry load. */
    record ClusterSize(int nodes, int shards) {
        @Override
        public String toString() {
            return nodes + (nodes == 1 ? " node, " : " nodes, ") + shards + (shards == 1 ? " shard" : " shards");
        }
    }

    /** The kinds of producers. */
    enum Sends {
        STREAMING(1, 256),
        BLOCKING(2, 1);

        private final int producersPerQueue;
        private final int outstanding;

        Sends(int producersPerQueue, int outstanding) {
            this.producersPerQueue = producersPerQueue;
            this.outstanding = outstanding;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
