/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.Json;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives a new shard its first leader as soon as its replicas are open. Otherwise the clients of a split would also wait
 * for an election timeout. One founder starts the election; if it is down, Raft's timeouts apply as usual.
 */
public final class FirstElection {
    private static final String AWAIT_OPEN = "replica-await";
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration POLL_PERIOD = Duration.ofMillis(5);

    private final PeerClient peers;
    private final Executor threads;

    /** Creates the component and registers its command on shard 0, whose connections are already established. */
    public FirstElection(Shards shards, PeerClient peers, Executor threads) {
        this.peers = peers;
        this.threads = threads;
        shards.metadata().commands().onReplica(AWAIT_OPEN, request -> {
            var number = Integer.parseInt(request.argument(ClusterRequest.SHARD));
            return Futures.poll(
                            () -> shards.find(number).flatMap(Shard::running).isPresent(),
                            POLL_PERIOD,
                            WAIT_MAX,
                            threads)
                    .thenCompose(isOpen -> isOpen
                            ? CompletableFuture.completedFuture(Json.bytes(Map.of()))
                            : CompletableFuture.failedFuture(new PeerRejectedException(
                                    "this node's replica of shard " + number + " is not open")));
        });
    }

    /** Must be called on each founder after its replica was opened for the first time. Does not block. */
    public void startIfChosen(Shard shard, List<Member> founders) {
        var self = shard.raft().id();
        if (!founders.get(shard.number() % founders.size()).id().equals(self)) {
            return;
        }
        var request = ClusterRequest.of(AWAIT_OPEN).with(ClusterRequest.SHARD, Integer.toString(shard.number()));
        var missingVoters = new AtomicInteger(founders.size() / 2);
        for (var other : founders) {
            if (!other.id().equals(self)) {
                var opened = peers.call(
                        other.peerAddress(), ClusterRequest.SERVICE, request.bytes(), WAIT_MAX.multipliedBy(2));
                BackgroundTasks.whenDone(opened, (response, failure) -> {
                    if (failure == null && missingVoters.decrementAndGet() == 0) {
                        threads.execute(shard.raft()::startFirstElection);
                    }
                });
            }
        }
    }
}
