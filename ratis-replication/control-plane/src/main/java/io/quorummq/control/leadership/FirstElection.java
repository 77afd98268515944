/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives a new shard its first leader as soon as its replicas are open. Otherwise the clients of a split would also wait
 * for an election timeout. One founder starts the election; if it is down, Raft's timeouts apply as usual.
 */
public final class FirstElection implements NodeService {

    private static final Duration WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration POLL_PERIOD = Duration.ofMillis(5);

    /** Responds when a replica is open. It is sent to shard 0, whose connections are already established. */
    private static final CommandType<ShardRequest, Empty> AWAIT_OPEN = CommandType.reading(
            "replica-await", Target.NODE, ShardRequest.class, Empty.class, WAIT_MAX.multipliedBy(2));

    private final Shards shards;
    private final PeerClient peers;
    private final Scheduler scheduler;

    record ShardRequest(int shard) {}

    public FirstElection(Shards shards, PeerClient peers, Scheduler scheduler) {
        this.shards = shards;
        this.peers = peers;
        this.scheduler = scheduler;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(AWAIT_OPEN, (request, context) -> awaitOpen(request.shard())));
    }

    private CompletableFuture<Empty> awaitOpen(int number) {
        return scheduler
                .poll(() -> shards.find(number).flatMap(Shard::running).isPresent(), POLL_PERIOD, WAIT_MAX)
                .thenCompose(isOpen -> isOpen
                        ? CompletableFuture.completedFuture(Empty.INSTANCE)
                        : CompletableFuture.failedFuture(
                                new PeerRejectedException("this node's replica of shard " + number + " is not open")));
    }

    /** Must be called on each founder after its replica was opened for the first time. Does not block. */
    public void startIfChosen(Shard shard, List<Member> founders) {
        var self = shard.raft().id();
        if (!founders.get(shard.number() % founders.size()).id().equals(self)) {
            return;
        }
        var call = Call.of(AWAIT_OPEN, new ShardRequest(shard.number()));
        var missingVoters = new AtomicInteger(founders.size() / 2);
        for (var other : founders) {
            if (!other.id().equals(self)) {
                var opened = call.sendTo(peers, other.peerAddress());
                BackgroundTasks.whenDone(opened, (response, failure) -> {
                    if (failure == null && missingVoters.decrementAndGet() == 0) {
                        scheduler.execute(shard.raft()::startFirstElection);
                    }
                });
            }
        }
    }
}
