/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.SplitStep;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LayoutFormatTest {
    private static final TenantName ACME = new TenantName("acme");
    private static final List<Member> FOUNDERS = List.of(
            new Member(new UUID(0, 1), "n1", "10.0.0.1", 7400), new Member(new UUID(0, 2), "n2", "fd00::2", 7401));

    @Test
    void storedFormIsStable() {
        var layout = Layout.SINGLE_SHARD.withShard(FOUNDERS).withTenant(ACME, 1);
        var text = "revision 2\n"
                + "shard 1 n1/00000000-0000-0000-0000-000000000001/10.0.0.1:7400"
                + " n2/00000000-0000-0000-0000-000000000002/[fd00::2]:7401\n"
                + "tenant acme 1\n";

        assertThat(LayoutFormat.text(layout)).isEqualTo(text);
        assertThat(LayoutFormat.parse(text)).isEqualTo(layout);
    }

    @Test
    void splitReservesItsShardUntilItIsDoneOrCancelled() {
        var split = new ShardSplit(
                1, ACME, 0, 1, SplitStep.COPYING, FOUNDERS, "", Optional.empty(), ShardSplit.Trigger.MANUAL);
        var copying = Layout.SINGLE_SHARD.withSplit(split);
        var done = copying.withSplitDone("c0ffee");
        var cancelled = copying.withSplit(split.cancelled("two\nlines with spaces"));

        assertThatThrownBy(() -> copying.withShard(FOUNDERS)).hasMessageContaining("is running");
        assertThat(cancelled.withShard(FOUNDERS).dataShard(1).initialHash()).isEmpty();
        assertThat(LayoutFormat.text(done)).contains("\ncopy 1 c0ffee\ntenant acme 1\nsplit 1 acme 0 1 done n1/");
        assertThat(List.of(copying, done, cancelled))
                .allSatisfy(layout -> assertThat(LayoutFormat.parse(LayoutFormat.text(layout)))
                        .isEqualTo(layout));
    }

    @Test
    void splitOfARangeLeavesTheHomeAndIsStored() {
        var range = Optional.of(NameRange.ofPrefix("eu/a b"));
        var split = new ShardSplit(1, ACME, 1, 2, SplitStep.COPYING, FOUNDERS, "", range, ShardSplit.Trigger.AUTOMATIC);
        var done = Layout.SINGLE_SHARD
                .withShard(FOUNDERS)
                .withTenant(ACME, 1)
                .withSplit(split)
                .withSplitDone("c0ffee");

        assertThat(done.shardOf(ACME, "EU/a bc")).isEqualTo(2);
        assertThat(done.shardOf(ACME, "us")).isEqualTo(1);
        assertThat(done.tenantsOn(2)).containsExactly(ACME);
        assertThat(done.withoutTenant(ACME).shardsOf(ACME)).containsExactly(0);
        assertThat(LayoutFormat.parse(LayoutFormat.text(done))).isEqualTo(done);
    }

    @Test
    void placementIsStored() {
        var id = new UUID(0, 9);
        var move = new ReplicaMove(1, Optional.empty(), Optional.of(FOUNDERS.get(1)), id, "a copy is missing");
        var layout = Layout.SINGLE_SHARD
                .withShard(FOUNDERS)
                .withDataShard(
                        1, shard -> shard.withHolders(List.of("n3", "n1")).withMove(Optional.of(move)))
                .withPolicy(policy -> policy.withCopies(3)
                        .withMaintenanceEnd(17)
                        .withZone("n1", Optional.of("a"))
                        .withDraining("n3", true)
                        .withStopped("n4", Optional.of(id)));

        assertThat(LayoutFormat.text(layout).lines())
                .contains("copies 3", "maintenance 17", "zone n1 a", "draining n3", "stopped n4 " + id)
                .contains("replicas 1 n1 n3")
                .contains("move 1 - n2/" + new UUID(0, 2) + "/[fd00::2]:7401 " + id + " a copy is missing");
        assertThat(LayoutFormat.parse(LayoutFormat.text(layout))).isEqualTo(layout);
    }

    @Test
    void shardsOfANewClusterGoToTheNodesInTurn() {
        var nodes = IntStream.rangeClosed(1, 6)
                .mapToObj(n -> new Member(new UUID(0, n), "n" + n, "10.0.0." + n, 7400))
                .toList();

        var layout =
                Layout.SINGLE_SHARD.withPolicy(policy -> policy.withCopies(3)).withShardCount(7, nodes);

        assertThat(layout.dataShards()).allMatch(shard -> shard.holders().size() == 3);
        assertThat(nodes).allMatch(node -> layout.replicaCountOn(node.label()) == 3);
        assertThat(Layout.SINGLE_SHARD.withShardCount(2, nodes).dataShard(1).holders())
                .as("the replicas in an upgraded cluster")
                .hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "revision x", "revision 1\ntenant acme 1", "revision 1\nshard 1 n1", "revision 1\nzone a"})
    void damagedTextIsRejected(String text) {
        assertThatThrownBy(() -> LayoutFormat.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void numberOfShardsIsLimited() {
        var full = Layout.SINGLE_SHARD.withShardCount(16, FOUNDERS);

        assertThatThrownBy(() -> full.withShard(FOUNDERS)).hasMessageContaining("17 shards; allowed: at most 16");
    }
}
