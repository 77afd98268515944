/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.shard.LeaderBrokerLifecycle;
import io.quorummq.control.shard.ShardEngine;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Starts and stops a member's engine on one thread, in the order that {@code LeaderRole} guarantees. */
final class SimulatedLeaderRole {
    private static final long MISSED_NANOS = Duration.ofSeconds(4).toNanos();

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final SimulatedGroup group;
    private final SimulatedMember member;
    private final LeaderBrokerLifecycle handler;
    private final Executor events;
    private final Map<UUID, Long> heardAt = new HashMap<>();
    private @Nullable SimulatedLog log;

    SimulatedLeaderRole(
            SimulatedCluster cluster, SimulatedGroup group, SimulatedMember member, LeaderBrokerLifecycle handler) {
        this.cluster = cluster;
        this.loop = cluster.loop;
        this.group = group;
        this.member = member;
        this.handler = handler;
        events = member.scheduler.newPool("leadership", 1, Integer.MAX_VALUE);
    }

    void begin(long term) {
        fence("a new term has begun");
        heardAt.clear();
        var begun = new SimulatedLog(
                loop,
                group,
                member,
                term,
                () -> events.execute(() -> {
                    handler.deactivate(ShardEngine::abandon);
                    member.stepDown(term);
                }));
        log = begun;
        member.scheduler.delayed(loop.millis(1, 100), events).execute(() -> activate(begun));
    }

    private void activate(SimulatedLog begun) {
        try {
            if (!begun.isFenced()) {
                handler.activate(begun);
            }
        } catch (Exception e) {
            if (!begun.isFenced()) {
                loop.violate(Invariant.NO_UNEXPECTED_FAILURE, member.node + " cannot serve shard " + group.number, e);
            }
        }
    }

    void fence(String reason) {
        if (log != null) {
            log.fence(reason);
        }
    }

    /** Stops the engine gracefully, and transfers the leadership to the given member or else to any. */
    CompletableFuture<Void> handOver(Optional<UUID> successor) {
        return CompletableFuture.runAsync(
                () -> {
                    var ending = log;
                    if (ending == null || ending.isFenced() || !member.isServing()) {
                        throw new IllegalStateException("this node is not the leader");
                    }
                    handler.deactivate(ShardEngine::close);
                    ending.flush();
                    var next = Optional.of(member)
                            .filter(SimulatedMember::leads)
                            .flatMap(self -> group.reach(
                                    self,
                                    successor.orElseGet(
                                            () -> loop.pick(self.members()).id())));
                    ending.fence("this node is stepping down");
                    if (!next.filter(one -> one != member).map(group::elect).orElse(false) && successor.isPresent()) {
                        throw new IllegalStateException("the successor was not elected");
                    }
                },
                events);
    }

    ReplicaLag lagOf(Member follower) {
        if (group.reach(member, follower.id()).isPresent() && group.leader().equals(Optional.of(member))) {
            heardAt.put(follower.id(), loop.now());
        }
        var silence = loop.now() - heardAt.computeIfAbsent(follower.id(), id -> loop.now());
        if (silence > MISSED_NANOS) {
            cluster.node(follower.label()).missed();
        }
        return new ReplicaLag(follower.id(), follower.label(), 0, 0, silence / 1_000_000);
    }
}
