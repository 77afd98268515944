/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.RecoverRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/** One history in which a data shard loses its majority, is recovered amid crashes, and sees its lost nodes return. */
final class ShardRecoveryHistory {
    private static final int SHARD = 1;
    private static final int ATTEMPTS_MAX = 100;

    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Users users;
    private final Faults faults;

    private ShardRecoveryHistory(long seed) {
        loop = new EventLoop(seed);
        cluster = new SimulatedCluster(loop, 5, 2);
        cluster.isUpgraded = true;
        users = new Users(cluster);
        faults = new Faults(cluster, loop);
    }

    /** Works like {@link History#run}. */
    static EventLoop run(long seed) {
        var history = new ShardRecoveryHistory(seed);
        return History.checked(seed, history.loop, history::run);
    }

    private void run() {
        cluster.nodes.forEach(SimulatedNode::start);
        repeatUntil(
                "a message on the shard",
                () -> !cluster.checker.messagesOf(SHARD).isEmpty(),
                () -> {
                    leader().ifPresent(process -> process.tenants.create(
                            new Tenant(new TenantName("acme"), Map.of()), OptionalInt.of(SHARD)));
                    send(3);
                });
        var lost = new ArrayList<>(cluster.checker.layout().dataShard(SHARD).holders().stream()
                .map(cluster::node)
                .toList());
        var survivor = lost.remove(loop.below(lost.size()));
        if (loop.chance(0.5)) {
            survivor.crash();
        }
        send(15);
        lost.forEach(SimulatedNode::crash);
        survivor.raftLogs.get(SHARD).isDamaged = loop.chance(0.2);
        survivor.start();
        lost.forEach(this::remove);

        var remaining =
                cluster.nodes.stream().filter(node -> !lost.contains(node)).toList();
        repeatUntil(
                "the recovery",
                () -> cluster.checker.layout().dataShard(SHARD).recovery().isPresent(),
                () -> recover(loop.pick(remaining)));
        for (var node : lost) {
            loop.after(loop.millis(0, 20_000), node::start);
        }
        faults.crashSoon(loop.pick(remaining), loop.millis(100, 3000));
        send(60);
        lost.forEach(SimulatedNode::lose);
        new History(cluster).settle();
    }

    private void send(int count) {
        for (var sent = 0; sent < count; sent++) {
            users.send();
            loop.runFor(loop.millis(0, 500));
        }
    }

    private Optional<SimulatedProcess> leader() {
        return cluster.group(0).leader().filter(SimulatedMember::isServing).flatMap(member -> member.node.process());
    }

    private void remove(SimulatedNode node) {
        repeatUntil(
                "the removal of " + node,
                () -> !cluster.group(0).configuration().includes(node.self().id()),
                () -> cluster.group(0).leader().ifPresent(leader -> {
                    var unused = leader.change(
                            leader.members(),
                            leader.members().stream()
                                    .filter(member -> !member.label().equals(node.label()))
                                    .toList());
                }));
    }

    private void recover(SimulatedNode node) {
        if (loop.chance(0.5)) {
            faults.crashSoon(node, loop.millis(100, 3000));
        }
        var request = new RecoverRequest(SHARD, node.label(), null, loop.chance(0.2), false);
        leader().ifPresent(process -> BackgroundTasks.whenDone(
                process.shards.execute(0, Call.of(AdminCommands.SHARD_RECOVER, request)),
                (plan, failure) -> loop.trace("OPERATOR " + request + ": " + (failure == null ? plan : failure))));
    }

    private void repeatUntil(String what, BooleanSupplier isDone, Runnable attempt) {
        for (var count = 0; loop.violation().isEmpty() && !isDone.getAsBoolean(); count++) {
            loop.require(count < ATTEMPTS_MAX, Invariant.SETTLES, () -> "timed out waiting for " + what);
            attempt.run();
            loop.runUntil(isDone, Duration.ofSeconds(1));
        }
    }
}
