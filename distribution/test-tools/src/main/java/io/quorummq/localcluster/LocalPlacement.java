/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.cluster.ClusterConnector;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Poller;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Observes where the replicas of a local test cluster are, and instructs its planner with the commands that an operator
 * uses. It sends the request of {@code cluster plan} from this process, because starting the command takes longer than
 * a small move.
 */
public final class LocalPlacement {
    private static final Duration POLL_PERIOD = Duration.ofMillis(500);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);
    private static final Duration PLANNER_OUTAGE_MAX = Duration.ofMinutes(2);

    /** Allows for the healing delay, and for the planner's pause after an aborted move. */
    private static final Duration SETTLING_MAX = Duration.ofMinutes(6);

    private static final int COMMAND_ATTEMPTS_MAX = 3;

    private final LocalCluster cluster;
    private final Poller poller;
    private @Nullable Connection connection;
    private volatile String lastProblem = "";

    LocalPlacement(LocalCluster cluster, Poller poller) {
        this.cluster = cluster;
        this.poller = poller;
    }

    /** Returns whether there are shards of which only some nodes have a replica. */
    public boolean isPartial() {
        return cluster.nodes().size() > PlacementSnapshot.REPLICAS && cluster.shardCount() > 1;
    }

    /** Returns the nodes that vote in a shard, in the order of their labels. */
    public List<LocalNode> replicasOf(int shard) throws InterruptedException {
        return shard == 0 || !isPartial()
                ? cluster.nodes()
                : snapshot().votersOf(shard).stream().map(cluster::node).toList();
    }

    /** Returns the current placement. Waits if shard 0 has no leader. */
    public PlacementSnapshot snapshot() throws InterruptedException {
        return poller.poll(PLANNER_OUTAGE_MAX, POLL_PERIOD, this::trySnapshot, Optional::isPresent)
                .orElseThrow(() -> new ClusterFailure("the placement is still unknown after "
                        + PLANNER_OUTAGE_MAX.toSeconds() + " s: " + lastProblem));
    }

    /** Returns the current placement, or empty if the planner does not respond. May be called on any thread. */
    public synchronized Optional<PlacementSnapshot> trySnapshot() {
        try {
            var status = session().client().call(Call.of(AdminCommands.PLAN).withTimeout(RESPONSE_MAX));
            return Optional.of(new PlacementSnapshot(status, cluster.shardCount()));
        } catch (ClusterException | ConfigurationException e) {
            lastProblem = "failed to query the planner: " + e.getMessage();
            disconnect();
            return Optional.empty();
        }
    }

    private ClusterConnector.Session session() {
        var open = connection;
        if (open == null || !open.node().isAlive()) {
            disconnect();
            var node = runningNode();
            open = new Connection(node, new PeerConnector().open(InstanceDirectory.at(node.home())));
            connection = open;
        }
        return open.session();
    }

    private LocalNode runningNode() {
        return cluster.nodes().stream()
                .filter(LocalNode::isAlive)
                .findFirst()
                .orElseThrow(() -> new ClusterFailure("no node of the test cluster is running"));
    }

    synchronized void disconnect() {
        if (connection != null) {
            connection.session().close();
            connection = null;
        }
    }

    /** Waits like {@link #awaitSettled} with all nodes running, unless every node has every shard. */
    public void awaitSettledIfPartial() throws InterruptedException {
        if (isPartial()) {
            awaitSettled(cluster.nodes());
        }
    }

    /**
     * Waits until every data shard has three replicas, spread evenly over those of the given nodes that are not
     * draining, and until these nodes have deleted their former replicas. Fails immediately if one of them has exited.
     */
    public PlacementSnapshot awaitSettled(List<LocalNode> running) throws InterruptedException {
        return poller.poll(
                        SETTLING_MAX,
                        POLL_PERIOD,
                        () -> {
                            running.forEach(LocalNode::requireAlive);
                            return trySnapshot().filter(snapshot -> isSettled(snapshot, running));
                        },
                        Optional::isPresent)
                .orElseThrow(() -> new ClusterFailure(
                        "the placement has not settled after " + SETTLING_MAX.toSeconds() + " s: " + lastProblem));
    }

    private boolean isSettled(PlacementSnapshot snapshot, List<LocalNode> running) {
        var reason = snapshot.unsettledReason(
                        running.stream().map(LocalNode::label).toList())
                .or(() -> undeletedReplica(snapshot, running));
        reason.ifPresent(text -> lastProblem = text + "; replicas: " + snapshot + "; obstacles: "
                + snapshot.status().obstacles());
        return reason.isEmpty();
    }

    private static Optional<String> undeletedReplica(PlacementSnapshot snapshot, List<LocalNode> running) {
        for (var node : running) {
            for (int shard : snapshot.dataShards()) {
                if (!snapshot.shardsOn(node.label()).contains(shard)
                        && node.replicaDirectory(shard).toFile().exists()) {
                    return Optional.of(node + " has not deleted its former replica of shard " + shard);
                }
            }
        }
        return Optional.empty();
    }

    /** Starts to drain a node, without waiting for the moves. */
    public void drain(LocalNode node) throws IOException, InterruptedException {
        instruct("cluster", "drain", node.label(), "--no-wait");
    }

    public void cancelDrain(LocalNode node) throws IOException, InterruptedException {
        instruct("cluster", "drain", node.label(), "--cancel");
    }

    /** Keeps all replicas where they are, even those of a node that is down, until {@link #endMaintenance}. */
    public void beginMaintenance() throws IOException, InterruptedException {
        instruct("cluster", "maintenance", "1d");
    }

    public void endMaintenance() throws IOException, InterruptedException {
        instruct("cluster", "maintenance", "off");
    }

    /** Runs an idempotent command. It is repeated, because it fails if shard 0 changes its leader in the meantime. */
    private void instruct(String... words) throws IOException, InterruptedException {
        for (var attempt = 1; attempt < COMMAND_ATTEMPTS_MAX; attempt++) {
            if (cluster.awaitLeader(PLANNER_OUTAGE_MAX).command(words).isSuccess()) {
                return;
            }
        }
        cluster.awaitLeader(PLANNER_OUTAGE_MAX).commandOutput(words);
    }

    /** A session with the configuration and the certificate of one node. */
    private record Connection(LocalNode node, ClusterConnector.Session session) {}
}
