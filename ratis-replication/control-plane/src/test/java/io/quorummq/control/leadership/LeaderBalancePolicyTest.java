/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LeaderBalancePolicyTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @Test
    void movesTheShardWithTheFewestTenantsToTheNodeWithTheFewestShards() {
        var shards = List.of(led(0, "n1", 0), led(1, "n1", 5), led(2, "n1", 2), led(3, "n2", 0));

        assertThat(LeaderBalancePolicy.transfers(shards, shard -> NODES))
                .first()
                .isEqualTo(new LeaderBalancePolicy.Transfer(2, "n3"));
        assertThat(LeaderBalancePolicy.transfers(shards, shard -> List.of("n1")))
                .isEmpty();
    }

    @Test
    void everyDistributionOfSixShardsBecomesEvenWithoutMovingShardZero() {
        for (int code = 0; code < 729; code++) {
            var shards = new ArrayList<LeaderBalancePolicy.LedShard>();
            for (int rest = code; shards.size() < 6; rest /= 3) {
                shards.add(led(shards.size(), NODES.get(rest % 3), 1));
            }
            var first = shards.get(0);
            for (int step = 0; step < 4; step++) {
                LeaderBalancePolicy.transfers(shards, shard -> NODES).stream()
                        .findFirst()
                        .ifPresent(transfer -> shards.set(transfer.shard(), led(transfer.shard(), transfer.node(), 1)));
            }

            assertThat(shards)
                    .startsWith(first)
                    .extracting(LeaderBalancePolicy.LedShard::leader)
                    .containsExactlyInAnyOrder("n1", "n1", "n2", "n2", "n3", "n3");
            assertThat(LeaderBalancePolicy.transfers(shards, shard -> NODES)).isEmpty();
        }
    }

    @Test
    void leadershipIsPassedAlongWhenTheIdleNodeHasNoReplicaOfTheBusyNodesShards() {
        var holders = Map.of(1, List.of("n1", "n2"), 2, List.of("n2", "n3"));
        var shards = new ArrayList<>(List.of(led(0, "n1", 1), led(1, "n1", 1), led(2, "n2", 1)));

        for (var expected :
                List.of(new LeaderBalancePolicy.Transfer(2, "n3"), new LeaderBalancePolicy.Transfer(1, "n2"))) {
            assertThat(LeaderBalancePolicy.transfers(shards, shard -> holders.get(shard.shard())))
                    .containsExactly(expected);
            shards.set(expected.shard(), led(expected.shard(), expected.node(), 1));
        }

        assertThat(LeaderBalancePolicy.transfers(shards, shard -> holders.get(shard.shard())))
                .isEmpty();
    }

    private static LeaderBalancePolicy.LedShard led(int shard, String leader, int tenants) {
        return new LeaderBalancePolicy.LedShard(shard, leader, tenants);
    }
}
