/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Collects the reports on the copies for one split, without ever waiting for a node that does not respond. */
final class CopyPoll {

    private final ShardSplit split;
    private final PeerClient peers;
    private final Set<UUID> asked = ConcurrentHashMap.newKeySet();
    private final Set<UUID> heard = ConcurrentHashMap.newKeySet();
    private final Map<UUID, SplitCopyReport> reports = new ConcurrentHashMap<>();

    CopyPoll(ShardSplit split, PeerClient peers) {
        this.split = split;
        this.peers = peers;
    }

    /** Asks one node for its report. */
    static CompletableFuture<SplitCopyReport> ask(PeerClient peers, Member node, ShardSplit split) {
        return Call.of(NodeCopies.REPORT, new NodeCopies.CopyRequest(split.number()))
                .sendTo(peers, node.peerAddress());
    }

    /** Asks every node again, except those whose response is still outstanding. */
    void refresh() {
        for (var node : split.founders()) {
            if (asked.add(node.id())) {
                BackgroundTasks.whenDone(ask(peers, node, split), (report, failure) -> {
                    reports.compute(node.id(), (same, earlier) -> report);
                    heard.add(node.id());
                    asked.remove(node.id());
                });
            }
        }
    }

    /** Returns the reports of the nodes that responded when they were last asked. */
    List<SplitCopyReport> reports() {
        return List.copyOf(reports.values());
    }

    /** Returns whether a node may be about to seal its copy, which excludes the nodes that cannot be reached. */
    boolean isAnyPending() {
        return heard.size() < split.founders().size()
                || reports().stream()
                        .anyMatch(report ->
                                report.hash().isEmpty() && report.failure().isEmpty());
    }

    /** Returns the hash of the sealed copy that a majority of the founders has, if there is one. */
    Optional<String> confirmedHash() {
        var hashes = reports().stream().map(SplitCopyReport::hash).toList();
        return hashes.stream()
                .filter(hash -> !hash.isEmpty() && Collections.frequency(hashes, hash) >= split.majority())
                .findAny();
    }
}
