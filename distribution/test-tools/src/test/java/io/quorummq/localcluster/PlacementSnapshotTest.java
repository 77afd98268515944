/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.protocol.PlacementStatus.MoveEntry;
import io.quorummq.control.protocol.PlacementStatus.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlacementSnapshotTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");

    /** The first column has the data shards of n1 to n4. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        12,12,1,2 | running  |
        12,12,12, | running  | the nodes have between 0 and 2 replicas
        12,12,12, | draining |
        12,12,12, | down     |
        12,12,1,2 | draining | n4 is down or draining, but still has a replica or is a leader
        12,12,1,2 | down     | n4 is down or draining, but still has a replica or is a leader
        12,12,1,2 | starting | n4 is not a responding member
        12,1,1,2  | running  | shard 2 has the voters [n1, n4]
        1,1,1,    | running  | shard 2 has the voters []
        1,12,12,2 | running  | shard 2 has no leader
        """)
    void placementIsSettledOnlyWhenNothingIsLeftToDo(String shards, String stateOfN4, String reason) {
        var snapshot = snapshot(nodes(shards, stateOfN4), List.of(), List.of());

        var running = stateOfN4.equals("down") ? NODES.subList(0, 3) : NODES;

        assertThat(snapshot.unsettledReason(running).orElse(null)).isEqualTo(reason);
    }

    @Test
    void movesAndMissingCopiesKeepThePlacementUnsettled() {
        var nodes = nodes("12,12,1,2", "running");
        var move = new MoveEntry(1, "n1", "n4", "n1 is being drained", 0, 0);

        assertThat(snapshot(nodes, List.of(move), List.of()).unsettledReason(NODES))
                .isPresent();
        assertThat(snapshot(nodes, List.of(), List.of(2)).unsettledReason(NODES))
                .contains("shards [2] are under-replicated");
    }

    @Test
    void shardThatASplitAddedIsIncluded() {
        var snapshot = snapshot(nodes("123,12,13,23", "running"), List.of(), List.of());

        assertThat(snapshot.dataShards()).containsExactly(1, 2, 3);
        assertThat(snapshot.votersOf(3)).containsExactly("n1", "n3", "n4");
        assertThat(snapshot.votersOf(0)).isEqualTo(NODES);
    }

    /** Returns four nodes, of which n1 is the leader of all its shards. */
    private static List<NodeEntry> nodes(String shards, String stateOfN4) {
        var nodes = new ArrayList<NodeEntry>();
        for (var digits : shards.split(",", -1)) {
            var label = NODES.get(nodes.size());
            var state = label.equals("n4") ? stateOfN4 : "running";
            var own = digits.chars().mapToObj(digit -> digit - '0').toList();
            var silence = state.equals("down") || state.equals("starting") ? 9 : 0;
            nodes.add(new NodeEntry(
                    label, null, state.equals("draining"), silence, own, nodes.isEmpty() ? own : List.of()));
        }
        return nodes;
    }

    private static PlacementSnapshot snapshot(
            List<NodeEntry> nodes, List<MoveEntry> planned, List<Integer> underReplicated) {
        return new PlacementSnapshot(
                new PlacementStatus(3, 0, nodes, List.of(), planned, List.of(), underReplicated), 3);
    }
}
