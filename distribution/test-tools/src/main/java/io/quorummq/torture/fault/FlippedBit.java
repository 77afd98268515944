/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;

/**
 * A bit that was flipped in a file to simulate disk corruption. The file's modification time is preserved, so that it
 * does not reveal the change.
 */
record FlippedBit(Path file, long offset, int bit, FileTime lastWritten) {
    static FlippedBit in(Path file, long offset, int bit) throws IOException {
        var lastWritten = Files.getLastModifiedTime(file);
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var one = ByteBuffer.allocate(1);
            if (channel.read(one, offset) != 1) {
                throw new IllegalArgumentException("cannot flip a bit: " + file + " has no byte at offset " + offset);
            }
            one.put(0, (byte) (one.get(0) ^ 1 << bit));
            channel.write(one.rewind(), offset);
            channel.force(true);
        }
        Files.setLastModifiedTime(file, lastWritten);
        return new FlippedBit(file, offset, bit, lastWritten);
    }

    /** Returns whether the file still exists and has not been written since the flip. */
    boolean isStillThere() throws IOException {
        return Files.exists(file) && Files.getLastModifiedTime(file).equals(lastWritten);
    }

    @Override
    public String toString() {
        return "bit %d at offset %d of %s".formatted(bit, offset, file);
    }
}
