/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a stopped Artemis broker from starting while its files are read for an import, by holding shared locks on
 * the files that the broker locks exclusively. Nothing is written.
 */
public final class SourceBrokerLock implements AutoCloseable {
    private static final List<String> NAMES = List.of("server.lock", "serverlock.0", "serverlock.1", "serverlock.2");

    private final List<FileChannel> channels = new ArrayList<>();

    private SourceBrokerLock() {}

    /**
     * Acquires the locks. The result must be closed when the files have been read.
     *
     * @throws ConfigurationException if the broker is running
     */
    public static SourceBrokerLock of(SourceBroker broker) throws IOException {
        var held = new SourceBrokerLock();
        try {
            for (var name : NAMES) {
                var file = broker.locks().resolve(name);
                if (Files.exists(file)) {
                    held.take(file);
                }
            }
            return held;
        } catch (IOException | RuntimeException e) {
            held.close();
            throw e;
        }
    }

    private void take(Path file) throws IOException {
        var channel = FileChannel.open(file);
        channels.add(channel);
        if (tryLock(channel) == null) {
            throw new ConfigurationException(
                    "the old broker is still running and holds a lock on " + file + ". Stop it first");
        }
    }

    /** Tries to take a shared lock, which is possible on a file that is open only for reading. */
    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, true);
        } catch (OverlappingFileLockException heldByThisProcess) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        for (var channel : channels) {
            channel.close();
        }
    }
}
