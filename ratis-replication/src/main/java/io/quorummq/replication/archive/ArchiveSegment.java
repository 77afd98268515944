/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.peer.ClusterIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of an archive. Its name is its number, and ends in {@code .open} until it is closed and never changes again.
 *
 * <p>The file begins with a magic number, the format version and the cluster's ID. Each record follows with a marker,
 * its length and a checksum. The first is the {@link ArchivePosition} at which the segment begins.
 */
record ArchiveSegment(Path directory, long number, UUID cluster) {
    static final int HEADER_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

    private static final int MAGIC = 0x514d5141;
    private static final int VERSION = 1;
    private static final int MARKER = 0xa5c3e187;
    private static final int FRAME_BYTES = 3 * Integer.BYTES;
    private static final int START_BYTES_MAX = 4096;
    private static final Pattern NAME = Pattern.compile("(\\d{12})\\.(log|open)");

    /** Receives the records of a segment. */
    interface Reader {
        /** Is given a record and the offset at which it ends, and returns whether to continue. */
        boolean accept(ArchiveRecord record, int end) throws IOException;
    }

    /** Returns the segments in a directory, oldest first. */
    static List<ArchiveSegment> in(Path directory, UUID cluster) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> NAME.matcher(String.valueOf(file.getFileName())))
                    .filter(Matcher::matches)
                    .map(name -> Long.valueOf(name.group(1)))
                    .distinct()
                    .sorted()
                    .map(number -> new ArchiveSegment(directory, number, cluster))
                    .toList();
        }
    }

    Path openFile() {
        return directory.resolve(String.format(Locale.ROOT, "%012d.open", number));
    }

    Path closedFile() {
        return directory.resolve(String.format(Locale.ROOT, "%012d.log", number));
    }

    /** Creates the open file atomically, and returns its length. */
    int create(ArchivePosition start) throws IOException {
        var first = frame(start);
        var bytes = ByteBuffer.allocate(HEADER_BYTES + first.length)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putLong(cluster.getMostSignificantBits())
                .putLong(cluster.getLeastSignificantBits())
                .put(first);
        SyncedFiles.replace(openFile(), bytes.array());
        SyncedFiles.syncDirectory(directory);
        return bytes.capacity();
    }

    /** Returns the bytes with which a record is appended. */
    byte[] frame(ArchiveRecord record) {
        var body = record.encode();
        return ByteBuffer.allocate(FRAME_BYTES + body.length)
                .putInt(MARKER)
                .putInt(body.length)
                .putInt(checksum(ByteBuffer.wrap(body)))
                .put(body)
                .array();
    }

    /** Includes the cluster's ID, so that a message body cannot pass for a record. */
    private int checksum(ByteBuffer body) {
        var crc = new CRC32C();
        crc.update(cluster.toString().getBytes(US_ASCII));
        crc.update(body.duplicate());
        return (int) crc.getValue();
    }

    /** Returns the position at which this segment begins, without reading the rest. */
    ArchivePosition start() throws IOException {
        var start = new AtomicReference<>(ArchivePosition.EMPTY);
        read(START_BYTES_MAX, (record, end) -> {
            start.set(record.advance(ArchivePosition.EMPTY));
            return false;
        });
        return Objects.requireNonNull(start.get());
    }

    /**
     * Reads the records, and returns false if the reader has stopped. An open segment may end in a torn record.
     *
     * @throws IOException if the segment is corrupt, belongs to another cluster or has a newer format
     */
    boolean read(Reader reader) throws IOException {
        return read(Integer.MAX_VALUE, reader);
    }

    private boolean read(int bytesMax, Reader reader) throws IOException {
        // The writer may close the segment at any moment, and a copied archive can have both files.
        if (!Files.exists(closedFile())) {
            try {
                return read(openFile(), bytesMax, reader);
            } catch (NoSuchFileException e) {
                if (!Files.exists(closedFile())) {
                    throw e;
                }
            }
        }
        return read(closedFile(), bytesMax, reader);
    }

    private boolean read(Path file, int bytesMax, Reader reader) throws IOException {
        ByteBuffer in;
        try (var stream = Files.newInputStream(file)) {
            in = ByteBuffer.wrap(stream.readNBytes(bytesMax));
        }
        var owner = ownerIn(file, in);
        if (!owner.equals(cluster)) {
            throw new IOException(file + " belongs to cluster " + ClusterIds.shortForm(owner) + ", not to cluster "
                    + ClusterIds.shortForm(cluster));
        }
        var offset = HEADER_BYTES;
        do {
            var body = bodyAt(in, offset);
            if (body == null) {
                if (offset == HEADER_BYTES || file.equals(closedFile()) || hasRecordAfter(in, offset)) {
                    throw new IOException(file + " is corrupt: there is no valid record at offset " + offset);
                }
                return true;
            }
            offset += FRAME_BYTES + body.remaining();
            if (!reader.accept(ArchiveRecord.decode(body), offset)) {
                return false;
            }
        } while (offset < in.limit());
        return true;
    }

    /** Returns the cluster that the file names, which need not be the expected one. */
    UUID owner() throws IOException {
        var file = Files.exists(closedFile()) ? closedFile() : openFile();
        try (var stream = Files.newInputStream(file)) {
            return ownerIn(file, ByteBuffer.wrap(stream.readNBytes(HEADER_BYTES)));
        }
    }

    private static UUID ownerIn(Path file, ByteBuffer in) throws IOException {
        if (in.remaining() < HEADER_BYTES || in.getInt() != MAGIC) {
            throw new IOException(file + " is corrupt: it does not begin like a segment of an archive");
        }
        var version = in.getInt();
        if (version != VERSION) {
            throw new IOException(file + " has format " + version + ", but this version supports format " + VERSION
                    + "; use a newer version of QuorumMQ");
        }
        return new UUID(in.getLong(), in.getLong());
    }

    private @Nullable ByteBuffer bodyAt(ByteBuffer in, int offset) {
        var room = in.limit() - offset - FRAME_BYTES;
        if (room < 1 || in.getInt(offset) != MARKER) {
            return null;
        }
        var length = in.getInt(offset + Integer.BYTES);
        if (length < 1 || length > room) {
            return null;
        }
        var body = in.slice(offset + FRAME_BYTES, length);
        return checksum(body) == in.getInt(offset + 2 * Integer.BYTES) ? body : null;
    }

    /** Each record is fsynced before the next is written, so only the last can be torn. */
    private boolean hasRecordAfter(ByteBuffer in, int offset) {
        return IntStream.range(offset + 1, in.limit()).anyMatch(later -> bodyAt(in, later) != null);
    }

    void delete() throws IOException {
        Files.deleteIfExists(closedFile());
        Files.deleteIfExists(openFile());
    }
}
