/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.SnapshotExport;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.StoreFailureException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Simulates a snapshot transfer from another replica to this one, one step at a time. */
final class SimulatedSnapshotTransfer {
    private final ConsensusSimulation world;
    private final SimulatedReplica target;
    private final RandomGenerator random;
    private @Nullable Copy copy;

    /**
     * A transfer in progress.
     *
     * @param source the process that sends the snapshot
     */
    private record Copy(
            Object source, SnapshotExport export, SnapshotImport files, List<SnapshotImport.Block> missing) {}

    SimulatedSnapshotTransfer(ConsensusSimulation world, SimulatedReplica target, RandomGenerator random) {
        this.world = world;
        this.target = target;
        this.random = random;
    }

    boolean isUnderWay() {
        return copy != null;
    }

    /**
     * Performs one step: starts a transfer if one is needed, copies a block, or finishes.
     *
     * @param neededFrom the first index in the other replica's log, which this replica's log does not reach;
     *     negative if no transfer is needed
     * @return whether the transfer is complete, so that the Raft group must be reopened
     */
    boolean advance(SimulatedReplica source, long neededFrom) {
        try {
            var now = copy;
            if (now == null) {
                begin(source, neededFrom);
            } else if (!world.runs(now.source())) {
                end(random.nextBoolean() ? SnapshotImport::suspend : SnapshotImport::abandon);
            } else if (now.missing().isEmpty()) {
                return finish(now);
            } else {
                var block = now.missing().remove(random.nextInt(now.missing().size()));
                now.files().accept(block, now.export().read(block));
            }
        } catch (StoreFailureException e) {
            if (!target.disk.hasFailed()) {
                throw e;
            }
            end(SnapshotImport::abandon);
        }
        return false;
    }

    private void begin(SimulatedReplica source, long neededFrom) {
        var theirs = source.files();
        if (neededFrom < 0
                || target.store().applied().index() >= neededFrom
                || source == target
                || theirs.isEmpty()
                || theirs.get().checkpointed().index() < neededFrom - 1) {
            return;
        }
        var export = theirs.get().export();
        var files = SnapshotImport.begin(target.disk, export.manifest(), SnapshotImport.LocalFiles.IN_USE);
        copy = new Copy(source.process(), export, files, new ArrayList<>(files.missing()));
    }

    private boolean finish(Copy now) {
        if (target.store().applied().index() >= now.files().position().index()) {
            end(SnapshotImport::abandon);
            return false;
        }
        now.files().complete(now.export().redoUntil());
        forget();
        return true;
    }

    private void end(Consumer<SnapshotImport> how) {
        var now = copy;
        if (now != null) {
            forget();
            try {
                how.accept(now.files());
            } catch (StoreFailureException e) {
                world.promises().require(target.disk.hasFailed(), () -> "an installation could not be dropped: " + e);
            }
        }
    }

    /** Leaves the copied data as it is, as a crashing process would. */
    void forget() {
        if (copy != null) {
            copy.export().close();
            copy = null;
        }
    }
}
