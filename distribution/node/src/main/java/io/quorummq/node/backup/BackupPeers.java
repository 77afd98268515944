/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.ScheduledBackupStatus;
import io.quorummq.control.protocol.Target;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Asks the other nodes about their scheduled backups. Only one thread at a time may use an instance. */
public final class BackupPeers {
    public static final CommandType<Empty, ScheduledBackupStatus> STATUS = CommandType.reading(
            "scheduled-backup-status", Target.NODE, Empty.class, ScheduledBackupStatus.class, Duration.ofSeconds(5));

    private final String self;
    private final Supplier<List<Member>> members;
    private final PeerClient peers;
    private Map<String, ScheduledBackupStatus> known = Map.of();

    /**
     * Creates the client.
     *
     * @param members supplies the nodes of the cluster, or none while this node's replica is closed
     */
    public BackupPeers(String self, Supplier<List<Member>> members, PeerClient peers) {
        this.self = self;
        this.members = members;
        this.peers = peers;
    }

    /**
     * Returns the status of each other node by its label, after waiting for their responses. A node that does not
     * respond is unavailable, but its last backup still counts, so that a restart does not cause another one.
     */
    public Map<String, ScheduledBackupStatus> ask() {
        var nodes = members.get();
        if (nodes.isEmpty()) {
            return known;
        }
        var responses = new HashMap<String, CompletableFuture<ScheduledBackupStatus>>();
        for (var node : nodes) {
            if (!node.label().equals(self)) {
                responses.put(node.label(), ask(node));
            }
        }
        known = responses.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, response -> response.getValue().join()));
        return known;
    }

    private CompletableFuture<ScheduledBackupStatus> ask(Member node) {
        var last = known.getOrDefault(node.label(), ScheduledBackupStatus.NONE);
        return Call.of(STATUS)
                .sendTo(peers, node.peerAddress())
                .exceptionally(
                        failure -> new ScheduledBackupStatus(ScheduledBackupStatus.State.UNAVAILABLE, last.newest()));
    }
}
