/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.replica;

import io.quorummq.control.leadership.FirstElection;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the data shards that the layout names to this node, and keeps its replicas of them as the layout says. */
public final class DataReplicas implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(DataReplicas.class);

    private final ReplicaContext shared;
    private final Shards shards;
    private final IntFunction<ManagedReplica> assembler;
    private final NewShardCheck newShardCheck;
    private final FirstElection firstElection;
    private final BooleanSupplier isDiskFull;
    private final List<ReplicaLifecycle> replicas = new CopyOnWriteArrayList<>();
    private final Map<Integer, String> loggedFailures = new HashMap<>();
    private final ExecutorService thread;
    private boolean isClosed;

    /**
     * Creates the service without any replica.
     *
     * @param assembler assembles the replica of the shard with the given number
     */
    public DataReplicas(
            ReplicaContext shared,
            Shards shards,
            IntFunction<ManagedReplica> assembler,
            NewShardCheck newShardCheck,
            FirstElection firstElection,
            BooleanSupplier isDiskFull) {
        this.shared = shared;
        this.shards = shards;
        this.assembler = assembler;
        this.newShardCheck = newShardCheck;
        this.firstElection = firstElection;
        this.isDiskFull = isDiskFull;
        thread = shared.scheduler().newPool("shard-opener", 1, Integer.MAX_VALUE);
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("open and delete replicas", this::update));
    }

    /** Returns the UUID of this node's current or last replica of a data shard that it knows. */
    public UUID replicaId(int shard) {
        return replicas.get(shard - 1).id();
    }

    /**
     * Opens the replicas of the shards that are known when the node starts.
     *
     * @throws IOException if a replica cannot be opened, in which case the node must not start
     */
    public synchronized void open() throws IOException {
        addNewShards();
        for (var replica : replicas) {
            advance(replica);
        }
    }

    /** Opens and deletes replicas in the background. A failure is reported in the status and retried by the next call. */
    public void update() {
        if (replicas.size() + 1 < shared.layout().current().shardCount()
                || replicas.stream().anyMatch(ReplicaLifecycle::needsAttention)) {
            shared.scheduler().delayed(Duration.ZERO, thread).execute(this::tryToAdvance);
        }
    }

    private synchronized void tryToAdvance() {
        if (isClosed || shared.identity().uuid().isEmpty() || isDiskFull.getAsBoolean()) {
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
            var replica = assembler.apply(replicas.size() + 1);
            replicas.add(new ReplicaLifecycle(replica, shared, this::update));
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
    @Override
    public synchronized void close() {
        isClosed = true;
        thread.shutdown();
    }
}
