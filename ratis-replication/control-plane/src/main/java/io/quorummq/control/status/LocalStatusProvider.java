/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.membership.NodeIdentity;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.MachineInfo;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.RaftStatus;
import io.quorummq.replication.identity.Member;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports this node's own status, in every state of its lifecycle. */
public final class LocalStatusProvider implements Supplier<ClusterStatusCollector.LocalStatus> {
    private final NodeIdentity self;
    private final Shard shard;
    private final Predicate<String> isHolder;
    private final ReplicatedFeatureLevel level;
    private final Supplier<@Nullable Double> clockAheadSeconds;
    private final Supplier<MachineInfo> machine;
    private final Supplier<List<String>> troubles;
    private final Supplier<List<String>> warnings;

    /**
     * Creates the status provider.
     *
     * @param isHolder tells whether the layout lists a replica of the shard on a node
     * @param troubles supplies descriptions of this node's problems; empty if there are none
     * @param warnings supplies other conditions that need an operator's attention
     */
    public LocalStatusProvider(
            NodeIdentity self,
            Shard shard,
            Predicate<String> isHolder,
            ReplicatedFeatureLevel level,
            Supplier<@Nullable Double> clockAheadSeconds,
            Supplier<MachineInfo> machine,
            Supplier<List<String>> troubles,
            Supplier<List<String>> warnings) {
        this.self = self;
        this.shard = shard;
        this.isHolder = isHolder;
        this.level = level;
        this.clockAheadSeconds = clockAheadSeconds;
        this.machine = machine;
        this.troubles = troubles;
        this.warnings = warnings;
    }

    @Override
    public ClusterStatusCollector.LocalStatus get() {
        var now = shard.running();
        var uuid = self.uuid().map(UUID::toString).orElse("");
        if (now.isEmpty()) {
            var state = troubles.get().isEmpty() ? "starting" : String.join("; ", troubles.get());
            return new ClusterStatusCollector.LocalStatus(
                    shard.name(),
                    null,
                    0,
                    level.current(),
                    replica(uuid, "none", null, state),
                    configuredPeers(),
                    0,
                    List.of());
        }
        var members = now.get().membership().members();
        var status = now.get().status();
        var leader = members.stream()
                .filter(member -> member.id().equals(status.leader()))
                .map(Member::label)
                .findFirst();
        var figures = now.get().figures();
        var entryBytes = figures.entriesApplied() == 0 ? 0 : figures.bytesApplied() / figures.entriesApplied();
        return new ClusterStatusCollector.LocalStatus(
                shard.name(),
                leader.orElse(null),
                status.term(),
                level.current(),
                replica(uuid, role(now.get(), status), status, state(now.get(), status, leader)),
                others(members),
                entryBytes,
                warnings.get());
    }

    private String role(GroupMember member, RaftStatus status) {
        return switch (member.part()) {
            case JOINING -> ReplicaStatus.JOINING;
            case CLOSED -> "none";
            case REMOVED -> "removed";
            case MEMBER -> status.leads() ? ReplicaStatus.LEADER : ReplicaStatus.FOLLOWER;
        };
    }

    private String state(GroupMember member, RaftStatus status, Optional<String> leader) {
        var words = new LinkedHashSet<>(troubles.get());
        // A leader whose engine failed to start may have stepped down since its role was read.
        if (status.leads() && !shard.isActivated()) {
            words.add(ReplicaStatus.OPENING);
        }
        if (member.isReceivingSnapshot()) {
            words.add("takes files from another node");
        }
        if (leader.isEmpty() && member.part() == RaftMember.Participation.JOINING) {
            words.add("waits to be admitted");
        } else if (leader.isEmpty()) {
            words.add("knows no leader: a majority of the nodes is missing, or an election is under way");
        }
        return words.isEmpty() ? ReplicaStatus.OK : String.join("; ", words);
    }

    private ReplicaStatus replica(String uuid, String role, @Nullable RaftStatus status, String state) {
        return new ReplicaStatus(
                self.label(),
                uuid,
                shard.address().toString(),
                role,
                status == null ? ClusterStatus.UNKNOWN : status.appliedIndex(),
                status == null ? ClusterStatus.UNKNOWN : status.fsyncedIndex(),
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                clockAheadSeconds.get(),
                state,
                level.maxSupported(),
                machine.get());
    }

    private Map<String, ClusterStatusCollector.Peer> others(List<Member> members) {
        var others = new LinkedHashMap<String, ClusterStatusCollector.Peer>();
        for (var member : members) {
            if (!member.label().equals(self.label())) {
                others.put(member.label(), new ClusterStatusCollector.Peer(member.id(), member.peerAddress()));
            }
        }
        return others;
    }

    private Map<String, ClusterStatusCollector.Peer> configuredPeers() {
        var others = new LinkedHashMap<String, ClusterStatusCollector.Peer>();
        self.others()
                .forEach((name, where) ->
                        others.put(name, new ClusterStatusCollector.Peer(new UUID(0, 0), shard.addressOn(where))));
        others.keySet().removeIf(isHolder.negate());
        return others;
    }
}
