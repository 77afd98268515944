/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Tests importing a snapshot from another replica, with a crash or a disk error at every step.
 * {@code -Dquorummq.test.seed=} repeats a run.
 */
@LongGroup.Seeds
final class SnapshotImportCrashTest {
    private static final System.Logger LOG = System.getLogger(SnapshotImportCrashTest.class.getName());

    private final long seed = TestSeed.get();

    @Test
    void crashAtAnyStepLeavesOldOrNewState() {
        int old = 0;
        int fresh = 0;
        for (int round = 0; round < 10 * Integer.getInteger("store.simulation.effort", 1); round++) {
            long worldSeed = seed + round;
            for (long cut = 1; ; cut++) {
                try {
                    var run = new ImportScenario(worldSeed);
                    boolean killed = run.killedAt(cut);
                    run.startAgain();
                    old += run.newState ? 0 : 1;
                    fresh += run.newState ? 1 : 0;
                    if (!killed) {
                        break;
                    }
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("world " + worldSeed + ", power cut at step " + cut + ": " + e, e);
                }
            }
        }
        assertThat(old).isPositive();
        assertThat(fresh).isPositive();
    }

    @Test
    void repeatedCrashDuringRollForwardLeavesOldOrNewState() {
        for (int round = 0; round < 3 * Integer.getInteger("store.simulation.effort", 1); round++) {
            long worldSeed = seed + round;
            for (long cut = 1; ; cut++) {
                try {
                    var run = new ImportScenario(worldSeed);
                    boolean killed = run.killedAt(cut);
                    for (long again = 1; run.killedWhileOpeningAt(again); again++) {
                        // Crash again one step later, starting from the state that the last crash left.
                    }
                    run.startAgain();
                    if (!killed) {
                        break;
                    }
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("world " + worldSeed + ", power cut at step " + cut + ": " + e, e);
                }
            }
        }
    }

    @Test
    void diskErrorAtAnyStepDiscardsImportAndRetrySucceeds() {
        for (int round = 0; round < 5 * Integer.getInteger("store.simulation.effort", 1); round++) {
            long worldSeed = seed + round;
            for (long step = 1; ; step++) {
                try {
                    var run = new ImportScenario(worldSeed);
                    boolean refused = run.failedAt(step);
                    run.startAgain();
                    if (!refused) {
                        break;
                    }
                    assertThat(run.killedAt(Long.MAX_VALUE / 2)).isFalse();
                    run.startAgain();
                    assertThat(run.newState).isTrue();
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("world " + worldSeed + ", error at step " + step + ": " + e, e);
                }
            }
        }
    }

