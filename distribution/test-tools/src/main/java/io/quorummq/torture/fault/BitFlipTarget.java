/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The kind of file in which {@link BitFlipFault} flips a bit to simulate disk corruption. */
enum BitFlipTarget {
    /**
     * The Raft log, excluding its last entries, where corruption cannot be distinguished from a write torn by a power
     * failure.
     */
    LOG("the Raft log", true) {
        @Override
        FlippedBit flip(NodeFiles files, RandomGenerator random) throws IOException {
            var segments = files.segments();
            var segment = segments.getLast();
            var written = written(segment);
            if (written < BYTES_MIN) {
                segment = segments.get(Math.max(0, segments.size() - 2));
                written = written(segment);
            }
            return FlippedBit.in(segment, random.nextLong(HEADER, written * 3 / 4), random.nextInt(Byte.SIZE));
        }
    },
    MANIFEST("the newest checkpoint manifest", false) {
        @Override
        FlippedBit flip(NodeFiles files, RandomGenerator random) throws IOException {
            var manifests = files.manifests();
            var newest = manifests.getLast();
            return FlippedBit.in(newest, random.nextLong(Files.size(newest)), random.nextInt(Byte.SIZE));
        }
    },
    /** A data file written before the last checkpoint. Later writes are replayed from the Raft log at startup. */
    DATA("the queue data files", false) {
        @Override
        FlippedBit flip(NodeFiles files, RandomGenerator random) throws IOException {
            var manifests = files.manifests();
            var checkpoint = Files.getLastModifiedTime(manifests.getLast());
            var candidates = new ArrayList<Path>();
            for (var file : files.contents()) {
                if (Files.size(file) > 0 && Files.getLastModifiedTime(file).compareTo(checkpoint) < 0) {
                    candidates.add(file);
                }
            }
            var file = RandomChoices.one(random, candidates.isEmpty() ? files.contents() : candidates);
            return FlippedBit.in(file, random.nextLong(Files.size(file)), random.nextInt(Byte.SIZE));
        }
    };

    private static final int HEADER = 8;
    private static final long BYTES_MIN = 64 << 10;
    private static final int PIECE = 1 << 16;

    private final String about;
    private final boolean isRefused;

    BitFlipTarget(String about, boolean isRefused) {
        this.about = about;
        this.isRefused = isRefused;
    }

    /** Flips one random bit. The node must be stopped. */
    abstract FlippedBit flip(NodeFiles files, RandomGenerator random) throws IOException;

    String description() {
        return about;
    }

    /** Returns whether this kind of corruption prevents a node from starting. */
    boolean preventsStartup() {
        return isRefused;
    }

    String nameSuffix() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the number of bytes written to a Raft log segment. The file is longer than that, and the rest is zeros.
     */
    private static long written(Path segment) throws IOException {
        try (var channel = FileChannel.open(segment)) {
            var piece = ByteBuffer.allocate(PIECE);
            for (var end = channel.size(); end > 0; end -= PIECE) {
                var start = Math.max(0, end - PIECE);
                piece.clear().limit((int) (end - start));
                while (piece.hasRemaining() && channel.read(piece, start + piece.position()) >= 0) {
                    // Keep reading until the buffer is full.
                }
                for (int at = piece.position() - 1; at >= 0; at--) {
                    if (piece.get(at) != 0) {
                        return start + at + 1;
                    }
                }
            }
        }
        return 0;
    }
}
