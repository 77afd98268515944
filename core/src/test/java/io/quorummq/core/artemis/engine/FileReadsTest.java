/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.jfr.Event;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileReadsTest {
    @Test
    void ignoresOtherFilesAndOtherEvents(@TempDir Path directory, @TempDir Path otherDirectory) throws Exception {
        var reads = FileReads.count(directory, ".page", () -> {
            readOnce(directory.resolve("1.page"));
            readOnce(directory.resolve("1.msg"));
            readOnce(otherDirectory.resolve("1.page"));
            new OtherEvent().commit();
        });

        assertThat(reads).isOne();
    }

    private static void readOnce(Path file) throws IOException {
        Files.write(file, new byte[] {7});
        try (var in = new FileInputStream(file.toFile())) {
            assertThat(in.read()).isEqualTo(7);
        }
    }

    /** Enabled in every recording by default, like the events that JUnit emits for concurrent tests. */
    static final class OtherEvent extends Event {}
}
