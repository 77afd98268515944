/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReserveFileTest {
    private static final int MB = 1 << 20;

    private final Path file;
    private final ReserveFile reserve;

    ReserveFileTest(@TempDir Path directory) {
        file = directory.resolve("reserve");
        reserve = new ReserveFile(file);
    }

    @Test
    void growsAndShrinks() throws IOException {
        assertThat(reserve.bytes()).isZero();

        for (var bytes : new long[] {5, MB + 17, 100, 0}) {
            reserve.resize(bytes);

            assertThat(file).hasSize(bytes);
            assertThat(reserve.bytes()).isEqualTo(bytes);
        }
    }

    @Test
    void canBeNeitherCompressedNorDeduplicated() throws IOException {
        reserve.resize(2 * MB);

        var bytes = Files.readAllBytes(file);
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        assertThat(compressed.size()).isGreaterThanOrEqualTo(bytes.length);
        assertThat(Arrays.mismatch(bytes, 0, MB, bytes, MB, 2 * MB)).isNotNegative();
    }

    @Test
    void onlyTheZerosOfAnEarlierReleaseAreReplaced() throws IOException {
        reserve.replaceZeros();
        assertThat(file).doesNotExist();

        Files.write(file, new byte[MB]);
        reserve.replaceZeros();
        var replaced = Files.readAllBytes(file);
        assertThat(replaced).hasSize(MB).isNotEqualTo(new byte[MB]);

        reserve.replaceZeros();
        assertThat(file).hasBinaryContent(replaced);
    }
}
