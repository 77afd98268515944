/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The catalog of all faults that the fault-injection test can inject, in the order in which
 * they are listed.
 */
public final class FaultCatalog {
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<Fault> all;

    private FaultCatalog(List<Fault> all) {
        this.all = List.copyOf(all);
    }

    /** Returns the catalog, with the given maximum time for which a fault is deliberately kept active. */
    public static FaultCatalog upTo(Duration longest) {
        return upTo(longest, BacklogSize.DEFAULT);
    }

    /**
     * Returns the catalog, with the given maximum fault duration and the given backlog size for the {@code many-queues}
     * fault.
     */
    public static FaultCatalog upTo(Duration longest, BacklogSize backlog) {
        return new FaultCatalog(List.of(
                new NoOpFault(longest),
                new KillNodeFault(FaultTargetRole.LEADER),
                new KillNodeFault(FaultTargetRole.FOLLOWER),
                new KillAllFault(),
                new PauseNodeFault(FaultTargetRole.LEADER, longest),
                new PauseNodeFault(FaultTargetRole.FOLLOWER, longest),
                new PartitionFault(FaultTargetRole.LEADER, PartitionFault.PartitionDirection.BOTH_WAYS, longest),
                new PartitionFault(FaultTargetRole.LEADER, PartitionFault.PartitionDirection.INCOMING, longest),
                new PartitionFault(FaultTargetRole.LEADER, PartitionFault.PartitionDirection.OUTGOING, longest),
                new PartitionFault(FaultTargetRole.FOLLOWER, PartitionFault.PartitionDirection.BOTH_WAYS, longest),
                new PartialPartitionFault(longest),
                new BlockedRelayFault(),
                new NetworkBlackholeFault(),
                new LossyNetworkFault(longest),
                new KillStormFault(longest),
                new CpuStarvationFault(longest.multipliedBy(10)),
                FrozenFollowersFault.repeat(),
                FrozenFollowersFault.twoPhase(),
                new RestartNodeFault(FaultTargetRole.LEADER),
                new RestartNodeFault(FaultTargetRole.FOLLOWER),
                new RollingRestartFault(),
                new ClockJumpFault(HOUR, longest),
                new ClockJumpFault(HOUR.negated(), longest),
                new LeadershipTransferFault(),
                new DiskFullFault(FaultTargetRole.LEADER, longest),
                new DiskFullFault(FaultTargetRole.FOLLOWER, longest),
                new FsyncErrorFault(FaultTargetRole.LEADER),
                new FsyncErrorFault(FaultTargetRole.FOLLOWER),
                new DiskFailureFault(),
                new SlowFsyncFault(FaultTargetRole.LEADER),
                new SlowFsyncFault(FaultTargetRole.FOLLOWER),
                new BitFlipFault(BitFlipTarget.LOG),
                new BitFlipFault(BitFlipTarget.MANIFEST),
                new BitFlipFault(BitFlipTarget.DATA),
                new DataWipeFault(FaultTargetRole.LEADER),
                new DataWipeFault(FaultTargetRole.FOLLOWER),
                new SnapshotTransferFault(),
                new BacklogFault(longest.multipliedBy(5)),
                new ManyQueuesFault(backlog),
                new QueueLeakFault(),
                new ConnectionLeakFault(),
                new TransactionLeakFault(),
                new PoisonMessageFault(),
                new QueueChurnFault(longest),
                new OperatorActionsFault(longest),
                new PowerCutFault(PowerCutFault.AffectedNodes.LEADER),
                new PowerCutFault(PowerCutFault.AffectedNodes.FOLLOWER),
                new PowerCutFault(PowerCutFault.AffectedNodes.MAJORITY),
                new PowerCutFault(PowerCutFault.AffectedNodes.ALL),
                new PowerCutAfterVoteFault()));
    }

    /** Returns a catalog that also has the faults for shards, for the placement of replicas and for a spread tenant. */
    public FaultCatalog complete(Duration longest) {
        return withShardFaults(longest).withPlacementFaults().withSpreadFaults(longest);
    }

    /** Returns a catalog that also has the faults for shards. */
    public FaultCatalog withShardFaults(Duration longest) {
        var more = new ArrayList<>(all);
        more.add(new KillShardLeaderFault());
        more.add(new ShardFloodFault(longest));
        for (var moment : SplitMoment.values()) {
            for (var role : FaultTargetRole.values()) {
                more.add(new SplitFault(moment, role));
            }
        }
        return new FaultCatalog(more);
    }

    /** Returns a catalog that also has the faults for a spread tenant. */
    public FaultCatalog withSpreadFaults(Duration longest) {
        var more = new ArrayList<>(all);
        more.add(new OwnerOutageFault(longest.multipliedBy(6)));
        for (var moment : SplitMoment.values()) {
            more.add(new RangeSplitFault(moment));
        }
        return new FaultCatalog(more);
    }

    /** Returns a catalog that also has the faults that move replicas between nodes. */
    public FaultCatalog withPlacementFaults() {
        var more = new ArrayList<>(all);
        more.addAll(List.of(new HealFault(), new DrainFault(), new InterruptedMoveFault(), new ElasticFault()));
        return new FaultCatalog(more);
    }

    /** Returns all faults. */
    public List<Fault> all() {
        return all;
    }

    /** Returns the fault with the given name, if any. */
    public Optional<Fault> named(String name) {
        return all.stream().filter(fault -> fault.name().equals(name)).findFirst();
    }
}
