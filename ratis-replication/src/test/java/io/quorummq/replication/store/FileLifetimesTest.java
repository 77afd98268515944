/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** Tests which files are expected to be deleted before they need to be flushed. */
final class FileLifetimesTest {
    private static final long FILE_BYTES = 10 << 20;
    private static final int NO_CONSUMER = Integer.MAX_VALUE;

    private final FileLifetimes lifetimes = new FileLifetimes();
    private final ArrayDeque<FileId> live = new ArrayDeque<>();
    private FileId next = FileId.FIRST;
    private long millis;

    @Test
    void filesAreLeftUnflushedOnlyWhileConsumersKeepUp() {
        assertThat(writeFiles(6, 1)).isFalse();
        lifetimes.checkpointBegins();
        assertThat(writeFiles(6, NO_CONSUMER)).isTrue();
        lifetimes.checkpointBegins();
        assertThat(writeFiles(1, NO_CONSUMER)).isFalse();
    }

    @Test
    void steadyBacklogIsFlushedAlthoughFilesAreDeletedAsFastAsTheyAreWritten() {
        writeFiles(40, 40);
        lifetimes.checkpointBegins();
        writeFiles(6, 40);
        lifetimes.checkpointBegins();

        assertThat(writeFiles(1, 40)).isFalse();
    }

    @Test
    void checkpointIsCheapRightAfterACompaction() {
        writeFiles(6, 1);
        lifetimes.checkpointBegins();

        writeFiles(4, NO_CONSUMER);
        assertThat(lifetimes.haveMostlyEnded()).isFalse();
        writeFiles(1, 1);
        assertThat(lifetimes.haveMostlyEnded()).isTrue();
    }

    /** Writes a file per second, and returns whether the last one is expected to be deleted soon. */
    private boolean writeFiles(int count, int backlog) {
        var isShortLived = false;
        for (var i = 0; i < count; i++) {
            millis += Duration.ofSeconds(1).toMillis();
            lifetimes.advance(millis);
            isShortLived = lifetimes.written(next, FILE_BYTES);
            live.add(next);
            next = next.next();
            while (live.size() > backlog) {
                lifetimes.deleted(live.remove());
            }
        }
        return isShortLived;
    }
}