    @Test
    void damagedReplicaFetchesOnlyDifferingBlocks() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 300 || source.model.files.size() < 3; i++) {
            source.step();
        }
        source.finishCheckpoint();
        var disk = source.disk.copy();
        var damaged = new HashSet<String>();
        source.model.files.forEach((id, file) -> {
            if (file.zeroFrom > 0 && file.bytes.length > 0) {
                int offset = source.random.nextInt(Math.min(file.zeroFrom, file.bytes.length));
                disk.flipBit("data/" + id, offset, 2);
                damaged.add(id + ":" + offset / StoreSimulationModel.BLOCK);
            }
        });

        var fetched = new HashSet<String>();
        var arriving = SnapshotImport.begin(disk, source.store.export().manifest(), SnapshotImport.LocalFiles.AT_REST);
        try (var export = source.store.export()) {
            for (var block : arriving.missing()) {
                fetched.add(block.file() + ":" + block.number());
                arriving.accept(block, export.read(block));
            }
            arriving.complete(export.redoUntil());
        }

        assertThat(fetched).isEqualTo(damaged);
        source.check(source.openAndReplay(disk));
    }

    @Test
    void filesKeptInPlaceAreMadeDurable() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 100; i++) {
            source.step();
        }
        source.finishCheckpoint();
        var disk = new SimulatedDisk();
        var never = Store.open(disk, StoreSimulationModel.SETTINGS);
        never.recover(-1);
        for (int index = 0; index < source.log.size(); index++) {
            source.applyTo(never, index);
        }
        var arriving = SnapshotImport.begin(disk, source.store.export().manifest(), SnapshotImport.LocalFiles.AT_REST);
        assertThat(arriving.missing()).isEmpty();
        arriving.complete(-1);

        source.check(source.openAndReplay(disk.afterPowerCut(new SplittableRandom(seed))));
    }

    @Test
    void importedStateReplacesNewerLocalState() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 50; i++) {
            source.step();
        }
        source.finishCheckpoint();
        var export = source.store.export();
        for (int i = 0; i < 50; i++) {
            source.step();
        }
        source.finishCheckpoint();
        var disk = source.disk.copy();
        var arriving = SnapshotImport.begin(disk, export.manifest(), SnapshotImport.LocalFiles.AT_REST);
        for (var block : arriving.missing()) {
            arriving.accept(block, export.read(block));
        }
        arriving.complete(export.redoUntil());

        assertThat(Store.open(disk.copy(), StoreSimulationModel.SETTINGS).applied())
                .isEqualTo(export.position());
        source.check(source.openAndReplay(disk));
    }

    @Test
    void resumedImportDoesNotCopyReceivedBlocksAgain() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 300 || source.model.files.size() < 3; i++) {
            source.step();
        }
        source.finishCheckpoint();
        var disk = new SimulatedDisk();
        var missing = new ArrayList<SnapshotImport.Block>();
        try (var export = source.store.export()) {
            var first = SnapshotImport.begin(disk, export.manifest(), SnapshotImport.LocalFiles.IN_USE);
            missing.addAll(first.missing());
            for (var block : List.copyOf(missing.subList(0, missing.size() / 2))) {
                first.accept(block, export.read(block));
                missing.remove(block);
            }
            first.suspend();

            var second = SnapshotImport.begin(disk, export.manifest(), SnapshotImport.LocalFiles.IN_USE);
            // A gap in a staged file reads as zeros, so a block of zeros may already be in place.
            var needed = missing.stream()
                    .filter(block -> !isZeros(export.read(block)))
                    .toList();
            assertThat(second.missing()).isSubsetOf(missing).containsAll(needed);
            second.missing().forEach(block -> second.accept(block, export.read(block)));
            second.complete(export.redoUntil());
        }

        source.check(source.openAndReplay(disk.afterPowerCut(new SplittableRandom(seed))));
    }

    @Test
    void resumedImportHandlesSourceWithDifferentFiles() {
        var source = new StoreSimulationModel(seed);
        var disk = new SimulatedDisk();
        for (int attempt = 0; attempt < 20; attempt++) {
            for (int i = 0; i < 60; i++) {
                source.step();
            }
            source.finishCheckpoint();
            try (var export = source.store.export()) {
                var arriving = SnapshotImport.begin(disk, export.manifest(), SnapshotImport.LocalFiles.AT_REST);
                for (var block : arriving.missing()) {
                    if (attempt == 19 || source.random.nextBoolean()) {
                        arriving.accept(block, export.read(block));
                    }
                }
                if (attempt < 19) {
                    arriving.suspend();
                } else {
                    arriving.complete(export.redoUntil());
                }
            }
        }

        source.check(source.openAndReplay(disk.afterPowerCut(new SplittableRandom(seed))));
    }

    @Test
    void abandonedImportLeavesNoFiles() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 100; i++) {
            source.step();
        }
        source.finishCheckpoint();
        var disk = new SimulatedDisk();
        var arriving = SnapshotImport.begin(disk, source.store.export().manifest(), SnapshotImport.LocalFiles.IN_USE);

        arriving.abandon();

        assertThat(disk.list("import/data")).isEmpty();
        assertThat(disk.list("import")).isEmpty();
        assertThat(Store.open(disk, StoreSimulationModel.SETTINGS).applied()).isEqualTo(LogPosition.START);
    }

    @Test
    void partlyDeletedImportIsNeverTreatedAsComplete() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 100; i++) {
            source.step();
        }
        source.finishCheckpoint();
        for (int cut = 1; cut < 100; cut++) {
            var disk = new SimulatedDisk();
            try (var export = source.store.export()) {
                var arriving = SnapshotImport.begin(disk, export.manifest(), SnapshotImport.LocalFiles.IN_USE);
                for (var block : arriving.missing()) {
                    arriving.accept(block, export.read(block));
                }
                arriving.complete(export.redoUntil());
                disk.cutPowerAt(disk.steps() + cut % 20 + 1);
                arriving.abandon();
            } catch (SimulatedDisk.PowerCut killed) {
                LOG.log(System.Logger.Level.DEBUG, "killed at step {0}", cut);
            }

            source.check(source.openAndReplay(disk.afterPowerCut(new SplittableRandom(seed + cut))));
        }
    }

    @Test
    void completeFailsWhileBlocksAreMissing() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 100 || source.model.files.values().stream().allMatch(file -> file.zeroFrom == 0); i++) {
            source.step();
        }
        source.finishCheckpoint();
        var arriving = SnapshotImport.begin(
                new SimulatedDisk(), source.store.export().manifest(), SnapshotImport.LocalFiles.AT_REST);

        assertThatThrownBy(() -> arriving.complete(0))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("blocks are missing");
    }

    @Test
    void sourceDoesNotSendDamagedBlock() {
        var source = new StoreSimulationModel(seed);
        for (int i = 0; i < 100 || source.model.files.values().stream().allMatch(file -> file.zeroFrom == 0); i++) {
            source.step();
        }
        source.finishCheckpoint();
        var export = source.store.export();
        var arriving = SnapshotImport.begin(new SimulatedDisk(), export.manifest(), SnapshotImport.LocalFiles.AT_REST);
        var block = arriving.missing().get(0);
        source.disk.flipBit("data/" + block.file(), block.number() * StoreSimulationModel.BLOCK, 0);

        assertThatThrownBy(() -> export.read(block))
                .isInstanceOf(DamageException.class)
                .hasMessageContaining("data/" + block.file() + " ");
    }

    private static boolean isZeros(ByteBuffer bytes) {
        return bytes.equals(ByteBuffer.allocate(bytes.remaining()));
    }

    /**
     * One transfer scenario: a target that is behind, empty or up to date, a source that keeps applying entries, and
     * possibly a power failure.
     */
    private static final class ImportScenario {
        private final StoreSimulationModel source;
        private final SplittableRandom random;
        private final Store older;
        private final int ownLog;
        private final long exported;
        private SimulatedDisk disk = new SimulatedDisk();
        private int olderApplied;
        private boolean newState;

        ImportScenario(long seed) {
            source = new StoreSimulationModel(seed);
            random = new SplittableRandom(~seed);
            for (int i = 0; i < 60; i++) {
                source.step();
            }
            ownLog = random.nextBoolean() ? 60 : random.nextInt(60);
            older = Store.open(disk, StoreSimulationModel.SETTINGS);
            older.recover(-1);
            int checkpointAt = random.nextInt(60);
            for (int stop = random.nextBoolean() ? ownLog : random.nextInt(ownLog + 1); olderApplied < stop; ) {
                applyOlder();
                if (olderApplied == checkpointAt) {
                    older.checkpoint().finish();
                }
            }
            for (int i = random.nextInt(20); i >= 0; i--) {
                source.step();
            }
            source.finishCheckpoint();
            exported = source.store.checkpointed().index();
            for (int i = random.nextInt(10); i > 0; i--) {
                source.step();
            }
        }

        boolean killedAt(long cut) {
            disk.cutPowerAt(disk.steps() + cut);
            try {
                install();
                SnapshotImport.rollForward(disk);
                return false;
            } catch (SimulatedDisk.PowerCut killed) {
                return true;
            } catch (IOException e) {
                throw new StoreFailureException("rolling forward", e);
            } finally {
                disk = disk.afterPowerCut(random);
            }
        }

        /**
         * Injects an error or a full disk at the given step, abandons the import as the production code does, and then
         * cuts the power. Returns whether the fault was hit.
         */
        boolean failedAt(long step) {
            boolean full = random.nextInt(3) == 0;
            long from = disk.steps() + step;
            if (full) {
                disk.fullFrom(from);
            } else {
                disk.failAt(from, "Input/output error");
            }
            try {
                install();
                return disk.hasFailed();
            } catch (StoreFailureException refused) {
                return true;
            } finally {
                olderApplied = ownLog; // The store that was applying entries in the meantime is gone too.
                disk = disk.afterPowerCut(random);
            }
        }

        /** Cuts the power at the given step of opening the store, and returns whether that step was reached. */
        boolean killedWhileOpeningAt(long step) {
            disk.cutPowerAt(step);
            try {
                Store.open(disk, StoreSimulationModel.SETTINGS).close();
                return false;
            } catch (SimulatedDisk.PowerCut killed) {
                return true;
            } finally {
                disk = disk.afterPowerCut(random);
            }
        }

        /** Restarts the target, which replays the source's log from its own position, and checks the result. */
        void startAgain() {
            var found = Store.open(disk, StoreSimulationModel.SETTINGS);
            newState = found.applied().index() >= exported;
            assertThat(newState || found.applied().index() < ownLog).isTrue();
            found.recover(ownLog - 1);
            for (int index = (int) found.applied().index() + 1; index < source.log.size(); index++) {
                source.applyTo(found, index);
            }
            source.check(found);
        }

        private void install() {
            boolean inUse = random.nextBoolean();
            try (var export = source.store.export()) {
                var arriving = SnapshotImport.begin(
                        disk,
                        export.manifest(),
                        inUse ? SnapshotImport.LocalFiles.IN_USE : SnapshotImport.LocalFiles.AT_REST);
                try {
                    copy(arriving, export, inUse);
                } catch (StoreFailureException refused) {
                    abandon(arriving);
                    throw refused;
                }
            }
        }

        private void copy(SnapshotImport arriving, SnapshotExport export, boolean inUse) {
            var missing = new ArrayList<>(arriving.missing());
            while (!missing.isEmpty()) {
                advanceReplicas(inUse);
                var block = missing.remove(random.nextInt(missing.size()));
                arriving.accept(block, export.read(block));
            }
            advanceReplicas(inUse);
            arriving.complete(export.redoUntil());
            advanceReplicas(inUse);
        }

        private static void abandon(SnapshotImport arriving) {
            try {
                arriving.abandon();
            } catch (StoreFailureException stays) {
                LOG.log(System.Logger.Level.DEBUG, "a side directory stays", stays);
            }
        }

        private void advanceReplicas(boolean inUse) {
            for (int i = random.nextInt(3); i > 0; i--) {
                source.step();
            }
            if (inUse && olderApplied < ownLog) {
                applyOlder();
            }
        }

        private void applyOlder() {
            source.applyTo(older, olderApplied++);
        }
    }
}
