/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.MachineInfo;
import io.quorummq.control.protocol.MemoryStatus;
import java.util.List;

/**
 * Presents a cluster to a tenant's user as if the tenant's shard were the only one. Ports, log positions, warnings and
 * the descriptions of problems would identify that shard, so they are replaced or left out.
 */
final class TenantClusterView {
    private static final String UNREACHABLE = "unknown";
    private static final String HIDDEN_STATE = "not fully available; an operator can see the cause";

    private TenantClusterView() {}

    /** Returns the status for a tenant on the given shard. It lists the nodes that vote in that shard, if known. */
    static ClusterStatus of(ClusterStatus status, int shard) {
        if (status.shards().size() == 1) {
            return status;
        }
        var metadata = status.shards().get(0);
        var own = shard < status.shards().size()
                ? status.shards().get(shard)
                : new ShardStatus(metadata.shard(), null, 0, List.of());
        var replicas = metadata.replicas().stream()
                .filter(node -> own.replicas().isEmpty() || isVoter(node, own))
                .map(node -> view(node, own))
                .toList();
        return new ClusterStatus(
                status.cluster(),
                List.of(new ShardStatus(metadata.shard(), own.leader(), 0, replicas)),
                List.of(),
                status.level());
    }

    /** Returns the status without its warnings, which can name the queues, subscriptions and users of any tenant. */
    static ClusterStatus withoutWarnings(ClusterStatus status) {
        return new ClusterStatus(status.cluster(), status.shards(), List.of(), status.level(), status.standby());
    }

    /** Returns the status without the disks and heaps, whose use is a total of queues that a restricted user cannot see. */
    static ClusterStatus withoutMachines(ClusterStatus status) {
        var shards = status.shards().stream()
                .map(shard -> new ShardStatus(
                        shard.shard(),
                        shard.leader(),
                        shard.term(),
                        shard.replicas().stream()
                                .map(TenantClusterView::withoutMachine)
                                .toList()))
                .toList();
        return new ClusterStatus(status.cluster(), shards, status.warnings(), status.level(), status.standby());
    }

    private static ReplicaStatus withoutMachine(ReplicaStatus node) {
        var machine = node.machine();
        return new ReplicaStatus(
                node.id(),
                node.uuid(),
                node.address(),
                node.role(),
                node.applied(),
                node.fsynced(),
                node.lagEntries(),
                node.lagBytes(),
                node.clockAheadSeconds(),
                node.state(),
                node.level(),
                machine == null
                        ? null
                        : new MachineInfo(
                                0,
                                0,
                                machine.console(),
                                new MemoryStatus(0, 0, machine.memory().alarm()),
                                machine.version(),
                                null));
    }

    private static boolean isVoter(ReplicaStatus node, ShardStatus own) {
        return own.replica(node.id())
                .filter(replica -> !replica.role().equals(ReplicaStatus.JOINING))
                .isPresent();
    }

    private static ReplicaStatus view(ReplicaStatus node, ShardStatus own) {
        var replica = own.replica(node.id());
        return new ReplicaStatus(
                node.id(),
                node.uuid(),
                node.address(),
                replica.map(ReplicaStatus::role).orElse(UNREACHABLE),
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                replica.map(ReplicaStatus::lagEntries).orElse(ClusterStatus.UNKNOWN),
                replica.map(ReplicaStatus::lagBytes).orElse(ClusterStatus.UNKNOWN),
                node.clockAheadSeconds(),
                replica.map(ReplicaStatus::state)
                        .filter(ReplicaStatus.OK::equals)
                        .orElse(HIDDEN_STATE),
                node.level(),
                node.machine());
    }
}
