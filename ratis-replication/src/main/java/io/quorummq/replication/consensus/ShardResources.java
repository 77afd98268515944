/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.Threads;
import io.quorummq.replication.leadership.LeadershipHandler;
import io.quorummq.replication.snapshot.JoinThrottle;
import io.quorummq.replication.snapshot.LogHolds;
import io.quorummq.replication.snapshot.SnapshotReceiver;
import io.quorummq.replication.snapshot.SnapshotService;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.time.ClusterClock;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the objects of one shard (Raft group) on this node that survive a restart of its Raft server, such as its
 * directory, replicated state, clock, metrics and snapshot services.
 */
record ShardResources(
        LocalNodeContext node,
        ShardId shard,
        GroupDirectory directory,
        ReplicatedState state,
        ClusterClock clock,
        LeadershipHandler handler,
        ReplicationMetrics figures,
        LogHolds holds,
        SnapshotService snapshots,
        LeaderFailureDetector leaderWatch,
        JoinThrottle throttle,
        Optional<SnapshotReceiver> installer) {
    private static final int SNAPSHOT_THREADS_MAX = 2;

    static ShardResources of(
            LocalNodeContext node,
            ShardId shard,
            GroupDirectory directory,
            ReplicatedState state,
            ClusterClock clock,
            LeadershipHandler handler) {
        var name = shard.name();
        var self = node.self().id();
        var holds = new LogHolds(
                node.nanoTicker(), node.space().freeBytes(), node.space().transferMinFreeBytes());
        var throttle = new JoinThrottle(name, node.nanoTicker());
        return new ShardResources(
                node,
                shard,
                directory,
                state,
                clock,
                handler,
                new ReplicationMetrics(name, directory.current(), node.nanoTicker()),
                holds,
                new SnapshotService(
                        name,
                        holds,
                        node.nanoTicker(),
                        Threads.onDemand("snapshots-" + name, SNAPSHOT_THREADS_MAX, Duration.ofSeconds(10))),
                new LeaderFailureDetector(name, self, node.peers()),
                throttle,
                state.replica()
                        .map(replica -> new SnapshotReceiver(
                                name,
                                self,
                                replica,
                                node.space(),
                                directory::adoptConfiguration,
                                node.peers(),
                                throttle,
                                node.nanoTicker())));
    }
}
