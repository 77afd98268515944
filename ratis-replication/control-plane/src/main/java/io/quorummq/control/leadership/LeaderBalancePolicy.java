/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Chooses the leadership transfer that spreads the leaders more evenly over the nodes. */
final class LeaderBalancePolicy {
    private LeaderBalancePolicy() {}

    /** A shard, the node that is its leader, and the number of its tenants. */
    record LedShard(int shard, String leader, int tenants) {}

    /** A transfer of a shard's leadership to a node. */
    record Transfer(int shard, String node) {}

    /**
     * Returns the useful transfers, best first. A transfer is useful if it ends the shortest chain of transfers from a
     * node to one that leads at least two shards fewer. Shard 0 never needs to move, and the shards with the fewest
     * tenants go first.
     *
     * @param targets the nodes that may receive the leadership of a data shard
     */
    static List<Transfer> transfers(List<LedShard> shards, Function<LedShard, List<String>> targets) {
        var counts = shards.stream().collect(Collectors.groupingBy(LedShard::leader, Collectors.counting()));
        ToLongFunction<String> led = node -> counts.getOrDefault(node, 0L);
        var movable = shards.stream()
                .filter(shard -> shard.shard() > 0)
                .sorted(Comparator.comparingLong((LedShard shard) -> -led.applyAsLong(shard.leader()))
                        .thenComparingInt(LedShard::tenants))
                .toList();
        // For each node, the highest count of a node from which a chain of the current length reaches it.
        var surplus = new HashMap<>(counts);
        for (var length = 1; length <= counts.size(); length++) {
            var useful = movable.stream()
                    .flatMap(shard -> targets.apply(shard).stream()
                            .filter(node -> !node.equals(shard.leader())
                                    && surplus.getOrDefault(shard.leader(), 0L) - led.applyAsLong(node) >= 2)
                            .sorted(Comparator.comparingLong(led))
                            .map(node -> new Transfer(shard.shard(), node)))
                    .toList();
            if (!useful.isEmpty()) {
                return useful;
            }
            var shorter = Map.copyOf(surplus);
            movable.forEach(shard -> targets.apply(shard)
                    .forEach(node -> surplus.merge(node, shorter.getOrDefault(shard.leader(), 0L), Math::max)));
        }
        return List.of();
    }
}
