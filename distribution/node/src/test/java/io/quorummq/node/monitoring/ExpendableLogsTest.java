/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExpendableLogsTest {
    @TempDir
    Path directory;

    private long millis;

    @Test
    void givesUpFinishedLogsBeforeOldAuditFilesAndTheCurrentLog() throws IOException {
        var oldAudit = write("audit-2026-01-01-1.log.gz", 1);
        var newAudit = write("audit-2026-01-02-1.log.gz", 32);
        var report = write("hang-20260103T000000.000Z.txt", 1);
        var finished = write("quorummq-2026-01-04-1.log.gz", 1);
        var current = write("quorummq.log", 1);
        var currentAudit = write("audit.log", 1);
        var logs = new ExpendableLogs(directory, directory);

        for (var next : new Path[] {report, finished, oldAudit}) {
            assertThat(next).exists();
            assertThat(logs.deleteOldest()).isTrue();
            assertThat(next).doesNotExist();
        }
        assertThat(logs.deleteOldest()).isTrue();

        assertThat(current).isEmptyFile();
        assertThat(logs.deleteOldest()).isFalse();
        assertThat(newAudit).isNotEmptyFile();
        assertThat(currentAudit).isNotEmptyFile();
    }

    private Path write(String name, long megabytes) throws IOException {
        var file = directory.resolve(name);
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(megabytes << 20);
        }
        return Files.setLastModifiedTime(file, FileTime.fromMillis(millis += 60_000));
    }
}
