/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.store.FileName;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UsedLengthTest {
    private static final FileName NAME = new FileName("journal/one");

    @TempDir
    Path directory;

    @Test
    void nextLeaderKnowsUsedLengthUntilItWrites() throws Exception {
        try (var log = new HeldLog(directory, LogWriterLimits.DEFAULT)) {
            var first = log.files();
            var file = first.create(NAME);
            file.fill(100_000);
            file.write(0, ByteBuffer.wrap(new byte[] {1, 0, 0}), LeaderFile.UNHEARD);
            first.sync();

            var inherited = log.files().find(NAME).orElseThrow();
            assertThat(inherited.usedLength()).isEqualTo(3);

            inherited.write(3, ByteBuffer.wrap(new byte[] {2}), LeaderFile.UNHEARD);
            assertThat(inherited.usedLength()).isEqualTo(100_000);
        }
    }
}
