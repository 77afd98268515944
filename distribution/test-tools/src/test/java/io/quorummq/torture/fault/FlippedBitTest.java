/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that exactly one bit is flipped, in a position where it matters, and that the flip counts as present until the
 * file is written.
 */
final class FlippedBitTest {
    private static final FileTime LONG_AGO = FileTime.from(Instant.parse("2026-01-02T03:04:05Z"));

    @TempDir
    Path home;

    @Test
    void flipsOneBitAndPreservesModificationTime() throws IOException {
        var file = write(home.resolve("file"), new byte[] {0, 0, 0});

        var flipped = FlippedBit.in(file, 1, 3);

        assertThat(file).hasBinaryContent(new byte[] {0, 8, 0});
        assertThat(flipped.isStillThere()).isTrue();
        Files.write(file, new byte[3]);
        assertThat(flipped.isStillThere()).isFalse();
    }

    @Test
    void logFlipAvoidsLastEntriesAndUnwrittenSpace() throws IOException {
        var current = Files.createDirectories(home.resolve("data/shard-0/raft/group/current"));
        var unwritten = 1 << 20;
        var written = 1 << 17;
        var bytes = new byte[written + unwritten];
        Arrays.fill(bytes, 0, written, (byte) 7);
        write(current.resolve("log_0-99"), bytes);
        var newest = write(current.resolve("log_inprogress_100"), bytes);
        write(current.resolve("raft-meta"), new byte[10]);
        var files = new NodeFiles(home, 0);

        for (int seed = 0; seed < 50; seed++) {
            var flipped = BitFlipTarget.LOG.flip(files, new Random(seed));

            assertThat(flipped.file()).isEqualTo(newest);
            assertThat(flipped.offset()).isBetween(8L, written * 3L / 4);
        }
        assertThat(files.segments())
                .extracting(NodeFiles::firstIndex)
                .extracting(index -> index.orElse(-1))
                .containsExactly(0L, 100L);
    }

    @Test
    void dataFlipTargetsFileCoveredByLastCheckpoint() throws IOException {
        var data = Files.createDirectories(home.resolve("data/shard-0/files/data"));
        write(data.resolve("2"), new byte[100]);
        write(data.resolve("3"), new byte[0]);
        write(data.resolveSibling("manifest-00000000000000000007-1"), new byte[10]);
        write(data.resolve("1"), new byte[100]);
        Files.setLastModifiedTime(data.resolve("2"), LONG_AGO);
        Files.setLastModifiedTime(data.resolve("3"), LONG_AGO);

        for (int seed = 0; seed < 20; seed++) {
            assertThat(BitFlipTarget.DATA
                            .flip(new NodeFiles(home, 0), new Random(seed))
                            .file())
                    .isEqualTo(data.resolve("2"));
        }
    }

    private static Path write(Path file, byte[] bytes) throws IOException {
        return Files.write(file, bytes);
    }
}
