/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.protocol.PlacementStatus.NodeEntry;
import io.quorummq.localcluster.PlacementSnapshot;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MoveTallyTest {
    private final MoveTally tally = new MoveTally(shardOn("n1", "n2", "n3"));

    @Test
    void moveCountsOnceEvenIfAnOutdatedSnapshotFollows() {
        tally.observe(shardOn("n1", "n2", "n4"));
        tally.observe(shardOn("n1", "n2", "n3"));
        tally.observe(shardOn("n1", "n2", "n4"));

        assertThat(tally.moved()).isEqualTo(1);
        assertThat(tally.shortfall()).isEmpty();
    }

    @Test
    void replicaThatMovesTwiceCountsTwice() {
        tally.observe(shardOn("n1", "n2", "n4"));
        tally.observe(shardOn("n1", "n2", "n5"));

        assertThat(tally.moved()).isEqualTo(2);
        assertThat(tally.targets()).containsExactly("n4", "n5");
    }

    @Test
    void missingVoterIsRememberedAfterTheShardHasRecovered() {
        tally.observe(shardOn("n1", "n2"));
        tally.observe(shardOn("n1", "n2", "n4"));

        assertThat(tally.shortfall()).contains("shard 1 had only the voters [n1, n2]");
    }

    private static PlacementSnapshot shardOn(String... voters) {
        var nodes = Stream.of(voters)
                .map(node -> new NodeEntry(node, null, false, 0, List.of(1), List.of()))
                .toList();
        return new PlacementSnapshot(new PlacementStatus(3, 0, nodes, List.of(), List.of(), List.of(), List.of()), 2);
    }
}
