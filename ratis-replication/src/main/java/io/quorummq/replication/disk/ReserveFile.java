/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Reserves disk space as a file of zeros, which gives a node room to open on a full disk. */
public final class ReserveFile implements DiskGuard.Reserve {
    private static final int CHUNK_BYTES = 1 << 20;

    private final Path file;

    public ReserveFile(Path file) {
        this.file = file;
    }

    @Override
    public long bytes() {
        return file.toFile().length();
    }

    @Override
    public void resize(long bytes) throws IOException {
        if (bytes() == bytes) {
            return;
        }
        var zeros = ByteBuffer.allocate(CHUNK_BYTES);
        try (var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (var size = channel.truncate(bytes).size(); size < bytes; ) {
                size += channel.write(zeros.clear().limit((int) Math.min(bytes - size, CHUNK_BYTES)), size);
            }
            channel.force(true);
        }
    }
}
