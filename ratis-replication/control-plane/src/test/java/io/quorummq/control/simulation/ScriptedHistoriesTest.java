/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.AdminRequests.DrainRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Provokes orders of events that random histories reach too rarely. */
class ScriptedHistoriesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void configurationIsDeployedOnTheSuccessorOfALeaderThatHangs() {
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

    @Test
    void unreadableRecordOnShardZeroKeepsItsTenantInPlaceAndIsRebuilt() {
        var loop = new EventLoop(1);
        var cluster = new SimulatedCluster(loop);
        cluster.nodes.forEach(SimulatedNode::start);
        loop.runFor(LIMIT);
        completed(loop, leaderOf(cluster, 0).shards.execute(0, Call.of(AdminCommands.SHARD_ADD)));
        loop.runFor(LIMIT);
        var leader = leaderOf(cluster, 0);
        var acme = new Tenant(new TenantName("acme"), Map.of());
        completed(loop, leader.tenants.create(acme, OptionalInt.of(1)).toCompletableFuture());
        var engine = SimulatedEngine.of(leader.shards.metadata().serving().orElseThrow());
        var original = engine.get(acme.name());

        completed(
                loop, engine.ownership().repair(Tenant.unreadable(acme.name())).toCompletableFuture());
        loop.runFor(LIMIT.multipliedBy(2));

        assertThat(leader.layout.current().shardOf(acme.name())).isOne();
        completed(loop, leader.tenants.create(acme, OptionalInt.empty()).toCompletableFuture());
        assertThat(engine.get(acme.name())).isEqualTo(original);
    }

    @Test
    void featureLevelWaitsForAShardThatTheNewVersionCannotLoad() {
        var loop = new EventLoop(1);
        var cluster = new SimulatedCluster(loop);
        cluster.nodes.forEach(SimulatedNode::start);
        loop.runFor(LIMIT);
        completed(loop, leaderOf(cluster, 0).shards.execute(0, Call.of(AdminCommands.SHARD_ADD)));
        loop.runFor(LIMIT);

        cluster.nodes.forEach(SimulatedNode::crash);
        cluster.isUpgraded = true;
        cluster.unloadableShards.add(1);
        cluster.nodes.forEach(SimulatedNode::start);
        loop.runFor(LIMIT);

        var status = AdminCommands.status(false);
        assertThat(completed(loop, leaderOf(cluster, 0).shards.execute(0, status))
                        .warnings())
                .singleElement()
                .asString()
                .contains("stays at 1 until shard 1 serves");
        cluster.unloadableShards.clear();
        loop.runFor(LIMIT);
        assertThat(completed(loop, leaderOf(cluster, 0).shards.execute(0, status))
                        .level())
                .isEqualTo(ReplicatedFeatureLevel.OWN);
    }

    @Test
    void drainGivesAShardWithOneReplicaAnother() {
        var cluster = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> new SimulatedCluster(new EventLoop(seed)))
                .filter(one -> one.initialLayout(Layout.SINGLE_SHARD).shardCount() == 1)
                .findFirst()
                .orElseThrow();
        var loop = cluster.loop;
        cluster.nodes.forEach(SimulatedNode::start);
        for (var node : cluster.nodes.subList(1, cluster.nodes.size())) {
            loop.runFor(LIMIT);
            completed(
                    loop,
                    leaderOf(cluster, 0)
                            .shards
                            .execute(0, Call.of(AdminCommands.DRAIN, new DrainRequest(node.label(), false))));
        }
        cluster.node("n1").crash();
        loop.runFor(LIMIT);
        completed(loop, leaderOf(cluster, 0).shards.execute(0, Call.of(AdminCommands.SHARD_ADD)));
        assertThat(cluster.checker.layout().dataShard(1).holders()).containsExactly("n2");

        cluster.node("n1").start();
        loop.runFor(LIMIT);

        assertThat(cluster.checker.layout().dataShard(1).holders()).contains("n1");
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
