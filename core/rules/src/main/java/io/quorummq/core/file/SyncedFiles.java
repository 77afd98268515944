/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.regex.Pattern;

/** Writes small files and directory entries so that they survive a power failure. */
public final class SyncedFiles {
    private static final String TEMPORARY_SUFFIX = ".durable";

    /** A temporary file of this age was left by a crash, because no write takes that long. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    private SyncedFiles() {}

    /** Creates a file that only its owner may read and syncs its content to disk. Fails if the file exists. */
    public static void create(Path file, byte[] bytes) throws IOException {
        try (var channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OwnerOnlyFiles.file(file))) {
            writeAndSync(channel, bytes);
        }
    }

    /**
     * Replaces the file's content atomically. The new content is synced to disk, but the replacement is durable only
     * after the directory is synced. Only one writer may replace a file at a time.
     */
    public static void replace(Path file, byte[] bytes) throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + TEMPORARY_SUFFIX);
        Files.deleteIfExists(temporary);
        create(temporary, bytes);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Like {@link #replace}, for a file that several threads or processes may replace at the same time. The last
     * replacement wins.
     */
    static void replaceShared(Path directory, String name, byte[] bytes) throws IOException {
        var file = directory.resolve(name);
        var temporary = Files.createTempFile(directory, name + ".", TEMPORARY_SUFFIX, OwnerOnlyFiles.file(file));
        try {
            deleteAbandoned(
                    directory, name, Files.getLastModifiedTime(temporary).toInstant());
            try (var channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                writeAndSync(channel, bytes);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void deleteAbandoned(Path directory, String name, Instant now) throws IOException {
        var own = Pattern.compile(Pattern.quote(name) + "(\\.\\d+)?" + Pattern.quote(TEMPORARY_SUFFIX));
        try (var files = Files.newDirectoryStream(directory, "*" + TEMPORARY_SUFFIX)) {
            for (var file : files) {
                if (own.matcher(String.valueOf(file.getFileName())).matches() && isAbandoned(file, now)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private static boolean isAbandoned(Path temporary, Instant now) throws IOException {
        try {
            return Files.getLastModifiedTime(temporary).toInstant().isBefore(now.minus(ABANDONED_AFTER));
        } catch (NoSuchFileException e) {
            return false; // Another writer has just moved or deleted it.
        }
    }

    private static void writeAndSync(FileChannel channel, byte[] bytes) throws IOException {
        var left = ByteBuffer.wrap(bytes);
        while (left.hasRemaining()) {
            channel.write(left);
        }
        channel.force(true);
    }

    /**
     * Makes the entries of a directory durable. Does nothing on a file system without POSIX attributes, as on Windows,
     * where a directory cannot be opened.
     */
    public static void syncDirectory(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
