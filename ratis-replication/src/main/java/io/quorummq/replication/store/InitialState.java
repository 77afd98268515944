/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Presents the files of an imported Artemis broker as the initial state of a new Raft group, before its first log
 * entry. The same files always produce the same state, regardless of where and when they are read.
 */
public final class InitialState {
    private final Manifest manifest;
    private final Map<FileId, Content> contents = new HashMap<>();
    private final BlockChecksums blockSums;

    /** The contents of one file, which must not change. */
    public interface Content {
        long length() throws IOException;

        /** Fills the buffer with the bytes at the given offset. */
        void read(long offset, ByteBuffer into) throws IOException;
    }

    /** Reads all files once to compute their checksums. */
    public InitialState(SortedMap<FileName, ? extends Content> files) throws IOException {
        var blockBytes = StoreSettings.DEFAULT.blockBytes();
        blockSums = new BlockChecksums(blockBytes);
        var images = new ArrayList<FileImage>();
        var next = FileId.FIRST;
        for (var file : files.entrySet()) {
            images.add(image(next, file.getKey(), file.getValue()));
            contents.put(next, file.getValue());
            next = next.next();
        }
        manifest = new Manifest(
                StoredBackup.RESTORED,
                -1,
                blockBytes,
                next,
                new Fence.Open(0, 0),
                0,
                Collections.emptySortedMap(),
                List.copyOf(images));
    }

    private FileImage image(FileId id, FileName name, Content content) throws IOException {
        var length = content.length();
        var sums = new int[Math.toIntExact(Math.ceilDiv(length, blockSums.blockBytes()))];
        var bytes = ByteBuffer.allocate(blockSums.blockBytes());
        var zeroFrom = 0L;
        for (int block = 0; block < sums.length; block++) {
            var start = (long) block * blockSums.blockBytes();
            fill(content, start, (int) Math.min(blockSums.blockBytes(), length - start), bytes);
            sums[block] = blockSums.of(bytes, 0);
            if (sums[block] != 0 || !isZero(bytes.rewind())) {
                zeroFrom = start + bytes.limit();
            }
        }
        return new FileImage(id, name, length, zeroFrom, sums);
    }

    private static void fill(Content content, long offset, int length, ByteBuffer bytes) throws IOException {
        content.read(offset, bytes.clear().limit(length));
        bytes.flip();
    }

    private static boolean isZero(ByteBuffer bytes) {
        for (int at = bytes.position(); at < bytes.limit(); at++) {
            if (bytes.get(at) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the manifest from which {@link SnapshotImport#begin} creates a replica's files. */
    public ByteBuffer manifest() {
        return manifest.encode();
    }

    /** Returns a hash of the state, which is equal for equal files. */
    public String hash() {
        return HexFormat.of().formatHex(manifest.hash());
    }

    /** Reads a block again, and fails if it has changed since its checksum was computed. */
    public ByteBuffer read(SnapshotImport.Block block) throws IOException {
        var image = manifest.files().get((int) (block.file().value() - FileId.FIRST.value()));
        var content = contents.get(block.file());
        if (content == null) {
            throw new IllegalArgumentException("file " + block.file() + " is not among the files being imported"
                    + " from an Artemis broker, but one of its blocks was requested; this is an internal"
                    + " error, not a problem with the imported data");
        }
        var bytes = ByteBuffer.allocate(block.length());
        fill(content, (long) block.number() * blockSums.blockBytes(), block.length(), bytes);
        if (blockSums.of(bytes, 0) != image.sum(block.number())) {
            throw new IOException(image.name() + " changed while it was read"
                    + " for the import; make sure that the old broker is stopped, then import again");
        }
        return bytes.rewind();
    }
}
