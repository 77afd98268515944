/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.backup.WriteGuard;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests how long a backup holds back replica moves and splits. */
final class BackupProgressTest {
    private final AtomicLong nanos = new AtomicLong();
    private final BackupProgress progress = new BackupProgress(nanos::get);

    @Test
    void slowBackupCountsAsLongAsItWrites() throws IOException {
        passMinutes(60);
        assertThat(progress.tryBegin()).isTrue();

        for (var write = 0; write < 10; write++) {
            passMinutes(14);
            assertThat(progress.isAdvancing()).isTrue();
            progress.tracking(WriteGuard.NONE).beforeWrite(1);
        }

        assertThat(progress.problem()).isEmpty();
        progress.end();
        assertThat(progress.isAdvancing()).isFalse();
    }

    @Test
    void stalledBackupStopsCountingButStillExcludesAnother() {
        assertThat(progress.tryBegin()).isTrue();

        passMinutes(15);

        assertThat(progress.tryBegin()).isFalse();
        assertThat(progress.isAdvancing()).isFalse();
        assertThat(progress.problem().orElseThrow()).contains("has written nothing for 15 min");
        progress.end();
        assertThat(progress.problem()).isEmpty();
        assertThat(progress.tryBegin()).isTrue();
        assertThat(progress.isAdvancing()).isTrue();
    }

    @Test
    void trackedGuardCanStillStopTheBackup() {
        var guard = progress.tracking(bytes -> {
            throw new IOException("the disk is too full");
        });

        assertThatThrownBy(() -> guard.beforeWrite(1)).hasMessage("the disk is too full");
    }

    private void passMinutes(int minutes) {
        nanos.addAndGet(Duration.ofMinutes(minutes).toNanos());
    }
}
