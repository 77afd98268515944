/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.DaemonThreadFactory;
import io.quorummq.node.shard.ReplicaMarker;
import io.quorummq.node.shard.Shards;
import io.quorummq.node.sharding.FirstElection;
import io.quorummq.node.sharding.NewShardCheck;
import io.quorummq.replication.consensus.RaftMember;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and opens this node's replicas of the data shards as the layout names them. */
final class DataReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(DataReplicas.class);

    private final NodeResources node;
    private final ShardReplica.NodeComponents shared;
    private final Shards shards;
    private final NewShardCheck newShardCheck;
    private final FirstElection firstElection;
    private final List<ShardReplica> replicas = new CopyOnWriteArrayList<>();
    private final Map<Integer, String> loggedFailures = new HashMap<>();
    private final ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(
            1, new DaemonThreadFactory("shard-opener"), new ThreadPoolExecutor.DiscardPolicy());
    private boolean isClosed;

    DataReplicas(NodeResources node, ShardReplica.NodeComponents shared, Shards shards, NewShardCheck newShardCheck) {
        this.node = node;
        this.shared = shared;
        this.shards = shards;
        this.newShardCheck = newShardCheck;
        firstElection = new FirstElection(shards, node.peers(), node.threads());
    }

    List<ShardReplica> all() {
        return Collections.unmodifiableList(replicas);
    }

    /**
     * Opens the replicas of the shards that are known when the node starts.
     *
     * @throws IOException if a replica cannot be opened, in which case the node must not start
     */
    synchronized void open() throws IOException {
        for (var replica : unopened()) {
            open(replica);
        }
    }

    /** Opens the replicas of new shards in the background. A failure is reported in the status and retried by the next call. */
    void openNewShards() {
        if (replicas.size() + 1 < shared.layout().current().shardCount()
                || replicas.stream()
                        .anyMatch(replica -> replica.shard().member().isEmpty())) {
            BackgroundTasks.after(timer, Duration.ZERO, this::tryToOpen);
        }
    }

    private synchronized void tryToOpen() {
        if (isClosed || shared.identity().uuid().isEmpty() || shared.disk().isFull()) {
            return;
        }
        for (var replica : unopened()) {
            var number = replica.shard().number();
            try {
                open(replica);
            } catch (IOException | ConfigurationException e) {
                var reason = String.valueOf(e.getMessage());
                if (!reason.equals(loggedFailures.put(number, reason))) {
                    LOG.error("Failed to open this node's replica of shard {}; will retry: {}", number, reason);
                }
            }
        }
    }

    /** Creates the replicas that are missing, and returns all that have never been open. */
    private List<ShardReplica> unopened() {
        while (replicas.size() + 1 < shared.layout().current().shardCount()) {
            var replica = new ShardReplica(replicas.size() + 1, node.newPeerPort(), node, shared);
            shards.add(replica.shard());
            replicas.add(replica);
        }
        return replicas.stream()
                .filter(replica -> replica.shard().member().isEmpty())
                .toList();
    }

    private void open(ShardReplica replica) throws IOException {
        var number = replica.shard().number();
        var data = node.home().data();
        var state = ReplicaMarker.read(data, number);
        newShardCheck.stopListening(number);
        if (state == ReplicaMarker.State.STARTED) {
            replica.open(List.of(), RaftMember.StartupMode.RESTART);
            return;
        }
        // The founders in a restored layout are the members of the cluster that was backed up.
        var founders = state == ReplicaMarker.State.RESTORED
                ? shared.identity().initialMembers()
                : shared.layout().current().dataShard(number).founders();
        var self = shared.identity().self().id();
        if (founders.stream().anyMatch(founder -> founder.id().equals(self))
                && (state == ReplicaMarker.State.RESTORED || shared.splits().provideInitialFiles(replica.shard()))) {
            replica.open(founders, RaftMember.StartupMode.FIRST_START);
            firstElection.startIfChosen(replica.shard(), founders);
        } else {
            replica.open(List.of(), RaftMember.StartupMode.JOINING);
        }
        ReplicaMarker.markStarted(data, number);
        LOG.info(
                "Opened a new replica of shard {}, listening on {}",
                number,
                replica.shard().address());
    }

    /** Returns once no replica is being opened or will be. The open ones stay open. */
    synchronized void stop() {
        isClosed = true;
        timer.shutdown();
    }
}
