/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogTailTest {
    private static final String SOUGHT = "Stopping shard 1";

    @TempDir
    Path directory;

    @Test
    void findsOnlyNewTextEvenIfItArrivesInPieces() throws IOException {
        var log = Files.writeString(directory.resolve("log"), SOUGHT + " earlier\n");
        var tail = new LogTail(log);
        assertThat(tail.hasLogged(SOUGHT)).isFalse();

        Files.writeString(log, "a line that is longer than the text\nStopping sh", StandardOpenOption.APPEND);
        assertThat(tail.hasLogged(SOUGHT)).isFalse();

        Files.writeString(log, "ard 1 now\n", StandardOpenOption.APPEND);
        assertThat(tail.hasLogged(SOUGHT)).isTrue();
    }

    @Test
    void followsALogThatWasRolledOver() throws IOException {
        var log = Files.writeString(directory.resolve("log"), "x".repeat(100));
        var tail = new LogTail(log);

        Files.writeString(log, SOUGHT);

        assertThat(tail.hasLogged(SOUGHT)).isTrue();
    }
}
