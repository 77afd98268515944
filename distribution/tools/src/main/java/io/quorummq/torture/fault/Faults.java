/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The catalog of all faults, in the order in which they are listed. */
public final class Faults {
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<Fault> all;

    private Faults(List<Fault> all) {
        this.all = List.copyOf(all);
    }

    /** Returns the catalog, with the given maximum time for which a fault is deliberately kept active. */
    public static Faults upTo(Duration longest) {
        return upTo(longest, BacklogSize.DEFAULT);
    }

    /**
     * Returns the catalog, with the given maximum fault duration and the given backlog size for the {@code many-queues}
     * fault.
     */
    public static Faults upTo(Duration longest, BacklogSize backlog) {
        return new Faults(List.of(
                new Quiet(longest),
                new KillNode(Role.LEADER),
                new KillNode(Role.FOLLOWER),
                new KillAll(),
                new PauseNode(Role.LEADER, longest),
                new PauseNode(Role.FOLLOWER, longest),
                new Partition(Role.LEADER, Partition.Cut.BOTH_WAYS, longest),
                new Partition(Role.LEADER, Partition.Cut.INCOMING, longest),
                new Partition(Role.LEADER, Partition.Cut.OUTGOING, longest),
                new Partition(Role.FOLLOWER, Partition.Cut.BOTH_WAYS, longest),
                new PartitionPair(longest),
                new Silence(),
                new LossyNetwork(longest),
                new Storm(longest),
                new Starve(longest.multipliedBy(10)),
                FrozenFollowers.repeat(),
                FrozenFollowers.twoPhase(),
                new RollingRestart(),
                new ClockJump(HOUR, longest),
                new ClockJump(HOUR.negated(), longest),
                new Transfer(),
                new DiskFull(Role.LEADER, longest),
                new DiskFull(Role.FOLLOWER, longest),
                new FsyncError(Role.LEADER),
                new FsyncError(Role.FOLLOWER),
                new DiskFails(),
                new SlowSync(Role.LEADER),
                new SlowSync(Role.FOLLOWER),
                new BitFlip(Target.LOG),
                new BitFlip(Target.MANIFEST),
                new BitFlip(Target.DATA),
                new Wipe(Role.LEADER),
                new Wipe(Role.FOLLOWER),
                new SnapshotInstallation(),
                new Backlog(longest.multipliedBy(5)),
                new ManyQueues(backlog),
                new QueueLeak(),
                new ConnectionLeak(),
                new TransactionLeak(),
                new PoisonMessage(),
                new Churn(longest),
                new Operator(longest),
                new PowerCut(PowerCut.Extent.LEADER),
                new PowerCut(PowerCut.Extent.FOLLOWER),
                new PowerCut(PowerCut.Extent.MAJORITY),
                new PowerCut(PowerCut.Extent.ALL),
                new PowerCutAfterVote()));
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
