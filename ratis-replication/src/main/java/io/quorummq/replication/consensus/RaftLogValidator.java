/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.file.SyncedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates a Raft log before Ratis opens it. A power failure may leave the end of the last segment half written, which
 * Ratis treats as corruption because the file was preallocated with zeros. Such a torn tail was never acknowledged and
 * is truncated. Any other inconsistency is corruption, and the log is rejected.
 *
 * <p>A tail counts as torn if no valid entry follows the first bad byte of the open segment. If a valid entry does
 * follow, the bad bytes may have been acknowledged, and truncating there would lose the later entries.
 */
final class RaftLogValidator {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogValidator.class);
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
    private static final int CHECKSUM_BYTES = 4;
    private static final int LENGTH_BYTES_MAX = 5;
    /**
     * The first byte of every entry. An entry of a real log begins with its term, which is never 0, so entries are
     * cheap to search for.
     */
    private static final byte TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;

    private static final long INDEX_JUMP_MAX = 1_000_000;

    private RaftLogValidator() {}

    /**
     * The contents of the log: the indexes of its first and last entry, the offset at which a torn tail was truncated,
     * if any, the terms keyed by their first index, and the configuration entries keyed by their index.
     */
    record Extent(
            long first,
            long last,
            OptionalLong cutAt,
            NavigableMap<Long, Long> terms,
            NavigableMap<Long, LogEntryProto> configurations) {
        static final Extent EMPTY = new Extent(
                -1, -1, OptionalLong.empty(), Collections.emptyNavigableMap(), Collections.emptyNavigableMap());

        Extent {
            terms = Collections.unmodifiableNavigableMap(new TreeMap<>(terms));
            configurations = Collections.unmodifiableNavigableMap(new TreeMap<>(configurations));
        }

        boolean contains(long index) {
            return !isEmpty() && index >= first && index <= last;
        }

        boolean isEmpty() {
            return last < first || first < 0;
        }

        /**
         * Returns whether the log has an entry of a different term at this index. If so, the log differs from the
         * committed entries from that index onward at the latest.
         */
        boolean contradicts(long index, long term) {
            var known = terms.floorEntry(index);
            return contains(index) && known != null && known.getValue() != term;
        }
    }

    /**
     * Checks every entry and truncates a torn tail; nothing else is modified. All segments are fsynced, because a
     * killed process may have left entries that it had not fsynced, and Ratis acknowledges the entries it reads without
     * another fsync.
     *
     * @throws CorruptLogException if the log is corrupt; the message names the file and the offset
     */
    static Extent repair(Path logDirectory) throws IOException {
        return scan(logDirectory, true, entry -> {});
    }

    /** Checks every entry and passes it on. A torn tail is ignored, and nothing is modified. */
    static Extent read(Path logDirectory, Consumer<LogEntryProto> reader) throws IOException {
        return scan(logDirectory, false, reader);
    }

    private static Extent scan(Path logDirectory, boolean repairs, Consumer<LogEntryProto> reader) throws IOException {
        var extent = Extent.EMPTY;
        var terms = new TreeMap<Long, Long>();
        var configurations = new TreeMap<Long, LogEntryProto>();
        for (var segment : segments(logDirectory)) {
            if (!extent.isEmpty() && segment.start() != extent.last() + 1) {
                throw new CorruptLogException(
                        segment.file(),
                        0,
                        "it begins at index " + segment.start() + ", but the segment before it ends at "
                                + extent.last());
            }
            var scan = new SegmentScanner(segment, Files.readAllBytes(segment.file()), terms);
            scan.run(reader);
            configurations.putAll(scan.configurations);
            var cut = OptionalLong.empty();
            if (scan.damage != null) {
                scan.requireTornTail();
                cut = repairs ? OptionalLong.of(scan.truncate()) : cut;
            } else if (segment.end().isPresent() && scan.last != segment.end().getAsLong()) {
                throw new CorruptLogException(segment.file(), scan.position, "it ends at index " + scan.last);
            }
            if (repairs) {
                sync(segment.file());
            }
            extent = new Extent(
                    extent.first() < 0 ? segment.start() : extent.first(), scan.last, cut, terms, configurations);
        }
        if (repairs && !extent.isEmpty()) {
            SyncedFiles.syncDirectory(logDirectory);
        }
        return extent;
    }

    private static void sync(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /**
     * Deletes a log that does not continue from its state, as after a snapshot transfer. Either the log ends before the
     * state, in which case Ratis would keep the open segment and reject every new entry because of the gap, or it has a
     * different entry at the state's position. The oldest segment is deleted first, so that the segments left after a
     * crash are still contiguous.
     */
    static void removeCovered(Path logDirectory) throws IOException {
        for (var segment : segments(logDirectory)) {
            Files.delete(segment.file());
            SyncedFiles.syncDirectory(logDirectory);
        }
    }

    private static List<Segment> segments(Path directory) throws IOException {
        var segments = new ArrayList<Segment>();
        if (!Files.isDirectory(directory)) {
            return segments;
        }
        try (var files = Files.newDirectoryStream(directory, "log_*")) {
            for (var file : files) {
                var name = file.getFileName().toString();
                var closed = CLOSED.matcher(name);
                var open = OPEN.matcher(name);
                if (closed.matches()) {
                    segments.add(new Segment(
                            file, Long.parseLong(closed.group(1)), OptionalLong.of(Long.parseLong(closed.group(2)))));
                } else if (open.matches() && Files.size(file) > 0) {
                    segments.add(new Segment(file, Long.parseLong(open.group(1)), OptionalLong.empty()));
                }
            }
        }
        segments.sort(Comparator.comparingLong(Segment::start));
        return segments;
    }

    private record Segment(Path file, long start, OptionalLong end) {}

    /** Scans one segment up to its end or its first bad byte. */
    private static final class SegmentScanner {
        private final Segment segment;
        private final byte[] bytes;
        private final NavigableMap<Long, Long> terms;
        private final NavigableMap<Long, LogEntryProto> configurations = new TreeMap<>();
        private int position;
        private long last;
        private LogEntryProto entryRead = LogEntryProto.getDefaultInstance();
        private @Nullable String damage;

        SegmentScanner(Segment segment, byte[] bytes, NavigableMap<Long, Long> terms) {
            this.segment = segment;
            this.bytes = bytes;
            this.terms = terms;
            this.last = segment.start() - 1;
        }

        void run(Consumer<LogEntryProto> reader) {
            var header = SegmentedRaftLogFormat.getHeaderBytebuffer();
            if (!startsWith(header)) {
                damage = "its header is damaged";
                return;
            }
            position = header.remaining();
            while (position < bytes.length && bytes[position] != SegmentedRaftLogFormat.getTerminator()) {
                var length = validEntryAt(position, last + 1, last + 1);
                if (length < 0) {
                    damage = "there is no valid entry for index " + (last + 1);
                    return;
                }
                position += length;
                last++;
                reader.accept(entryRead);
                if (terms.isEmpty() || terms.lastEntry().getValue() != entryRead.getTerm()) {
                    terms.put(last, entryRead.getTerm());
                }
                if (entryRead.hasConfigurationEntry()) {
                    configurations.put(last, entryRead);
                }
            }
            if (!onlyZerosFrom(position)) {
                damage = "the data after index " + last + " is not a valid entry";
            }
        }

        void requireTornTail() throws IOException {
            if (segment.end().isPresent() || validEntryFollows()) {
                throw new CorruptLogException(segment.file(), position, String.valueOf(damage));
            }
        }

        /** Truncates the torn tail and returns the offset of the truncation. */
        long truncate() throws IOException {
            LOG.warn(
                    "Truncating the torn tail of Raft log segment {}: {}, at offset {}, and no valid"
                            + " entry follows. The interrupted write was never acknowledged.",
                    segment.file(),
                    damage,
                    position);
            try (var channel = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
                channel.truncate(position);
                channel.force(true);
            }
            return position;
        }

        private boolean startsWith(ByteBuffer header) {
            return bytes.length >= header.remaining()
                    && ByteBuffer.wrap(bytes, 0, header.remaining()).equals(header);
        }

        private boolean validEntryFollows() {
            for (var offset = position + 1; offset < bytes.length; offset++) {
                if (bytes[offset] != 0 && validEntryAt(offset, last + 1, last + INDEX_JUMP_MAX) > 0) {
                    return true;
                }
            }
            return false;
        }

        private boolean onlyZerosFrom(int offset) {
            for (var i = offset; i < bytes.length; i++) {
                if (bytes[i] != SegmentedRaftLogFormat.getTerminator()) {
                    return false;
                }
            }
            return true;
        }

        /**
         * Returns the total length of the entry at this offset, or -1 if there is no valid entry with an index in the
         * given range.
         */
        private int validEntryAt(int offset, long indexMin, long indexMax) {
            var body = 0;
            var lengthBytes = 0;
            for (; ; lengthBytes++) {
                if (lengthBytes == LENGTH_BYTES_MAX || offset + lengthBytes >= bytes.length) {
                    return -1;
                }
                var next = bytes[offset + lengthBytes];
                body |= (next & 0x7f) << (7 * lengthBytes);
                if (next >= 0) {
                    lengthBytes++;
                    break;
                }
            }
            var end = (long) offset + lengthBytes + body;
            if (body <= 0 || end + CHECKSUM_BYTES > bytes.length || bytes[offset + lengthBytes] != TERM_TAG) {
                return -1;
            }
            var crc = new CRC32C();
            crc.update(bytes, offset, lengthBytes + body);
            if ((int) crc.getValue() != ByteBuffer.wrap(bytes).getInt((int) end)) {
                return -1;
            }
            try {
                var entry = LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, offset + lengthBytes, body));
                var index = entry.getIndex();
                entryRead = entry;
                return index >= indexMin && index <= indexMax ? lengthBytes + body + CHECKSUM_BYTES : -1;
            } catch (InvalidProtocolBufferException e) {
                LOG.debug(
                        "{}: the checksum at offset {} is valid, but the data is not a log entry",
                        segment.file(),
                        offset,
                        e);
                return -1;
            }
        }
    }
}
