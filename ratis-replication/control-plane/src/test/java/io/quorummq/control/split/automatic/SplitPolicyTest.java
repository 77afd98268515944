/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SplitPolicyTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    @Test
    void aShardIsSplitAtTenThousandQueues() {
        assertThat(outcome(new SimulatedShards(3, 8192).with("acme", 0, 10, 9990, 0)))
                .isEmpty();
        assertThat(outcome(large()))
                .isEqualTo("split tenant acme (names from q105 onward) off shard 0"
                        + " (it has 10000 queues; split-queues is 10000)");
    }

    @Test
    void queuesAreSplitOnlyWhileANodeHasNoShardToLead() {
        assertThat(outcome(new SimulatedShards(1, 8192).with("acme", 0, 10, 10_000, 0)))
                .isEmpty();
        assertThat(outcome(new SimulatedShards(1, 1024).with("acme", 0, 10, 7000, 0)))
                .isEmpty();
        assertThat(settle(new SimulatedShards(3, 65_536).with("acme", 0, 100, 100_000, 0)))
                .hasSize(2);
    }

    @Test
    void spreadingIsRecommendedOnlyIfASplitWouldFollow() {
        var whole = large().notSpread().decideAfter(LONG);
        var tiny = new SimulatedShards(3, 100).with("acme", 0, 10, 10_000, 0).notSpread();

        assertThat(whole.step()).isEmpty();
        assertThat(whole.obstacles()).singleElement().asString().contains("quorummq tenant set acme spread=1");
        assertThat(outcome(tiny)).contains("-Xmx").doesNotContain("spread=1");
    }

    @Test
    void movingATenantAwayFromOperatorsIsRecommendedOnlyIfASplitWouldHelp() {
        var roomy = twoTenantsWithOperators(8192).decideAfter(LONG);

        assertThat(roomy.step()).isEmpty();
        assertThat(roomy.obstacles())
                .singleElement()
                .asString()
                .contains("split-queues is 10000", "cut off operators", "'quorummq shard split --tenant acme'");
        assertThat(outcome(twoTenantsWithOperators(100))).contains("-Xmx").doesNotContain("shard split");
    }

    private static SimulatedShards twoTenantsWithOperators(long heapMegabytes) {
        var cluster = new SimulatedShards(3, heapMegabytes);
        cluster.hasOperators = true;
        return cluster.with("default", 0, 10, 5000, 0)
                .with("acme", 0, 10, 5000, 0)
                .notSpread();
    }

    @Test
    void aLargeShardIsSplitIfSomeNodesNeedNotStoreIt() {
        assertThat(outcome(storing(5, 11))).contains("split tenant acme (names from q105 onward)", "split-bytes is");
        assertThat(outcome(storing(5, 9))).isEmpty();
        assertThat(outcome(storing(3, 11))).isEmpty();
    }

    private static SimulatedShards storing(int nodes, long gigabytesPerQueue) {
        var cluster = new SimulatedShards(nodes, 8192);
        cluster.bytesPerName = gigabytesPerQueue << 30;
        return cluster.with("acme", 0, 10, 10, 0);
    }

    @Test
    void nothingIsSplitWhileTheClusterIsDisturbed() {
        assertThat(outcome(large(), cluster -> cluster.isInMaintenance = true)).contains("in maintenance");
        assertThat(outcome(large(), cluster -> cluster.isBackingUp = true)).contains("n1 is writing a backup");
        assertThat(outcome(large(), cluster -> cluster.unreachable = Set.of("n3")))
                .contains("n3 is unreachable");
        assertThat(outcome(large(), cluster -> cluster.addShard("n2", List.of("n1", "n2"))))
                .contains("replicas are being moved or are missing");
    }

    @Test
    void theSeventeenthShardIsNotCreated() {
        var cluster = new SimulatedShards(3, 65_536).with("acme", 0, 10, 10, 1000);
        while (cluster.leaders.size() < 16) {
            cluster.addShard("n2", cluster.nodes);
        }

        assertThat(outcome(cluster)).contains("maximum of 16 shards");
    }

    @Test
    void aSplitMustLeaveEveryShardWithinItsSmallerShareOfTheHeap() {
        var crowded = new SimulatedShards(3, 4096).with("acme", 0, 10, 10_000, 0);
        crowded.addShard("n2", crowded.nodes);
        var tiny = new SimulatedShards(3, 100).with("acme", 0, 10, 10_000, 0);

        assertThat(outcome(crowded.with("other", 1, 10, 9500, 0))).contains("queues-max=9", "would use 9500", "-Xmx");
        assertThat(outcome(large(), cluster -> cluster.connections = 10_000)).contains("connections-max=");
        assertThat(outcome(tiny)).contains("the heap of n1, n2, n3 is too small");
    }

    @Test
    void aShardNearItsQueueLimitIsSplitOnlyIfThatGivesRoom() {
        var threeNodes = new SimulatedShards(3, 1024).with("acme", 0, 100, 6000, 0);
        var sixNodes = new SimulatedShards(6, 1024).with("acme", 0, 100, 6000, 0);

        assertThat(outcome(threeNodes)).contains("its heap allows 7259", "queues-max=3629", "-Xmx");
        assertThat(settle(sixNodes)).hasSize(3);
        assertThat(sixNodes.decideAfter(LONG)).isEqualTo(SplitDecision.NOTHING);
    }

    @Test
    void aQueueLimitThatTheOperatorHasSetCausesNoSplit() {
        var cluster = new SimulatedShards(6, 1024).with("acme", 0, 10, 100, 0);
        cluster.brokerXml.put("queues-max", "100");

        assertThat(outcome(cluster)).isEmpty();
    }

    @Test
    void aLeaderThatStaysBusyIsRelievedByASplitAndThenATransfer() {
        var cluster = busy(3);
        cluster.addShard("n2", cluster.nodes);
        cluster.addShard("n3", cluster.nodes);

        assertThat(cluster.decideAfter(Duration.ofMinutes(9))).isEqualTo(SplitDecision.NOTHING);
        assertThat(settle(cluster))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("split").contains("n1 stays busy at 100%"),
                        second -> assertThat(second).startsWith("transfer the leadership"));
    }

    @Test
    void aShortRestRestartsTheBusyTime() {
        var cluster = busy(3);
        cluster.decideAfter(Duration.ofMinutes(9));
        cluster.with("acme", 0, 10, 10, 500).decideAfter(Duration.ofSeconds(30));

        assertThat(cluster.with("acme", 0, 10, 10, 1000).decideAfter(Duration.ofMinutes(9)))
                .isEqualTo(SplitDecision.NOTHING);
    }

    @Test
    void loadIsNotSplitWithoutAnIdleNode() {
        assertThat(outcome(busy(1))).isEmpty();
        assertThat(outcome(busy(3).with("acme", 0, 10, 10, 3000))).isEmpty();
    }

    @Test
    void loadIsNotSplitIfTheLeadersCannotMove() {
        assertThat(outcome(busy(3), cluster -> cluster.movesLeaders = false)).contains("leader-balance-seconds is 0");
    }

    @Test
    void loadIsNotSplitIfExchangingLeadersIsEnough() {
        var cluster = new SimulatedShards(3, 8192).with("acme", 0, 10, 10, 600).with("other", 1, 10, 10, 400);
        List.of("n1", "n2", "n2", "n3", "n3").forEach(leader -> cluster.addShard(leader, cluster.nodes));

        assertThat(outcome(cluster)).contains("quorummq cluster transfer n2 --shard 1");
    }

    private static SimulatedShards large() {
        return new SimulatedShards(3, 8192).with("acme", 0, 10, 10_000, 0);
    }

    private static SimulatedShards busy(int nodes) {
        return new SimulatedShards(nodes, 8192).with("acme", 0, 10, 10, 1000);
    }

    private static String outcome(SimulatedShards cluster, Consumer<SimulatedShards> change) {
        change.accept(cluster);
        return outcome(cluster);
    }

    /** Describes the next step, or else the obstacles. */
    private static String outcome(SimulatedShards cluster) {
        var decision = cluster.decideAfter(LONG);
        return decision.step().map(SplitDecision.Step::description).orElse(String.join(" ", decision.obstacles()));
    }

    private static List<String> settle(SimulatedShards cluster) {
        var steps = new ArrayList<String>();
        for (var round = 0; round < 10; round++) {
            cluster.decideAfter(LONG).step().ifPresent(step -> {
                steps.add(step.description());
                cluster.perform(step);
                cluster.balance();
            });
        }
        return steps;
    }
}
