/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static java.lang.System.Logger.Level.INFO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the store against a simple model, on a disk that loses or tears data that was not fsynced.
 * {@code -Dquorummq.test.seed=} repeats a run, and {@code -Dstore.simulation.effort=} multiplies its length.
 */
@Tag("slow")
@LongGroup.Seeds
final class StoreSimulationTest {
    private static final System.Logger LOG = System.getLogger(StoreSimulationTest.class.getName());
    private static final int EFFORT = Integer.getInteger("store.simulation.effort", 1);

    private final long seed = TestSeed.get();
    private long steps;
    private long cuts;

    @Test
    void filesMatchLogAfterPowerFailureAtEachDiskStep() {
        for (int round = 0; round < 10 * EFFORT; round++) {
            long worldSeed = seed + round;
            long all = run(worldSeed, 60, Long.MAX_VALUE);
            for (long cut = 1; cut <= all; cut++) {
                run(worldSeed, 60, cut);
            }
        }
        assertThat(steps).isGreaterThan(10_000);
    }

    /** Runs one simulation and returns the number of disk steps that it took. */
    private long run(long worldSeed, int entries, long cutAt) {
        return withContext("world " + worldSeed + ", power cut at disk step " + cutAt, () -> {
            var world = new StoreSimulationModel(worldSeed);
            world.disk.cutPowerAt(cutAt);
            for (int i = 0; i < entries; i++) {
                try {
                    world.step();
                } catch (SimulatedDisk.PowerCut cut) {
                    steps += world.disk.steps();
                    cuts++;
                    world.recover();
                    world.check();
                }
            }
            checkAtTheEnd(world);
            steps += world.disk.steps();
            return world.disk.steps();
        });
    }

    /**
     * Runs the final check. Even a read can hit the next power failure, because it may cause a file to be synced and
     * closed.
     */
    private void checkAtTheEnd(StoreSimulationModel world) throws Exception {
        try {
            world.check();
        } catch (SimulatedDisk.PowerCut cut) {
            cuts++;
            world.recover();
            world.check();
        }
    }

    @Test
    void filesMatchLogThroughLongRunsWithRandomPowerFailures() {
        for (int round = 0; round < 80 * EFFORT; round++) {
            long worldSeed = seed + round;
            withContext("world " + worldSeed, () -> {
                var world = new StoreSimulationModel(worldSeed);
                long next = 1L + world.random.nextInt(2000);
                world.disk.cutPowerAt(next);
                for (int i = 0; i < 5000; i++) {
                    try {
                        world.step();
                    } catch (SimulatedDisk.PowerCut cut) {
                        steps += world.disk.steps();
                        cuts++;
                        world.recover();
                        world.check();
                        world.disk.cutPowerAt(world.disk.steps() + 1 + world.random.nextInt(2000));
                    }
                }
                checkAtTheEnd(world);
                steps += world.disk.steps();
                return 0L;
            });
        }
        LOG.log(INFO, "{0} disk steps, {1} power cuts", steps, cuts);
    }

    @Test
    void replayFromAnyOlderManifestReachesSameState() {
        for (int round = 0; round < 10 * EFFORT; round++) {
            long worldSeed = seed + round;
            withContext("world " + worldSeed, () -> {
                var world = new StoreSimulationModel(worldSeed);
                for (int i = 0; i < 600; i++) {
                    world.step();
                }
                for (byte[] manifest : world.manifests) {
                    var disk = world.random.nextBoolean()
                            ? world.disk.copy()
                            : world.disk.copy().afterPowerCut(world.random);
                    new ManifestFiles(disk).unlinkAll();
                    ManifestFiles.write(disk, "manifest-0", ByteBuffer.wrap(manifest));
                    world.check(world.openAndReplay(disk));
                }
                var fromTheBeginning = world.disk.copy();
                new ManifestFiles(fromTheBeginning).unlinkAll();
                world.check(world.openAndReplay(fromTheBeginning));
                return 0L;
            });
        }
    }

    @Test
    void fallsBackToPreviousManifestWhenNewestIsDamaged() {
        var world = new StoreSimulationModel(seed);
        for (int i = 0; i < 200; i++) {
            world.step();
        }
        world.finishCheckpoint();
        world.step();
        world.finishCheckpoint();
        world.disk.flipBit(ManifestFiles.fileName(world.store.checkpointed()), 30, 3);

        var reopened = world.openAndReplay(world.disk.copy());

        assertThat(reopened.damagedManifests()).hasSize(1);
        world.check(reopened);
    }

    @Test
    void flippedBitIsLocatedAndNeverReturned() {
        for (int round = 0; round < 300 * EFFORT; round++) {
            long worldSeed = seed + round;
            withContext("world " + worldSeed, () -> {
                var world = new StoreSimulationModel(worldSeed);
                for (int i = 0; i < 60; i++) {
                    world.step();
                }
                world.finishCheckpoint();
                long id = world.anyFile();
                if (id == 0 || world.model.file(id).bytes.length == 0) {
                    return 0L;
                }
                int offset = world.random.nextInt(world.model.file(id).bytes.length);
                world.disk.flipBit("data/" + id, offset, world.random.nextInt(8));

                assertDamageAt(world, id, offset);
                for (int i = 0; i < 30; i++) {
                    world.step();
                    assertNothingWrongIsRead(world, world.store);
                }
                assertHiddenDamageShowsInTheHash(world);
                return 0L;
            });
        }
    }

    private static void assertDamageAt(StoreSimulationModel world, long id, int offset) {
        var damage = world.store.scrub().run(Long.MAX_VALUE).damage();
        assertThat(damage).hasSize(1);
        assertThat(damage.get(0).file()).startsWith("data/" + id + " ");
        assertThat(damage.get(0).offset()).isEqualTo(offset - offset % StoreSimulationModel.BLOCK);
        assertThatThrownBy(() -> world.store.read(new FileId(id), offset, ByteBuffer.allocate(1)))
                .isInstanceOf(DamageException.class);
    }

    private static void assertNothingWrongIsRead(StoreSimulationModel world, Store store) {
        world.model.files.forEach((id, file) -> {
            try {
                assertThat(world.bytes(store, id)).isEqualTo(file.bytes);
            } catch (DamageException detected) {
                assertThat(detected.file()).startsWith("data/" + id + " ");
            }
        });
    }

    /**
     * A replay recomputes the checksums of blocks that it partly overwrites, and may therefore accept damaged bytes. In
     * that case the hash must reveal the damage.
     */
    private static void assertHiddenDamageShowsInTheHash(StoreSimulationModel world) {
        var restarted = world.openAndReplay(world.disk.copy());
        if (restarted.tableHash().get().sha256().equals(world.model.hash(StoreSimulationModel.BLOCK))) {
            assertNothingWrongIsRead(world, restarted);
        }
    }

    private <T> T withContext(String what, Attempt<T> attempt) {
        try {
            return attempt.run();
        } catch (AssertionError | Exception e) {
            throw new AssertionError(what + " (seed " + seed + "): " + e, e);
        }
    }

    private interface Attempt<T> {
        T run() throws Exception;
    }
}
