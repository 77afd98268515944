/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock that ensures only one process uses an instance directory. The lock is released when the process
 * exits for any reason.
 */
public final class InstanceDirectoryLock implements AutoCloseable {
    private final FileChannel channel;

    private InstanceDirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Acquires the lock. Fails if another process is using the instance directory. */
    public static InstanceDirectoryLock of(InstanceDirectory home) {
        FileChannel channel;
        try {
            channel = FileChannel.open(
                    home.lock(), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot open " + home.lock() + ", the lock file of the instance directory: " + e, e);
        }
        try {
            var lock = tryLock(channel, false);
            if (lock == null) {
                var holder = text(channel);
                throw new ConfigurationException("the instance directory " + home.directory()
                        + " is in use by another node" + (holder.isEmpty() ? "" : " (process " + holder + ")")
                        + ": stop that node, or specify another directory with --home");
            }
            writeProcessId(channel);
            return new InstanceDirectoryLock(channel);
        } catch (IOException e) {
            throw closeOnFailure(channel, new ConfigurationException("cannot lock " + home.lock() + ": " + e, e));
        } catch (ConfigurationException e) {
            throw closeOnFailure(channel, e);
        }
    }

    private static void writeProcessId(FileChannel channel) {
        try {
            channel.truncate(0);
            channel.write(
                    ByteBuffer.wrap(Long.toString(ProcessHandle.current().pid()).getBytes(US_ASCII)), 0);
        } catch (IOException ignored) {
            // The ID only improves an error message, and a node must be able to start on a full disk.
        }
    }

    /**
     * Keeps a node from starting without changing any file, so that the directory may be read-only. Fails if a node is
     * running, and returns empty if none ever has.
     */
    public static Optional<InstanceDirectoryLock> forReading(InstanceDirectory home) {
        try {
            var channel = FileChannel.open(home.lock(), StandardOpenOption.READ);
            if (tryLock(channel, true) == null) {
                throw closeOnFailure(
                        channel,
                        new ConfigurationException("the node in " + home.directory() + " is running: stop it first"));
            }
            return Optional.of(new InstanceDirectoryLock(channel));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new ConfigurationException("cannot lock " + home.lock() + ": " + e, e);
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel, boolean isShared) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, isShared);
        } catch (OverlappingFileLockException heldByThisProcess) {
            return null;
        }
    }

    private static String text(FileChannel channel) throws IOException {
        var bytes = ByteBuffer.allocate(20);
        channel.read(bytes, 0);
        return US_ASCII.decode(bytes.flip()).toString().strip();
    }

    private static ConfigurationException closeOnFailure(FileChannel channel, ConfigurationException why) {
        try {
            channel.close();
        } catch (IOException e) {
            why.addSuppressed(e);
        }
        return why;
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new IllegalStateException("cannot release the lock on the instance directory: " + e, e);
        }
    }
}
