/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** Tests when checkpoints wait for files to be deleted. */
final class FileLifetimesTest {
    private static final long FILE_BYTES = 10 << 20;

    private final FileLifetimes lifetimes = new FileLifetimes();
    private final ArrayDeque<FileId> live = new ArrayDeque<>();
    private FileId next = FileId.FIRST;

    @Test
    void checkpointWaitsOnlyWhileConsumersKeepUp() {
        writeFiles(6, 1);
        assertThat(lifetimes.checkpointBegins()).isEqualTo(9 * FILE_BYTES);
        assertThat(lifetimes.areShort()).isTrue();

        writeFiles(6, Integer.MAX_VALUE);
        assertThat(lifetimes.checkpointBegins()).isZero();
        assertThat(lifetimes.areShort()).isFalse();
    }

    @Test
    void steadyBacklogIsNotShortLivedAlthoughFilesAreDeletedAsFastAsTheyAreWritten() {
        writeFiles(10, 10);
        lifetimes.checkpointBegins();

        writeFiles(6, 10);

        assertThat(lifetimes.checkpointBegins()).isZero();
    }

    private void writeFiles(int count, int backlog) {
        for (var i = 0; i < count; i++) {
            lifetimes.created(next);
            lifetimes.written(FILE_BYTES);
            live.add(next);
            next = next.next();
            if (live.size() > backlog) {
                lifetimes.deleted(live.remove(), FILE_BYTES);
            }
        }
    }
}
