/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the lines that are appended to a log file, cheaply enough to be polled every few milliseconds. */
final class LogTail {
    private static final int READ_BYTES_MAX = 1 << 20;

    private final Path file;
    private final StringBuilder text = new StringBuilder();
    private long position;

    /** Begins at the current end of the file. */
    LogTail(Path file) throws IOException {
        this.file = file;
        this.position = Files.size(file);
    }

    /** Returns whether the given ASCII text has been appended. Each call must ask for the same text. */
    boolean hasLogged(String sought) throws IOException {
        try (var channel = FileChannel.open(file)) {
            if (channel.size() < position) {
                position = 0; // The log was rolled over.
            }
            var bytes = ByteBuffer.allocate((int) Math.min(READ_BYTES_MAX, channel.size() - position));
            position += Math.max(0, channel.read(bytes, position));
            text.append(StandardCharsets.ISO_8859_1.decode(bytes.flip()));
        } catch (NoSuchFileException rollingOver) {
            position = 0;
        }
        if (text.indexOf(sought) >= 0) {
            return true;
        }
        text.delete(0, Math.max(0, text.length() - sought.length()));
        return false;
    }
}
