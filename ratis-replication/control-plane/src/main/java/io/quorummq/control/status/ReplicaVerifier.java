/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.VerifyReport;
import io.quorummq.control.protocol.VerifyReport.ReplicaReport;
import io.quorummq.control.protocol.VerifyReport.ShardReport;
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
public final class ReplicaVerifier {
    /** The command that requests one node's report at a given log index. */
    public static final String HASH = "hash";

    private static final String INDEX = "index";
    private static final Duration HASH_MAX = Duration.ofSeconds(60);
    private static final Duration REPORT_MAX = Duration.ofMinutes(4);

    private final String self;
    private final Shard shard;
    private final PeerClient peers;

    public ReplicaVerifier(String self, Shard shard, PeerClient peers) {
        this.self = self;
        this.shard = shard;
        this.peers = peers;
    }

    /** Collects the reports of all replicas at one log index. Must be called on the leader. */
    public CompletableFuture<byte[]> verify() {
        return shard.raft().verify().thenCompose(position -> {
            var reports = shard.raft().membership().members().stream()
                    .map(member -> report(member, position.index()))
                    .toList();
            return Futures.allOf(reports)
                    .thenApply(all -> combined(position.index(), all).bytes());
        });
    }

    private CompletableFuture<ReplicaReport> report(Member member, long index) {
        if (member.label().equals(self)) {
            return localReport(index);
        }
        var request = ClusterRequest.of(HASH).with(INDEX, Long.toString(index));
        return peers.call(member.peerAddress(), ClusterRequest.SERVICE, request.bytes(), REPORT_MAX)
                .thenApply(answer ->
                        VerifyReport.parse(answer).shards().get(0).replicas().get(0))
                .exceptionally(failure -> failureReport(member.label(), failure));
    }

    /** Returns this replica's report at the requested log index. */
    public CompletableFuture<byte[]> hash(ClusterRequest request) {
        var index = Long.parseLong(request.argument(INDEX));
        return localReport(index)
                .thenApply(report -> combined(index, List.of(report)).bytes());
    }

    private CompletableFuture<ReplicaReport> localReport(long index) {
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
    public static ReplicaReport failureReport(String label, Throwable failure) {
        var cause = FutureFailure.cause(failure);
        var reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new ReplicaReport(label, "", "no report: " + reason, List.of());
    }

    private VerifyReport combined(long index, List<ReplicaReport> reports) {
        var first = reports.get(0).hash();
        var agreed = reports.stream()
                .allMatch(report -> !report.hash().isEmpty()
                        && report.hash().equals(first)
                        && report.damage().isEmpty());
        return new VerifyReport(agreed, List.of(new ShardReport(shard.name(), index, reports)));
    }
}
