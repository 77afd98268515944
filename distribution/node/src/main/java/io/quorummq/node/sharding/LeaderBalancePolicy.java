/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.sharding;

import java.util.Comparator;
import java.util.List;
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
     * Returns the useful transfers, best first. A transfer is useful if its source leads at least two more shards than
     * its target. Shard 0 never needs to move, and the shards with the fewest tenants go first.
     *
     * @param targets the nodes that may receive the leadership of a shard
     */
    static List<Transfer> transfers(List<LedShard> shards, Function<LedShard, List<String>> targets) {
        var counts = shards.stream().collect(Collectors.groupingBy(LedShard::leader, Collectors.counting()));
        ToLongFunction<String> led = node -> counts.getOrDefault(node, 0L);
        return shards.stream()
                .filter(shard -> shard.shard() > 0)
                .sorted(Comparator.comparingLong((LedShard shard) -> -led.applyAsLong(shard.leader()))
                        .thenComparingInt(LedShard::tenants))
                .flatMap(shard -> targets.apply(shard).stream()
                        .filter(node -> led.applyAsLong(shard.leader()) - led.applyAsLong(node) >= 2)
                        .sorted(Comparator.comparingLong(led))
                        .map(node -> new Transfer(shard.shard(), node)))
                .toList();
    }
}
