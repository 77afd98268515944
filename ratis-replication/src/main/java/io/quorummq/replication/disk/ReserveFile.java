/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reserves disk space as a file of zeros. The file is deleted when the node closes for a full disk or starts on one, so that
 * it has room to open.
 */
public final class ReserveFile implements DiskGuard.Reserve {
    private static final int CHUNK_BYTES = 1 << 20;

    private final Path file;
    private final long bytes;

    public ReserveFile(Path file, long bytes) {
        this.file = file;
        this.bytes = bytes;
    }

    @Override
    public void allocate() throws IOException {
        if (Files.exists(file) && Files.size(file) == bytes) {
            return;
        }
        var zeros = ByteBuffer.allocate(CHUNK_BYTES);
        try (var channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            for (var left = bytes; left > 0; ) {
                left -= channel.write(zeros.clear().limit((int) Math.min(left, CHUNK_BYTES)));
            }
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    @Override
    public void release() throws IOException {
        Files.deleteIfExists(file);
    }
}
