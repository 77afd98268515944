/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OwnerOnlyFilesTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void createdFilesAreAccessibleOnlyToOwner() throws IOException {
        var made = directory.resolve("above").resolve("made");
        OwnerOnlyFiles.createDirectory(made);
        OwnerOnlyFiles.createFile(made.resolve("secret"));

        assertThat(permissions(made)).isEqualTo("rwx------");
        assertThat(permissions(made.resolve("secret"))).isEqualTo("rw-------");
    }

    @Test
    void existingFilesAreLeftUnchanged() throws IOException {
        var file = Files.writeString(directory.resolve("file"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

        OwnerOnlyFiles.createFile(file);
        OwnerOnlyFiles.createDirectory(directory);

        assertThat(file).hasContent("old");
        assertThat(permissions(file)).isEqualTo("rw-r-----");
        assertThatThrownBy(() -> OwnerOnlyFiles.createDirectory(file)).isInstanceOf(FileAlreadyExistsException.class);
        assertThatThrownBy(() -> OwnerOnlyFiles.createFile(directory)).isInstanceOf(FileAlreadyExistsException.class);
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
