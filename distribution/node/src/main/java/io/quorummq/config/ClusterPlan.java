/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.NodeLabel;
import io.quorummq.replication.peer.NodeAddress;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The specification of a new cluster: the endpoint of each node, whether the nodes authenticate each other with TLS
 * certificates, and the number of shards.
 */
public record ClusterPlan(Map<String, PlannedNode> nodes, boolean isTls, int shards) {
    private static final String LOOPBACK = "127.0.0.1";

    /** The peer endpoint and the other ports of a planned node. */
    public record PlannedNode(NodeAddress address, PortSettings ports) {}

    /**
     * Copies the map and rejects nodes that could not reach each other. TLS is always enabled if the nodes are not on
     * loopback addresses, or if this system cannot identify local users.
     */
    public ClusterPlan {
        if (shards < 1 || shards > ReplicationSettings.SHARDS_MAX) {
            throw new ConfigurationException(
                    "--shards " + shards + "; allowed: 1 to " + ReplicationSettings.SHARDS_MAX);
        }
        nodes = Collections.unmodifiableMap(new LinkedHashMap<>(nodes));
        var addresses = new LinkedHashMap<NodeAddress, String>();
        nodes.forEach((label, node) -> {
            var other = addresses.put(node.address(), label);
            if (other != null) {
                throw new ConfigurationException("nodes " + other + " and " + label + " both use " + node.address()
                        + "; each node needs its own endpoint");
            }
        });
        requireReachable(addresses);
        isTls = isTls
                || !SocketOwners.isSupported()
                || addresses.keySet().stream().anyMatch(address -> !isLoopback(address));
    }

    /** Plans a cluster with one shard. */
    public ClusterPlan(Map<String, PlannedNode> nodes, boolean isTls) {
        this(nodes, isTls, 1);
    }

    public ClusterPlan withShards(int count) {
        return new ClusterPlan(nodes, isTls, count);
    }

    /** Plans a single node on this machine. */
    public static ClusterPlan singleNode(PortSettings ports, boolean isTls) {
        return onThisMachine(1, ports, isTls);
    }

    /**
     * Plans the nodes n1, n2 and so on, all on this machine. The port numbers increase by one from each node to the
     * next.
     */
    public static ClusterPlan onThisMachine(int count, PortSettings ports, boolean isTls) {
        if (count < 1 || count > ClusterConfiguration.NODES_MAX) {
            throw new ConfigurationException("--nodes " + count + "; allowed: 1 to " + ClusterConfiguration.NODES_MAX);
        }
        var nodes = new LinkedHashMap<String, PlannedNode>();
        for (int i = 0; i < count; i++) {
            var own = ports.onNode(i);
            nodes.put("n" + (i + 1), new PlannedNode(new NodeAddress(LOOPBACK, raftPort(own)), own));
        }
        return new ClusterPlan(nodes, isTls);
    }

    /**
     * Plans nodes that run on separate machines.
     *
     * @param texts one {@code ID=HOST} or {@code ID=HOST:PORT} per node
     */
    public static ClusterPlan onMachines(List<String> texts, PortSettings ports, boolean isTls) {
        if (texts.size() > ClusterConfiguration.NODES_MAX) {
            throw new ConfigurationException(
                    "--node was given " + texts.size() + " times; allowed: 1 to " + ClusterConfiguration.NODES_MAX);
        }
        var nodes = new LinkedHashMap<String, PlannedNode>();
        for (var text : texts) {
            var node = NodeOption.of("--node", text, raftPort(ports));
            if (nodes.put(node.label(), new PlannedNode(node.address(), ports)) != null) {
                throw new ConfigurationException("--node " + text + ": duplicate node ID " + node.label());
            }
        }
        return new ClusterPlan(nodes, isTls);
    }

    /** Returns the Raft port. It must be known in advance, because it is written to the configuration of every node. */
    private static int raftPort(PortSettings ports) {
        var port = ports.number(Port.RAFT, Port.RAFT.defaultNumber());
        if (port == 0) {
            throw new ConfigurationException(
                    "--raft-port 0: the nodes need a fixed port in etc/cluster.properties to find each"
                            + " other; allowed: 1 to 65535 (for a single node, 'run --raft-port 0' picks a free"
                            + " port)");
        }
        return port;
    }

    static boolean isLoopback(NodeAddress address) {
        return new HostName(address.host()).isLoopback();
    }

    /**
     * Rejects a mix of loopback and other endpoints, because a node on loopback is reachable only from its own machine.
     */
    static void requireReachable(Map<NodeAddress, String> nodes) {
        var onLoopback = nodes.keySet().stream().filter(ClusterPlan::isLoopback).findFirst();
        var elsewhere =
                nodes.keySet().stream().filter(address -> !isLoopback(address)).findFirst();
        if (onLoopback.isPresent() && elsewhere.isPresent()) {
            throw new ConfigurationException("node " + nodes.get(onLoopback.get()) + " at " + onLoopback.get()
                    + " cannot be reached by node " + nodes.get(elsewhere.get()) + " at " + elsewhere.get()
                    + "; allowed: all nodes on loopback, or none");
        }
    }

    Map<String, NodeAddress> addresses() {
        var addresses = new LinkedHashMap<String, NodeAddress>();
        nodes.forEach((label, node) -> addresses.put(NodeLabel.checked(label), node.address()));
        return addresses;
    }
}
