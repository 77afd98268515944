/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a replica whose snapshot transfer fails after it has deleted files to make room. */
final class ObsoleteFilesTest {
    private static final StoreSettings SETTINGS = new StoreSettings(64, 4);
    private static final List<FileOperation> LOG = List.of(
            new FileOperation.Create(FileId.FIRST, new FileName("a")),
            new FileOperation.Write(FileId.FIRST, 0, ByteBuffer.wrap(new byte[] {1})),
            new FileOperation.Write(FileId.FIRST, 1, ByteBuffer.wrap(new byte[] {2})),
            new FileOperation.Delete(FileId.FIRST));
    private static final int BEFORE_DELETION = LOG.size() - 1;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicaIsUnreadableUntilItHasAppliedTheDeletions(boolean isNewestManifestDamaged) throws Exception {
        var disk = replica(BEFORE_DELETION);
        var later = new ManifestFiles(replica(LOG.size())).newest().orElseThrow();

        new ObsoleteFiles(disk, later.encode()).delete();

        assertThat(DataFiles.idsIn(disk)).isEmpty();
        if (isNewestManifestDamaged) {
            ManifestFiles.write(disk, ManifestFiles.fileName(position(BEFORE_DELETION)), ByteBuffer.allocate(1));
        }
        try (var store = Store.open(disk.afterPowerCut(new SplittableRandom(1)), SETTINGS)) {
            store.recover(BEFORE_DELETION);
            applyUntil(store, BEFORE_DELETION);
            assertThat(store.redoing()).isTrue();

            applyUntil(store, LOG.size());
            assertThat(store.scrub().run(Long.MAX_VALUE).damage()).isEmpty();
        }
    }

    /** Returns the disk of a closed replica that has taken a checkpoint after each entry. */
    private static SimulatedDisk replica(int lastIndex) {
        var disk = new SimulatedDisk();
        try (var store = Store.open(disk, SETTINGS)) {
            store.recover(-1);
            for (var index = 1; index <= lastIndex; index++) {
                applyUntil(store, index);
                store.checkpoint().finish();
            }
        }
        return disk;
    }

    private static void applyUntil(Store store, int lastIndex) {
        for (var index = (int) Math.max(0, store.applied().index()) + 1; index <= lastIndex; index++) {
            store.apply(position(index), new Entry(1, index, 0, List.of(LOG.get(index - 1))));
        }
    }

    private static LogPosition position(int index) {
        return new LogPosition(1, index);
    }
}
