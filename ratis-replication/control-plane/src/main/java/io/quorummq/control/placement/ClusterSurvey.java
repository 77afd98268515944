/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.protocol.NodeReport;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The layout and the nodes' reports at one moment.
 *
 * @param nodes the members of shard 0
 * @param reports the reports of the nodes that responded, by label
 */
record ClusterSurvey(Layout layout, List<Member> nodes, Map<String, NodeReport> reports) {
    /** A follower that was heard more recently than this counts as responding. */
    private static final Duration SILENCE_MIN = Duration.ofSeconds(5);

    /** A busy leader always has entries in flight, and lets one follower lag. */
    private static final long LAG_ENTRIES_MAX = 5000;

    /** The leader of a data shard, with its report. */
    record Leader(String node, NodeReport.ShardEntry entry) {
        List<Member> members() {
            return entry.voters().stream().map(NodeReport.Voter::member).toList();
        }
    }

    /** Asks all nodes for their reports. */
    static CompletableFuture<ClusterSurvey> take(Layout layout, List<Member> nodes, PeerClient peers) {
        return Futures.allOf(nodes.stream()
                        .map(node -> NodeReporter.ask(peers, node))
                        .toList())
                .thenApply(responses -> {
                    var reports = new HashMap<String, NodeReport>();
                    for (var i = 0; i < nodes.size(); i++) {
                        var label = nodes.get(i).label();
                        responses.get(i).ifPresent(report -> reports.put(label, report));
                    }
                    return new ClusterSurvey(layout, nodes, reports);
                });
    }

    List<Integer> dataShards() {
        return IntStream.range(1, layout.shardCount()).boxed().toList();
    }

    Optional<Member> node(String label) {
        return nodes.stream().filter(node -> node.label().equals(label)).findAny();
    }

    Optional<NodeReport.ShardEntry> entry(String node, int shard) {
        return Optional.ofNullable(reports.get(node)).flatMap(report -> report.shard(shard));
    }

    /** Returns the leader of a shard, unless a node knows of a later term or its members are being switched. */
    Optional<Leader> leader(int shard) {
        var candidates = reports.keySet().stream()
                .flatMap(node -> entry(node, shard).map(entry -> new Leader(node, entry)).stream())
                .toList();
        var term =
                candidates.stream().mapToLong(one -> one.entry().term()).max().orElse(0);
        return candidates.stream()
                .filter(one -> one.entry().term() == term && !one.members().isEmpty())
                .findAny();
    }

    /** Returns the labels of the nodes whose replicas vote in a shard. */
    List<String> holders(int shard) {
        return leader(shard)
                .map(leader -> leader.members().stream().map(Member::label).toList())
                .orElse(layout.dataShard(shard).holders());
    }

    /** Returns the shard's move unless it has been made, or can no longer be. */
    Optional<ReplicaMove> pendingMove(int shard) {
        var listed = layout.dataShard(shard);
        return leader(shard)
                .map(leader -> listed.moveFor(leader.members()))
                .orElse(listed.move())
                .filter(move -> move.to().isEmpty() || canArrive(move, move.to().get()));
    }

    /** A replica cannot arrive if its node has been replaced, or has lost it on the way. */
    private boolean canArrive(ReplicaMove move, Member target) {
        return nodes.contains(target)
                && entry(target.label(), move.shard())
                        .filter(entry -> entry.replica().equals(move.replica()) && !entry.isPresent())
                        .isEmpty();
    }

    List<ClusterState.Replica> replicas(int shard) {
        return leader(shard)
                .map(leader -> leader.entry().voters().stream()
                        .map(voter -> replica(shard, voter))
                        .toList())
                .orElseGet(() -> holders(shard).stream()
                        .map(node -> new ClusterState.Replica(node, node(node).isEmpty(), false, Duration.ZERO))
                        .toList());
    }

    /** The replica on a node that was removed from the cluster counts as lost, but keeps voting while the node runs. */
    private ClusterState.Replica replica(int shard, NodeReport.Voter voter) {
        var member = voter.member();
        var isMissing = entry(member.label(), shard)
                .filter(entry -> !entry.isPresent() || !entry.replica().equals(member.id()))
                .isPresent();
        var isResponding = voter.silenceMillis() < SILENCE_MIN.toMillis();
        return new ClusterState.Replica(
                member.label(),
                isMissing || node(member.label()).isEmpty(),
                !isMissing && isResponding && voter.lagEntries() <= LAG_ENTRIES_MAX,
                isResponding ? Duration.ZERO : Duration.ofMillis(voter.silenceMillis()));
    }

    /** Returns the labels of the nodes that are writing a backup. */
    List<String> backupWriters() {
        return reports.entrySet().stream()
                .filter(report -> report.getValue().isBackingUp())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    boolean isSplitting(int shard) {
        return layout.runningSplit()
                .filter(split -> split.source() == shard || split.target() == shard)
                .isPresent();
    }

    /** Returns the layout after it has caught up with the shards' members and with the nodes that have come back. */
    Layout followed(Layout before) {
        var after = before;
        for (int shard : dataShards()) {
            after = after.withDataShard(
                    shard, known -> known.withHolders(holders(shard)).withMove(pendingMove(shard)));
        }
        for (var stopped : layout.policy().stopped().entrySet()) {
            var report = reports.get(stopped.getKey());
            if (report != null && !report.process().equals(stopped.getValue())) {
                after = after.withPolicy(policy -> policy.withStopped(stopped.getKey(), Optional.empty()));
            }
        }
        return after;
    }
}
