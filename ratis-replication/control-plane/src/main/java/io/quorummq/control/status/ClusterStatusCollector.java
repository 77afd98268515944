/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.ClusterFeatureLevels;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects the status of one shard by combining this node's own status with the status that each other member reports. */
public final class ClusterStatusCollector {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    private final UUID cluster;
    private final Supplier<LocalStatus> own;
    private final Supplier<List<AdmissionRecord>> admissions;
    private final PeerClient peers;

    /**
     * The status information that is available locally, without contacting other nodes.
     *
     * @param members the other members, by label
     * @param level the cluster's feature level
     * @param entryBytes the average size of a log entry, used to estimate the lag in bytes
     */
    public record LocalStatus(
            String shard,
            @Nullable String leader,
            long term,
            int level,
            ReplicaStatus replica,
            Map<String, Peer> members,
            long entryBytes,
            List<String> warnings) {}

    /** The UUID and endpoint of another member. */
    public record Peer(UUID member, NodeAddress address) {}

    public ClusterStatusCollector(
            UUID cluster, Supplier<LocalStatus> own, Supplier<List<AdmissionRecord>> admissions, PeerClient peers) {
        this.cluster = cluster;
        this.own = own;
        this.admissions = admissions;
        this.peers = peers;
    }

    /** Returns the status of this node's replica only. */
    ClusterStatus own() {
        var mine = own.get();
        return status(mine, List.of(mine.replica()), mine.warnings());
    }

    /** Queries every member and returns the combined status. */
    public CompletableFuture<ClusterStatus> collect() {
        var mine = own.get();
        var answers = new LinkedHashMap<String, CompletableFuture<ClusterStatus>>();
        mine.members().forEach((label, peer) -> answers.put(label, queryPeer(mine.shard(), label, peer)));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> combined(mine, answers));
    }

    private CompletableFuture<ClusterStatus> queryPeer(String shard, String label, Peer peer) {
        return AdminCommands.status(true)
                .withTimeout(ANSWER_MAX)
                .sendTo(peers, peer.address())
                .exceptionally(failure -> unreachableStatus(shard, label, peer, failure));
    }

    private ClusterStatus unreachableStatus(String shard, String label, Peer peer, Throwable failure) {
        var cause = FutureFailure.cause(failure);
        var replica = new ReplicaStatus(
                label,
                peer.member().toString(),
                peer.address().toString(),
                "unknown",
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                null,
                "does not answer: " + cause.getMessage(),
                ClusterFeatureLevels.UNKNOWN,
                null);
        return new ClusterStatus(
                cluster.toString(),
                List.of(new ShardStatus(shard, null, 0, List.of(replica))),
                List.of(),
                ClusterFeatureLevels.UNKNOWN);
    }

    private ClusterStatus combined(LocalStatus mine, Map<String, CompletableFuture<ClusterStatus>> answers) {
        var replicas = new ArrayList<ReplicaStatus>();
        var warnings = new ArrayList<>(mine.warnings());
        replicas.add(mine.replica());
        answers.values().forEach(answer -> {
            answer.join().shards().forEach(shard -> replicas.addAll(shard.replicas()));
            warnings.addAll(answer.join().warnings());
        });
        for (var waiting : admissions.get()) {
            if (replicas.stream()
                    .noneMatch(replica -> replica.uuid().equals(waiting.member().toString()))) {
                replicas.add(joining(waiting));
            }
        }
        replicas.sort((a, b) -> a.id().compareTo(b.id()));
        ClusterFeatureLevels.of(mine.level(), replicas).incompatibilityWarning().ifPresent(warnings::add);
        return status(mine, withLags(replicas, mine.entryBytes()), warnings);
    }

    private static ReplicaStatus joining(AdmissionRecord record) {
        return new ReplicaStatus(
                record.label(),
                record.member().toString(),
                record.address().toString(),
                ReplicaStatus.JOINING,
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                null,
                record.state() == AdmissionRecord.State.OPEN ? "admitted; start it" : "catching up",
                ClusterFeatureLevels.UNKNOWN,
                null);
    }

    /** Computes each replica's lag relative to the replica with the highest fsynced index. */
    private static List<ReplicaStatus> withLags(List<ReplicaStatus> replicas, long entryBytes) {
        var most = replicas.stream().mapToLong(ReplicaStatus::fsynced).max().orElse(ClusterStatus.UNKNOWN);
        return replicas.stream()
                .map(replica -> {
                    if (replica.fsynced() == ClusterStatus.UNKNOWN) {
                        return replica;
                    }
                    var lag = most - Math.min(replica.fsynced(), replica.applied());
                    return replica.withLag(lag, lag * entryBytes);
                })
                .toList();
    }

    private ClusterStatus status(LocalStatus mine, List<ReplicaStatus> replicas, List<String> warnings) {
        return new ClusterStatus(
                cluster.toString(),
                List.of(new ShardStatus(mine.shard(), mine.leader(), mine.term(), replicas)),
                warnings,
                mine.level());
    }
}
