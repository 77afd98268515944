/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.NodeReport;
import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests what the planner concludes from the reports. Shard 1 is on n1, n2 and n3, and n4 is empty. */
final class ClusterSurveyTest {
    private static final List<Member> NODES = IntStream.rangeClosed(1, 4)
            .mapToObj(n -> new Member(new UUID(0, n), "n" + n, "host" + n, 7400))
            .toList();
    private static final List<Member> VOTERS = NODES.subList(0, 3);
    private static final Layout LAYOUT = Layout.SINGLE_SHARD.withShard(VOTERS);
    private static final ReplicaMove MOVE =
            new ReplicaMove(1, Optional.of(NODES.get(2)), Optional.of(NODES.get(3)), new UUID(1, 1), "a test");
    private static final Layout MOVING = LAYOUT.withDataShard(1, shard -> shard.withMove(Optional.of(MOVE)));
    private static final ClusterState.Limits LIMITS = new ClusterState.Limits(Duration.ofMinutes(10), 80, 0);

    private final Map<String, NodeReport> reports = new HashMap<>();
    private int backupWriter;

    private void report(int node, UUID replica, boolean isPresent, long term, List<Member> voters) {
        var entry = new NodeReport.ShardEntry(
                1,
                replica,
                isPresent,
                isPresent,
                term,
                0,
                0,
                voters.stream().map(voter -> new NodeReport.Voter(voter, 0, 0)).toList());
        var report =
                new NodeReport(new UUID(0, node), new UUID(2, node), 1, 1, 9, node == backupWriter, List.of(entry));
        reports.put("n" + node, JsonCodec.parse(JsonCodec.bytes(report), NodeReport.class));
    }

    private ClusterSurvey survey(Layout layout) {
        return new ClusterSurvey(layout, NODES, reports);
    }

    @Test
    void leaderOfAnEarlierTermIsIgnored() {
        report(1, new UUID(0, 1), true, 5, VOTERS);
        assertThat(survey(LAYOUT).leader(1)).isPresent();

        report(2, new UUID(0, 2), true, 6, List.of());
        assertThat(survey(LAYOUT).leader(1)).isEmpty();
    }

    @Test
    void replicaIsLostOnlyIfItsNodeSaysSoOrHasLeftTheCluster() {
        report(1, new UUID(0, 1), true, 5, VOTERS);
        assertThat(survey(LAYOUT).replicas(1)).noneMatch(ClusterState.Replica::isLost);
        assertThat(new ClusterSurvey(LAYOUT, NODES.subList(0, 2), reports).replicas(1))
                .extracting(ClusterState.Replica::isLost)
                .containsExactly(false, false, true);

        report(2, new UUID(0, 2), false, 0, List.of());
        report(3, new UUID(7, 7), true, 0, List.of());
        assertThat(survey(LAYOUT).replicas(1))
                .extracting(ClusterState.Replica::isLost)
                .containsExactly(false, true, true);
    }

    @Test
    void moveStaysInTheLayoutUntilTheShardHasMadeIt() {
        assertThat(survey(MOVING).followed(MOVING)).as("without a leader").isEqualTo(MOVING);
        report(1, new UUID(0, 1), true, 5, VOTERS);
        assertThat(survey(MOVING).followed(MOVING)).isEqualTo(MOVING);

        report(1, new UUID(0, 1), true, 5, MOVE.applyTo(VOTERS).orElseThrow());

        assertThat(List.of(MOVING, LAYOUT))
                .as("the move is running, or was aborted too late")
                .map(layout -> survey(layout).followed(layout).dataShard(1))
                .allMatch(shard -> shard.move().isEmpty() && shard.holders().equals(List.of("n1", "n2", "n4")));
    }

    @Test
    void removalEndsIfAnAbortedOneHasTakenEffectInstead() {
        var removal = new ReplicaMove(1, Optional.of(NODES.get(0)), Optional.empty(), new UUID(1, 2), "a test");
        var removing =
                Layout.SINGLE_SHARD.withShard(NODES).withDataShard(1, shard -> shard.withMove(Optional.of(removal)));
        report(2, new UUID(0, 2), true, 5, VOTERS);

        assertThat(removing.dataShard(1).moveFor(NODES)).contains(removal);
        assertThat(removing.dataShard(1).moveFor(VOTERS)).isEmpty();
        assertThat(survey(removing).followed(removing).moves()).isEmpty();
    }

    @Test
    void runningBackupReachesThePlanner() {
        backupWriter = 2;
        report(1, new UUID(0, 1), true, 5, VOTERS);
        report(2, new UUID(0, 2), true, 5, List.of());

        var state = new PlannerMemory(LIMITS, () -> 0).observe(survey(LAYOUT), 0);

        assertThat(state.backupWriters()).containsExactly("n2");
    }

    @Test
    void moveEndsIfItsTargetHasLostTheNewReplica() {
        report(4, MOVE.replica(), false, 0, List.of());

        assertThat(survey(MOVING).followed(MOVING).moves()).isEmpty();
    }

    @Test
    void announcedShutdownIsForgottenWhenAnotherProcessReports() {
        report(3, new UUID(0, 3), true, 5, List.of());
        var stopping = LAYOUT.withPolicy(policy -> policy.withStopped("n3", Optional.of(new UUID(2, 3))));
        var restarted = LAYOUT.withPolicy(policy -> policy.withStopped("n3", Optional.of(new UUID(9, 9))));

        assertThat(survey(stopping).followed(stopping)).isEqualTo(stopping);
        assertThat(survey(restarted).followed(restarted).policy().stopped()).isEmpty();
    }

    @Test
    void newPlannerCountsTheSilenceOfANodeAnew() {
        var nanos = new AtomicLong();
        var first = new PlannerMemory(LIMITS, nanos::get);
        first.observe(survey(LAYOUT), 0);
        nanos.addAndGet(Duration.ofMinutes(11).toNanos());

        assertThat(first.observe(survey(LAYOUT), 0).nodes().get(0).silence()).hasMinutes(11);
        assertThat(new PlannerMemory(LIMITS, nanos::get)
                        .observe(survey(LAYOUT), 0)
                        .nodes()
                        .get(0)
                        .silence())
                .isPositive()
                .isLessThan(Duration.ofSeconds(1));
    }
}
