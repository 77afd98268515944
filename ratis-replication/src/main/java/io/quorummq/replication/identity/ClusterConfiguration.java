/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableFile;
import io.quorummq.replication.peer.NodeAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The contents of {@code etc/cluster.properties}: the cluster ID, this node's label (a name such as {@code n1}), and
 * the peer endpoints of all nodes in file order.
 */
public record ClusterConfiguration(UUID clusterId, String self, Map<String, NodeAddress> nodes) {
    /** The maximum number of nodes. All of them vote in shard 0, whose writes would slow down with more. */
    public static final int NODES_MAX = 15;

    private static final int VERSION = 1;
    private static final String CLUSTER = "cluster.id";
    private static final String SELF = "node.id";
    private static final String NODE = "node.";
    private static final String COMMENT =
            "The cluster of this node: node.id is the node itself, node.<id> where each listens for the others.";

    /**
     * Makes a defensive copy of the map, and rejects a cluster that lacks this node or has two nodes with the same
     * endpoint.
     */
    public ClusterConfiguration {
        nodes = Collections.unmodifiableMap(new LinkedHashMap<>(nodes));
        NodeLabel.checked(self);
        if (!nodes.containsKey(self)) {
            throw new IllegalArgumentException(SELF + "=" + self + ", but there is no " + NODE + self
                    + "; allowed: one of " + String.join(", ", nodes.keySet()));
        }
        if (nodes.size() > NODES_MAX) {
            throw new IllegalArgumentException(nodes.size() + " nodes; allowed: 1 to " + NODES_MAX);
        }
        var labels = new LinkedHashMap<NodeAddress, String>();
        nodes.forEach((label, address) -> {
            var other = labels.put(address, NodeLabel.checked(label));
            if (other != null) {
                throw new IllegalArgumentException(NODE + other + " and " + NODE + label + " are both " + address
                        + "; each node needs its own endpoint");
            }
        });
    }

    /** Reads the configuration. Throws if the file is missing or invalid. */
    public static ClusterConfiguration read(Path file) {
        var text = new DurableFile(file)
                .read()
                .orElseThrow(() -> new ConfigurationException(
                        file + " is missing: restore it, or copy another node's and change " + SELF));
        var values = KeyValueParser.parse(file.toString(), text).upToVersion(VERSION);
        var clusterId = values.uuid(CLUSTER);
        var self = values.label(SELF);
        var nodes = values.byLabel(NODE, "HOST:PORT with a port from 1 to 65535", NodeAddress::of);
        values.rejectUnknownKeys();
        try {
            return new ClusterConfiguration(clusterId, self, nodes);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(file + ": " + e.getMessage(), e);
        }
    }

    /** Writes the configuration. The file is durable when this method returns. */
    public void write(Path file) {
        var values = KeyValueParser.ofVersion(VERSION);
        values.put(CLUSTER, clusterId.toString());
        values.put(SELF, self);
        nodes.forEach((label, address) -> values.put(NODE + label, address.toString()));
        new DurableFile(file).write(KeyValueParser.text(COMMENT, values));
    }

    /** Returns the endpoint on which this node listens. */
    public NodeAddress own() {
        return address(self);
    }

    /** Returns the endpoint of a node. Throws if the node is not in the configuration. */
    public NodeAddress address(String label) {
        var address = nodes.get(label);
        if (address == null) {
            throw new IllegalArgumentException(
                    "there is no node " + label + "; allowed: one of " + String.join(", ", nodes.keySet()));
        }
        return address;
    }

    /** Returns all nodes except this one. */
    public Map<String, NodeAddress> others() {
        var others = new LinkedHashMap<>(nodes);
        others.remove(self);
        return others;
    }

    /** Returns the configuration of the same cluster for another of its nodes. */
    public ClusterConfiguration of(String label) {
        return new ClusterConfiguration(clusterId, label, nodes);
    }

    /** Returns a copy in which the given node is added or has a new endpoint. */
    public ClusterConfiguration with(String label, NodeAddress address) {
        var changed = new LinkedHashMap<>(nodes);
        changed.put(label, address);
        return new ClusterConfiguration(clusterId, self, changed);
    }

    /** Returns a copy without the given node, which must not be this node. */
    public ClusterConfiguration without(String label) {
        var changed = new LinkedHashMap<>(nodes);
        changed.remove(label);
        return new ClusterConfiguration(clusterId, self, changed);
    }
}
