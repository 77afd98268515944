/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class SyncedFilesTest {
    /** Like Windows, the zip file system has no POSIX attributes and cannot open a directory. */
    @Test
    void filesAreWrittenWithoutPosixSupport(@TempDir Path scratch) throws IOException {
        try (var zip = FileSystems.newFileSystem(scratch.resolve("disk.zip"), Map.of("create", "true"))) {
            var file = zip.getPath("/data/layout");
            OwnerOnlyFiles.createDirectory(file.getParent());

            SyncedFiles.replace(file, new byte[] {7});
            SyncedFiles.syncDirectory(file.getParent());

            assertThat(Files.readAllBytes(file)).containsExactly(7);
        }
    }

    /** Linux opens the directories of /proc, but rejects their fsync. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void failedDirectorySyncIsAnErrorWithPosixSupport(@TempDir Path scratch) {
        assertThatThrownBy(() -> SyncedFiles.syncDirectory(scratch.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> SyncedFiles.syncDirectory(Path.of("/proc/self")))
                .isExactlyInstanceOf(IOException.class);
    }
}
