/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The peer service that reports this node's clocks to the leader and receives the cluster time from it. */
public final class ClockService implements PeerService {
    private final String shard;
    private final ClusterClock clock;
    private final LongSupplier currentTerm;

    /**
     * Creates the service.
     *
     * @param currentTerm supplies this node's Raft term; the time from a leader of an earlier term is ignored
     */
    public ClockService(String shard, ClusterClock clock, LongSupplier currentTerm) {
        this.shard = shard;
        this.clock = clock;
        this.currentTerm = currentTerm;
    }

    @Override
    public String name() {
        return ClockCall.service(shard);
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        ClockCall.ClockQuery question;
        try {
            question = ClockCall.ClockQuery.decode(request);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new PeerRejectedException(String.valueOf(e.getMessage())));
        }
        // Build the response before applying the request, so that the leader's own time is not reported back as ours.
        var answer = new NodeTime(clock.isRunning(), clock.millis(), clock.wallMillis());
        if (question.tells() && question.term() >= currentTerm.getAsLong()) {
            clock.observeLeaderTime(question.clusterMillis());
        }
        return CompletableFuture.completedFuture(ClockCall.encode(answer));
    }
}
