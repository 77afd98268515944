/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.membership.JoinCoordinator;
import io.quorummq.control.membership.LocalNodeIdentity;
import io.quorummq.control.protocol.MachineInfo;
import io.quorummq.control.protocol.MemoryStatus;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.status.ClusterStatusCollector;
import io.quorummq.control.status.LocalStatusProvider;
import io.quorummq.node.monitoring.ClockSkewMonitor;
import io.quorummq.replication.identity.AdmissionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gathers what the components of this node contribute to the status of a shard.
 *
 * @param backupAge supplies the age of the newest scheduled backup that this node knows of
 * @param warnings supplies the warnings about the node as a whole, which shard 0 reports
 */
record StatusSources(
        NodeResources node,
        ClusterMetadata metadata,
        LocalNodeIdentity identity,
        ShardReplicas replicas,
        JoinCoordinator joins,
        ClockSkewMonitor clockSkew,
        AdminService admin,
        Supplier<Optional<Duration>> backupAge,
        Supplier<List<String>> warnings) {
    ClusterStatusCollector collectorOf(Shard shard) {
        var replica = replicas.of(shard);
        var own = new LocalStatusProvider(
                identity,
                shard,
                label -> replica.isHolder(shard.number(), label),
                metadata.level(),
                clockSkew::aheadSeconds,
                this::machine,
                replica::problems,
                shard.number() == 0 ? warnings : List::of);
        return new ClusterStatusCollector(
                node.cluster().clusterId(),
                own,
                () -> shard.number() == 0 ? joins.pendingAdmissions() : arriving(shard),
                node.peers());
    }

    private MachineInfo machine() {
        var data = node.home().data().toFile();
        return new MachineInfo(
                data.getUsableSpace(),
                data.getTotalSpace(),
                admin.announcedConsole(),
                MemoryStatus.of(node.alarm()),
                Objects.requireNonNullElse(
                        StatusSources.class.getPackage().getImplementationVersion(), "(not packaged)"),
                backupAge.get().map(Duration::toSeconds).orElse(null));
    }

    /** Returns the node to which a replica of a data shard is moving. */
    private List<AdmissionRecord> arriving(Shard shard) {
        return metadata.layout().current().dataShard(shard.number()).move().flatMap(ReplicaMove::to).stream()
                .map(target -> new AdmissionRecord(
                        target.label(),
                        target.id(),
                        shard.addressOn(target.peerAddress()),
                        null,
                        AdmissionRecord.State.TAKEN))
                .toList();
    }
}
