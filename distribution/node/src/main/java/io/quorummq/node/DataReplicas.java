/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.leadership.FirstElection;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.DaemonThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the data shards that the layout names to this node, and keeps its replicas of them as the layout says. */
final class DataReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(DataReplicas.class);

    private final NodeResources node;
    private final ShardReplica.NodeComponents shared;
    private final Shards shards;
    private final NewShardCheck newShardCheck;
    private final FirstElection firstElection;
    private final List<ReplicaLifecycle> replicas = new CopyOnWriteArrayList<>();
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
        return replicas.stream().map(ReplicaLifecycle::replica).toList();
    }

    /** Returns the UUID of this node's current or last replica of a data shard that it knows. */
    UUID replicaId(int shard) {
        return replicas.get(shard - 1).id();
    }

    /**
     * Opens the replicas of the shards that are known when the node starts.
     *
     * @throws IOException if a replica cannot be opened, in which case the node must not start
     */
    synchronized void open() throws IOException {
        addNewShards();
        for (var replica : replicas) {
            advance(replica);
        }
    }

    /** Opens and deletes replicas in the background. A failure is reported in the status and retried by the next call. */
    void update() {
        if (replicas.size() + 1 < shared.layout().current().shardCount()
                || replicas.stream().anyMatch(ReplicaLifecycle::needsAttention)) {
            BackgroundTasks.after(timer, Duration.ZERO, this::tryToAdvance);
        }
    }

    private synchronized void tryToAdvance() {
        if (isClosed || shared.identity().uuid().isEmpty() || shared.disk().isFull()) {
            return;
        }
        try {
            addNewShards();
        } catch (IOException | ConfigurationException e) {
            logOnce(replicas.size() + 1, e);
        }
        for (var replica : replicas) {
            try {
                advance(replica);
            } catch (IOException | ConfigurationException e) {
                logOnce(replica.replica().shard().number(), e);
            }
        }
    }

    private void logOnce(int shard, Exception failure) {
        var reason = String.valueOf(failure.getMessage());
        if (!reason.equals(loggedFailures.put(shard, reason))) {
            LOG.error("Failed to open or delete this node's replica of shard {}; will retry: {}", shard, reason);
        }
    }

    private void addNewShards() throws IOException {
        while (replicas.size() + 1 < shared.layout().current().shardCount()) {
            var replica = new ShardReplica(replicas.size() + 1, node.newPeerPort(), node, shared);
            replicas.add(new ReplicaLifecycle(replica, node, shared, this::update));
            shards.add(replica.shard());
        }
    }

    private void advance(ReplicaLifecycle replica) throws IOException {
        var shard = replica.replica().shard();
        var founders = replica.advance(() -> newShardCheck.stopListening(shard.number()));
        if (!founders.isEmpty()) {
            firstElection.startIfChosen(shard, founders);
        }
    }

    /** Returns once no replica is being opened or will be. The open ones stay open. */
    synchronized void stop() {
        isClosed = true;
        timer.shutdown();
    }
}
