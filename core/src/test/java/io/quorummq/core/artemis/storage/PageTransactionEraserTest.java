/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFile;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PageTransactionEraserTest {
    private static final int MESSAGES = 10_000;
    private static final int LENGTH = 100;

    /**
     * On replicated files, a read after a write costs a round trip to the other nodes, and each write costs a checksum
     * of its block.
     */
    @Test
    void erasesOnlyTransactionIdsWithOneReadAndFewWrites(@TempDir Path directory) throws Exception {
        var numbers = new BitSet();
        numbers.set(1, MESSAGES);
        numbers.clear(5000);
        var path = Files.write(directory.resolve("1.page"), page(new BitSet()));
        var calls = new StringBuilder();
        var file =
                new NIOSequentialFile(
                        new NIOSequentialFileFactory(directory.toFile(), 1), directory.toFile(), "1.page", 1) {
                    @Override
                    public int read(ByteBuffer bytes) throws Exception {
                        calls.append('r');
                        return super.read(bytes);
                    }

                    @Override
                    public void writeDirect(ByteBuffer bytes, boolean sync) throws Exception {
                        calls.append('w');
                        super.writeDirect(bytes, sync);
                    }
                };

        new PageTransactionEraser(file).eraseTransactionIds(numbers);

        assertThat(path).hasBinaryContent(page(numbers));
        assertThat(calls).matches("rw{1,20}");
    }

    private static byte[] page(BitSet settled) {
        var page = ByteBuffer.allocate(MESSAGES * (LENGTH + 6));
        for (var n = 0; n < MESSAGES; n++) {
            page.put((byte) '{')
                    .putInt(LENGTH)
                    .putLong(settled.get(n) ? -1 : n)
                    .put(new byte[LENGTH - Long.BYTES])
                    .put((byte) '}');
        }
        return page.array();
    }
}
