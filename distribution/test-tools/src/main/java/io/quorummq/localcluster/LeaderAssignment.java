/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Chooses a leader among the voters of each shard, so that the busiest node leads as few shards as possible. */
final class LeaderAssignment {
    private final List<List<String>> voters;
    private final Map<Integer, String> leaders = new TreeMap<>();
    private int shardsPerNodeMax = 1;

    private LeaderAssignment(List<List<String>> voters) {
        this.voters = voters;
    }

    /** Returns the label of each shard's leader, given the labels of each shard's voters. */
    static List<String> of(List<List<String>> voters) {
        if (voters.stream().anyMatch(List::isEmpty)) {
            throw new IllegalArgumentException("cannot choose leaders because a shard has no voters: " + voters);
        }
        var assignment = new LeaderAssignment(voters);
        // Shard 0 is last, so that the data shards are also spread evenly by themselves.
        for (var turn = 1; turn <= voters.size(); turn++) {
            while (!assignment.assign(turn % voters.size(), new HashSet<>())) {
                assignment.shardsPerNodeMax++;
            }
        }
        return List.copyOf(assignment.leaders.values());
    }

    /** Gives the shard a leader, if necessary by giving other shards different ones. Changes nothing if it fails. */
    private boolean assign(int shard, Set<String> visited) {
        var leastBusyFirst = voters.get(shard).stream()
                .sorted(Comparator.comparingInt(node -> ledBy(node).size()))
                .toList();
        for (var node : leastBusyFirst) {
            if (visited.add(node) && (ledBy(node).size() < shardsPerNodeMax || relieve(node, visited))) {
                leaders.put(shard, node);
                return true;
            }
        }
        return false;
    }

    private boolean relieve(String node, Set<String> visited) {
        for (int shard : ledBy(node)) {
            if (assign(shard, visited)) {
                return true;
            }
        }
        return false;
    }

    private List<Integer> ledBy(String node) {
        return leaders.entrySet().stream()
                .filter(leader -> leader.getValue().equals(node))
                .map(Map.Entry::getKey)
                .toList();
    }
}
