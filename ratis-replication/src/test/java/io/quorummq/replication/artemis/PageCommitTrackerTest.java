/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.artemis.PageCommitTracker.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

final class PageCommitTrackerTest {
    private final ArrayDeque<Runnable> reader = new ArrayDeque<>();
    private final PageCommitTracker commits = new PageCommitTracker(reader::add);
    private final ArrayList<String> ran = new ArrayList<>();

    @Test
    void allPositionsAreCommittedWhenNoWriteIsPending() {
        assertThat(commits.isCommitted(new Position(7, 3))).isTrue();
        assertThat(commits.runWhenCommitted(new Position(7, 3), () -> ran.add("now")))
                .isFalse();
        assertThat(ran).isEmpty();
    }

    @Test
    void batchesAreCommittedInOrder() {
        commits.begin(new Position(7, 3));
        commits.begin(new Position(8, 0));
        commits.begin(new Position(8, 2));

        assertThat(commits.isCommitted(new Position(7, 2))).isTrue();
        assertThat(commits.isCommitted(new Position(7, 3))).isFalse();

        commits.markOldestCommitted();
        assertThat(commits.isCommitted(new Position(7, 9))).isTrue();
        assertThat(commits.isCommitted(new Position(8, 0))).isFalse();

        commits.markOldestCommitted();
        commits.markOldestCommitted();
        assertThat(commits.isCommitted(new Position(9, 0))).isTrue();
    }

    @Test
    void waiterIsNotifiedOnceOnReaderThread() {
        commits.begin(new Position(1, 0));
        commits.begin(new Position(1, 2));
        assertThat(commits.runWhenCommitted(new Position(1, 2), () -> ran.add("third")))
                .isTrue();
        assertThat(commits.runWhenCommitted(new Position(1, 0), () -> ran.add("first")))
                .isTrue();

        commits.markOldestCommitted();
        assertThat(ran).isEmpty();
        read();
        assertThat(ran).containsExactly("first");

        commits.markOldestCommitted();
        commits.begin(new Position(1, 3));
        commits.markOldestCommitted();
        read();
        assertThat(ran).containsExactly("first", "third");
    }

    @Test
    void laterReadWaitsBehindEarlierUnreleasedOne() {
        commits.begin(new Position(1, 0));
        assertThat(commits.runWhenCommitted(new Position(1, 0), () -> ran.add("first")))
                .isTrue();

        commits.markOldestCommitted();
        assertThat(commits.isCommitted(new Position(1, 1))).isTrue();
        assertThat(commits.runWhenCommitted(new Position(1, 1), () -> ran.add("second")))
                .isTrue();

        read();
        assertThat(ran).containsExactly("first", "second");
        assertThat(commits.runWhenCommitted(new Position(1, 2), () -> ran.add("third")))
                .isFalse();
    }

    private void read() {
        for (Runnable task; (task = reader.poll()) != null; ) {
            task.run();
        }
    }
}
