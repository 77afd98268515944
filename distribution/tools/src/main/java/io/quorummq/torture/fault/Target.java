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

/** Which of a node's files a bit is flipped in. */
enum Target {
    /** Not in the last entries: what is damaged there cannot be told from a write that a power cut tore. */
    LOG("the Raft log", true) {
        @Override
        FlippedBit flip(NodeFiles files, RandomGenerator random) throws IOException {
            var segments = files.segments();
            var segment = segments.get(segments.size() - 1);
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
            var newest = manifests.get(manifests.size() - 1);
            return FlippedBit.in(newest, random.nextLong(Files.size(newest)), random.nextInt(Byte.SIZE));
        }
    },
    /** Of what was written before the last checkpoint: what is later is written again from the log at the start. */
    DATA("the queue data files", false) {
        @Override
        FlippedBit flip(NodeFiles files, RandomGenerator random) throws IOException {
            var manifests = files.manifests();
            var checkpoint = Files.getLastModifiedTime(manifests.get(manifests.size() - 1));
            var candidates = new ArrayList<Path>();
            for (var file : files.contents()) {
                if (Files.size(file) > 0 && Files.getLastModifiedTime(file).compareTo(checkpoint) < 0) {
                    candidates.add(file);
                }
            }
            var file = Draws.one(random, candidates.isEmpty() ? files.contents() : candidates);
            return FlippedBit.in(file, random.nextLong(Files.size(file)), random.nextInt(Byte.SIZE));
        }
    };

    private static final int HEADER = 8;
    private static final long BYTES_MIN = 64 << 10;
    private static final int PIECE = 1 << 16;

    private final String about;
    private final boolean isRefused;

    Target(String about, boolean isRefused) {
        this.about = about;
        this.isRefused = isRefused;
    }

    /** Flips one bit, drawn; the node must be stopped. */
    abstract FlippedBit flip(NodeFiles files, RandomGenerator random) throws IOException;

    String about() {
        return about;
    }

    /** Whether a node with such damage does not start at all. */
    boolean isRefused() {
        return isRefused;
    }

    String inNames() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A file of the log is longer than what was written to it; behind that it is zero. */
    private static long written(Path segment) throws IOException {
        try (var channel = FileChannel.open(segment)) {
            var piece = ByteBuffer.allocate(PIECE);
            for (var end = channel.size(); end > 0; end -= PIECE) {
                var start = Math.max(0, end - PIECE);
                piece.clear().limit((int) (end - start));
                while (piece.hasRemaining() && channel.read(piece, start + piece.position()) >= 0) {
                    // goes on until the piece is full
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
