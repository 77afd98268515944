/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileFailureTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void fileSystemErrorIncludesPathAndReason() throws IOException {
        var missing = directory.resolve("missing");
        var file = Files.createFile(directory.resolve("file"));

        assertThat(text(() -> Files.size(missing))).isEqualTo(missing + ": no such file or directory");
        assertThat(text(() -> Files.createFile(file))).isEqualTo(file + ": file already exists");
        assertThat(text(() -> Files.createDirectory(file.resolve("below"))))
                .isEqualTo(file + "/below: Not a directory");
        assertThat(FileFailure.text(new IOException("broken"))).isEqualTo("broken");
    }

    private static String text(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        return FileFailure.text(catchThrowableOfType(IOException.class, call));
    }
}
