/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One of the two clusters that are paired as primary and standby.
 *
 * @param nodes the peer endpoint of each node, from which its standby port is derived
 */
public record Site(UUID cluster, Map<String, NodeAddress> nodes) {
    public Site {
        nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
    }

    public static Site of(ClusterConfiguration cluster) {
        return new Site(cluster.clusterId(), cluster.nodes());
    }

    /** Returns the site of a node that runs with the given peer endpoint. Only a single node may depart from its configuration. */
    public static Site of(ClusterConfiguration cluster, NodeAddress own) {
        return cluster.others().isEmpty() ? new Site(cluster.clusterId(), Map.of(cluster.self(), own)) : of(cluster);
    }
}
