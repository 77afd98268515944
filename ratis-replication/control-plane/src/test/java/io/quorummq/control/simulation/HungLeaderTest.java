/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.Call;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a command whose call to a shard's leader fails only long after that leader has been replaced. */
class HungLeaderTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void configurationIsDeployedOnTheSuccessor() {
        var loop = new EventLoop(1);
        var cluster = new SimulatedCluster(loop);
        cluster.nodes.forEach(SimulatedNode::start);
        loop.runFor(LIMIT);
        var coordinator = leaderOf(cluster, 0);
        assertThat(completed(loop, coordinator.shards.execute(0, Call.of(AdminCommands.SHARD_ADD)))
                        .shard())
                .isPositive();
        loop.runFor(LIMIT);
        var hanging = leaderOf(cluster, 1);
        assertThat(hanging).isNotSameAs(coordinator);

        var applied = coordinator.shards.execute(
                0,
                Call.of(
                        AdminCommands.CONFIG_APPLY,
                        new ConfigApplyRequest(SimulatedSettings.xml(1), "n1", 0, true, null)));
        loop.runUntil(() -> coordinator.revisions.current().isPresent(), LIMIT);
        hanging.scheduler.pause(LIMIT);

        assertThat(completed(loop, applied).faults()).isEmpty();
    }

    private static SimulatedProcess leaderOf(SimulatedCluster cluster, int shard) {
        return cluster.group(shard).leader().orElseThrow().node.process().orElseThrow();
    }

    private static <T> T completed(EventLoop loop, CompletableFuture<T> response) {
        loop.runUntil(response::isDone, LIMIT);
        assertThat(response).isDone();
        return response.join();
    }
}
