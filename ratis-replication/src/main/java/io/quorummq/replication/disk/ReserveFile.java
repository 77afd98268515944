/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Reserves disk space as a file, which gives a node room to open on a full disk. Its bytes are random, because ZFS and
 * Btrfs can compress or deduplicate anything else.
 */
public final class ReserveFile implements DiskGuard.Reserve {
    private static final int CHUNK_BYTES = 1 << 20;
    /** Btrfs frees only whole extents when a file is truncated, and each fsync ends an extent. */
    private static final int EXTENT_BYTES = 8 * CHUNK_BYTES;

    private final Path file;

    public ReserveFile(Path file) {
        this.file = file;
    }

    /** Writes the file again if it has zeros, as releases up to 0.5.0 wrote it, because it may hold no space. */
    public void replaceZeros() throws IOException {
        var length = bytes();
        if (length >= Long.BYTES && beginsWithZeros()) {
            resize(0);
            // A reserve never takes more than a quarter of the room.
            resize(Math.min(length, Files.getFileStore(file).getUsableSpace() / 4));
        }
    }

    private boolean beginsWithZeros() throws IOException {
        try (var in = Files.newInputStream(file)) {
            return Arrays.equals(in.readNBytes(Long.BYTES), new byte[Long.BYTES]);
        }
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
        var random = new SplittableRandom();
        var chunk = new byte[CHUNK_BYTES];
        try (var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (var size = channel.truncate(bytes).size(); size < bytes; ) {
                random.nextBytes(chunk);
                var length = (int) Math.min(bytes - size, CHUNK_BYTES - size % CHUNK_BYTES);
                size += channel.write(ByteBuffer.wrap(chunk, 0, length), size);
                if (size % EXTENT_BYTES == 0) {
                    channel.force(true);
                }
            }
            channel.force(true);
        }
    }
}
