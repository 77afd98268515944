/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.core.ConfigurationException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StopCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            leader                                      | false
            leader follower                             | false
            leader follower follower                    | true
            leader follower behind                      | false
            follower leader unknown                     | false
            follower leader none                        | false
            unknown leader follower                     | true
            behind leader follower                      | true
            follower leader unknown joining             | false
            follower leader follower joining            | true
            follower leader follower removed            | true
            joining leader follower unknown             | true
            follower leader follower unknown            | false
            follower leader follower follower unknown   | true
            follower leader follower unknown unknown    | false
            follower follower follower                  | false
            """)
    void firstNodeCanStopOnlyIfAnUpToDateMajorityRemains(String roles, boolean isSafe) {
        assertThat(StopCheck.of(status(roles), "n1").isSafe()).isEqualTo(isSafe);
    }

    @Test
    void onlyShardsInWhichTheNodeVotesAreAtRisk() {
        var status = status(
                "leader follower follower follower unknown",
                "follower leader - - unknown",
                "- - leader follower unknown",
                "- follower - unknown unknown");

        assertThat(StopCheck.of(status, "n1").risks()).containsOnlyKeys("1");
    }

    @Test
    void shardThatReportsNoReplicasIsAtRisk() {
        assertThat(StopCheck.of(status("leader follower follower", "-"), "n1").risks())
                .containsOnlyKeys("1");
    }

    @Test
    void unknownNodeIsRejected() {
        assertThatThrownBy(() -> StopCheck.of(status("leader follower"), "n9"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("there is no node n9; allowed: one of n1, n2");
    }

    /** Takes for each shard the roles of n1, n2 and so on. A hyphen stands for a node without a replica. */
    static ClusterStatus status(String... shards) {
        return new ClusterStatus(
                "c",
                IntStream.range(0, shards.length)
                        .mapToObj(number -> shard(number, Arrays.asList(shards[number].split(" ", -1))))
                        .toList(),
                List.of(),
                4);
    }

    private static ShardStatus shard(int number, List<String> roles) {
        var replicas = IntStream.range(0, roles.size())
                .filter(index -> !roles.get(index).equals("-"))
                .mapToObj(index -> replica(index + 1, roles.get(index)))
                .toList();
        var leader = roles.contains("leader") ? "n" + (roles.indexOf("leader") + 1) : null;
        return new ShardStatus(Integer.toString(number), leader, 1, replicas);
    }

    private static ReplicaStatus replica(int node, String role) {
        var lag = switch (role) {
            case "behind" -> 5000;
            case "unknown", "none" -> -1;
            default -> 0;
        };
        return new ReplicaStatus(
                "n" + node,
                new UUID(0, node).toString(),
                "h:1",
                role.equals("behind") ? "follower" : role,
                5,
                5,
                lag,
                0,
                null,
                "ok",
                4,
                null);
    }
}
