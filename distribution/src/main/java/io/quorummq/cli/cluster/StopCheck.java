/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.core.ConfigurationException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tells whether every shard in which a node votes keeps an up-to-date majority without that node.
 *
 * @param risks the reason for each shard that may not, by shard number
 */
record StopCheck(String node, Map<String, String> risks) {
    /** A replica with any other role counts as a voter, including one that is unreachable or closed. */
    private static final Set<String> NON_VOTING_ROLES = Set.of(ReplicaStatus.JOINING, "removed");

    /** Checks a node, or throws {@link ConfigurationException} if the cluster has no such node. */
    static StopCheck of(ClusterStatus status, String node) {
        if (status.replicas(node).findAny().isEmpty()) {
            var known = status.shards().get(0).replicas().stream()
                    .map(ReplicaStatus::id)
                    .distinct()
                    .toList();
            throw new ConfigurationException(
                    "there is no node " + node + "; allowed: one of " + String.join(", ", known));
        }
        var risks = new LinkedHashMap<String, String>();
        status.shards().forEach(shard -> risk(shard, node).ifPresent(reason -> risks.put(shard.shard(), reason)));
        return new StopCheck(node, risks);
    }

    private static Optional<String> risk(ShardStatus shard, String node) {
        if (shard.replicas().isEmpty()) {
            return Optional.of("did not report its replicas");
        }
        var voters = shard.replicas().stream()
                .filter(replica -> !NON_VOTING_ROLES.contains(replica.role()))
                .toList();
        if (voters.stream().noneMatch(replica -> replica.id().equals(node))) {
            return Optional.empty();
        }
        if (shard.leader() == null) {
            return Optional.of("has no leader");
        }
        var remaining = voters.stream()
                .filter(replica -> !replica.id().equals(node) && replica.isUpToDate())
                .count();
        var majority = voters.size() / 2 + 1;
        return remaining >= majority
                ? Optional.empty()
                : Optional.of("would have " + remaining + " of " + voters.size() + " replicas up to date, and needs "
                        + majority);
    }

    boolean isSafe() {
        return risks.isEmpty();
    }

    void print(PrintWriter out) {
        out.println(node + (isSafe() ? " can be stopped safely" : " cannot be stopped safely:"));
        risks.forEach((shard, reason) -> out.println("  shard " + shard + " " + reason));
    }

    /** Returns the members of the JSON form. */
    Map<String, Object> members() {
        var members = new LinkedHashMap<String, Object>();
        members.put("node", node);
        members.put("safe", isSafe());
        members.put("shards", List.copyOf(risks.keySet()));
        return members;
    }
}
