/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node list in this node's cluster configuration file in sync with the Raft membership, so that CLI commands
 * and restarts use the current endpoints.
 */
public final class ClusterConfigUpdater implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterConfigUpdater.class);

    private final Path file;
    private final ClusterConfiguration cluster;
    private final Shard shard;
    private Map<String, NodeAddress> nodes = Map.of();

    /**
     * Creates the updater.
     *
     * @param cluster the contents of the file at startup
     */
    public ClusterConfigUpdater(Path file, ClusterConfiguration cluster, Shard shard) {
        this.file = file;
        this.cluster = cluster;
        this.shard = shard;
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("update cluster member list", this::check));
    }

    /** Rewrites the file if the membership has changed. */
    private void check() {
        var member = shard.running().filter(running -> running.part() == RaftMember.Participation.MEMBER);
        if (member.isEmpty()) {
            return;
        }
        var known = new LinkedHashMap<String, NodeAddress>();
        for (var one : member.get().membership().members()) {
            known.put(one.label(), one.peerAddress());
        }
        if (known.containsKey(cluster.self()) && !known.equals(nodes)) {
            nodes = known;
            rewrite(known);
        }
    }

    /** Rewrites the file. This node's own endpoint is left as the operator configured it. */
    private void rewrite(Map<String, NodeAddress> known) {
        var all = new LinkedHashMap<>(known);
        all.put(cluster.self(), cluster.own());
        var now = new ClusterConfiguration(cluster.clusterId(), cluster.self(), all);
        if (!now.nodes().equals(ClusterConfiguration.read(file).nodes())) {
            LOG.info("Cluster membership changed; the nodes are now {}", all);
            now.write(file);
        }
    }
}
