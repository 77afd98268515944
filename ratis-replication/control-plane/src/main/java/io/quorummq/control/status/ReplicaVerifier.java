/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.protocol.VerifyReport;
import io.quorummq.control.protocol.VerifyReport.ReplicaReport;
import io.quorummq.control.protocol.VerifyReport.ShardReport;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Verifies that the replicas are identical. It compares their hashes at a common Raft log index, and each replica
 * scrubs its files for corruption.
 */
public final class ReplicaVerifier implements NodeService {

    private static final Duration HASH_MAX = Duration.ofSeconds(60);
    /** Requests the report of one replica at a log index. */
    private static final CommandType<HashRequest, VerifyReport> HASH =
            CommandType.reading("hash", Target.REPLICA, HashRequest.class, VerifyReport.class, Duration.ofMinutes(4));

    private final String self;

    private final PeerClient peers;

    record HashRequest(long index) {}

    public ReplicaVerifier(String self, PeerClient peers) {
        this.self = self;

        this.peers = peers;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(
                HASH,
                (request, context) -> localReport(context.shard(), request.index())
                        .thenApply(report -> combined(context.shard(), request.index(), List.of(report)))));
    }

    /** Collects the reports of all replicas at one log index. Must be called on the leader. */
    CompletableFuture<VerifyReport> verify(Shard shard) {
        return shard.raft().verify().thenCompose(position -> {
            var reports = shard.raft().membership().members().stream()
                    .map(member -> report(shard, member, position.index()))
                    .toList();
            return Futures.allOf(reports).thenApply(all -> combined(shard, position.index(), all));
        });
    }

    private CompletableFuture<ReplicaReport> report(Shard shard, Member member, long index) {
        if (member.label().equals(self)) {
            return localReport(shard, index);
        }
        return Call.of(HASH, new HashRequest(index))
                .sendTo(peers, member.peerAddress())
                .thenApply(answer -> answer.shards().get(0).replicas().get(0))
                .exceptionally(failure -> failureReport(member.label(), failure));
    }

    private CompletableFuture<ReplicaReport> localReport(Shard shard, long index) {
        return shard.state()
                .verification(index)
                .orTimeout(HASH_MAX.toSeconds(), TimeUnit.SECONDS)
                .thenCombine(
                        shard.scrubbing().orElseThrow().scrubNow(),
                        (hash, round) -> new ReplicaReport(
                                self,
                                hash.sha256(),
                                round.damage().isEmpty() ? "ok" : "damaged",
                                round.damage().stream()
                                        .map(damage -> String.valueOf(damage.getMessage()))
                                        .toList()))
                .exceptionally(failure -> failureReport(self, failure));
    }

    /** Returns the report of a replica that could not be verified. */
    static ReplicaReport failureReport(String label, Throwable failure) {
        var cause = FutureFailure.cause(failure);
        var reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new ReplicaReport(label, "", "no report: " + reason, List.of());
    }

    private static VerifyReport combined(Shard shard, long index, List<ReplicaReport> reports) {
        var first = reports.get(0).hash();
        var agreed = reports.stream()
                .allMatch(report -> !report.hash().isEmpty()
                        && report.hash().equals(first)
                        && report.damage().isEmpty());
        return new VerifyReport(agreed, List.of(new ShardReport(shard.name(), index, reports)));
    }
}
