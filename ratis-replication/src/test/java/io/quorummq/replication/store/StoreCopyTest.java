/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class StoreCopyTest {
    private static final int BLOCK_BYTES = 64;
    private static final StoreSettings SETTINGS = new StoreSettings(BLOCK_BYTES, 4);
    private static final Predicate<FileName> ALL = name -> true;
    private static final Predicate<FileName> SELECTED = name -> !name.value().startsWith("foreign");
    private static final long CLOCK_MILLIS = 1234;

    @Test
    void copyOfChangingFilesEndsEqualToThemWithSameHashOnEveryReplica() {
        for (var seed = 0; seed < 200; seed++) {
            var random = new SplittableRandom(seed);
            var source = new Source();
            source.changeAtRandom(random, 20);
            var disk = new SimulatedDisk();
            var copy = new StoreCopy(disk, source.store.image(SELECTED));
            for (var pass = 0; pass < 4; pass++) {
                copy.update(source.store.image(SELECTED), bytes -> source.changeAtRandom(random, random.nextInt(2)));
                source.changeAtRandom(random, 3);
            }

            var image = source.store.image(SELECTED);
            var hash = copy.seal(image, CLOCK_MILLIS);

            var opened = opened(disk.afterPowerCut(random));
            assertThat(contents(opened, ALL)).as("seed %d", seed).isEqualTo(contents(source.store, SELECTED));
            assertThat(opened.applied()).isEqualTo(StoredBackup.RESTORED);
            assertThat(opened.clockMillis()).isEqualTo(CLOCK_MILLIS);
            assertThat(opened.table().names().values())
                    .allMatch(id -> id.compareTo(opened.table().nextId()) < 0);
            assertThat(opened.tableHash().get().sha256())
                    .isEqualTo(hash)
                    .isEqualTo(new StoreCopy(new SimulatedDisk(), image).seal(image, CLOCK_MILLIS));
        }
    }

    @Test
    void laterPassWritesOnlyBlocksThatWereOverwrittenOrAppended() {
        var source = new Source();
        var file = source.create("journal");
        source.write(file, 0, 10 * BLOCK_BYTES);
        var copy = new StoreCopy(new SimulatedDisk(), source.store.image(ALL));
        copy.update(source.store.image(ALL), bytes -> {});

        source.write(file, 3 * BLOCK_BYTES + 1, 4);
        source.write(file, 10 * BLOCK_BYTES, 5);
        var written = new AtomicLong();
        assertThat(copy.bytesBehind(source.store.image(ALL))).isEqualTo(BLOCK_BYTES + 5);
        copy.update(source.store.image(ALL), written::addAndGet);

        assertThat(written).hasValue(BLOCK_BYTES + 5);
        assertThat(copy.bytesBehind(source.store.image(ALL))).isZero();
    }

    @Test
    void powerCutAtAnyStepLeavesNoSealedCopyOrACompleteOne() {
        var source = new Source();
        source.changeAtRandom(new SplittableRandom(1), 30);
        var image = source.store.image(ALL);
        var undisturbed = new SimulatedDisk();
        var hash = new StoreCopy(undisturbed, image).seal(image, CLOCK_MILLIS);

        for (var step = 1; step < undisturbed.steps(); step++) {
            var disk = new SimulatedDisk();
            disk.cutPowerAt(step);
            assertThatThrownBy(() -> new StoreCopy(disk, image).seal(image, CLOCK_MILLIS))
                    .isInstanceOf(SimulatedDisk.PowerCut.class);
            for (var seed = 0; seed < 5; seed++) {
                var found = disk.afterPowerCut(new SplittableRandom(seed));
                var sealed = StoreCopy.sealedHash(found)
                        .orElseGet(() -> new StoreCopy(found, image).seal(image, CLOCK_MILLIS));

                assertThat(sealed).isEqualTo(hash);
                assertThat(contents(opened(found.afterPowerCut(new SplittableRandom(seed))), ALL))
                        .as("step %d, seed %d", step, seed)
                        .isEqualTo(contents(source.store, ALL));
            }
        }
    }

    @Test
    void copyIsNotSealedIfAFileChangedAfterTheImageWasTaken() {
        var source = new Source();
        var file = source.create("journal");
        source.write(file, 0, BLOCK_BYTES);
        var image = source.store.image(ALL);
        var disk = new SimulatedDisk();

        source.write(file, 3, 8);

        assertThatThrownBy(() -> new StoreCopy(disk, image).seal(image, CLOCK_MILLIS))
                .hasMessageContaining("changed while their copy was being completed");
        assertThat(StoreCopy.sealedHash(disk)).isEmpty();
    }

    @Test
    void damagedBlockIsReportedAndNotCopied() {
        var source = new Source();
        source.write(source.create("journal"), 0, BLOCK_BYTES);
        var reported = new ArrayList<DamageException>();
        source.store.onDamage(reported::add);
        source.store.checkpoint().finish();
        source.disk.flipBit("data/1", 5, 1);
        var image = source.store.image(ALL);

        assertThatThrownBy(() -> new StoreCopy(new SimulatedDisk(), image).seal(image, CLOCK_MILLIS))
                .isInstanceOf(DamageException.class);
        assertThat(reported).hasSize(1);
    }

    @Test
    void sealedCopyIsNeverOverwritten() {
        var image = new Source().store.image(ALL);
        var disk = new SimulatedDisk();
        new StoreCopy(disk, image).seal(image, CLOCK_MILLIS);

        assertThatThrownBy(() -> new StoreCopy(disk, image)).hasMessageContaining("over a sealed copy");
    }

    private static Store opened(Disk disk) {
        var store = Store.open(disk, SETTINGS);
        store.recover(-1);
        return store;
    }

    private static Map<FileName, String> contents(Store store, Predicate<FileName> selected) {
        var contents = new TreeMap<FileName, String>();
        store.table().names().forEach((name, id) -> {
            if (selected.test(name)) {
                var bytes = ByteBuffer.allocate((int) store.table().length(id));
                store.read(id, 0, bytes);
                contents.put(name, id + ":" + HexFormat.of().formatHex(bytes.array()));
            }
        });
        return contents;
    }

    /** The store that is copied. */
    private static final class Source {
        private final SimulatedDisk disk = new SimulatedDisk();
        private final Store store = opened(disk);
        private long sequence;

        FileId create(String name) {
            var id = store.table().nextId();
            apply(new FileOperation.Create(id, new FileName(name)));
            return id;
        }

        void write(FileId file, long offset, int length) {
            var bytes = new byte[length];
            new SplittableRandom(sequence).nextBytes(bytes);
            apply(new FileOperation.Write(file, offset, ByteBuffer.wrap(bytes)));
        }

        void changeAtRandom(SplittableRandom random, int changes) {
            for (var change = 0; change < changes; change++) {
                var files = List.copyOf(store.table().names().values());
                var name = (random.nextInt(4) == 0 ? "foreign-" : "own-") + sequence;
                var file = files.isEmpty() ? create(name + "-first") : files.get(random.nextInt(files.size()));
                var size = random.nextInt(1, 4 * BLOCK_BYTES);
                switch (random.nextInt(10)) {
                    case 0, 1 -> create(name);
                    case 2 -> apply(new FileOperation.Delete(file));
                    case 3 -> apply(new FileOperation.Rename(file, new FileName(name)));
                    case 4 -> apply(new FileOperation.Fill(file, size));
                    case 5 -> apply(new FileOperation.Truncate(file, size));
                    default -> write(file, random.nextLong(store.table().length(file) + 1), size);
                }
            }
        }

        private void apply(FileOperation operation) {
            sequence++;
            var result = store.apply(new LogPosition(1, sequence), new Entry(1, sequence, 0, List.of(operation)));
            assertThat(result).isEqualTo(ApplyResult.APPLIED);
        }
    }
}
