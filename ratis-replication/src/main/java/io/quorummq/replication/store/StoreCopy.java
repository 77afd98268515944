/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * An incremental local copy of the files of a running store, which becomes the initial state of a new Raft group. Each
 * {@link #update} writes the blocks whose checksums differ from those of the copy, so it also notices a file that was
 * overwritten in place. The copy shares no file with the store.
 *
 * <p>The copy is worthless until it is {@linkplain #seal sealed}, and is durable from then on. Only one thread at a time
 * may use an instance. After an exception, the instance must be closed.
 */
public final class StoreCopy implements AutoCloseable {
    private static final int OPEN_FILES_MAX = 64;

    /** Syncing in small portions keeps the fsyncs of the Raft log, which uses the same disk, short. */
    private static final long UNSYNCED_BYTES_MAX = 16 << 20;

    private final Disk disk;
    private final DataFiles data;
    private final int blockBytes;
    private final BlockChecksums blockSums;
    private final ByteBuffer buffer;
    private final Map<FileId, CopiedFile> files = new HashMap<>();
    private final Set<FileId> unsynced = new HashSet<>();
    private long unsyncedBytes;

    /**
     * Starts a copy of the store from which the image was taken, and deletes the files of an unfinished copy.
     *
     * @throws IllegalStateException if the disk holds a sealed copy
     */
    public StoreCopy(Disk disk, StoreImage first) {
        this.disk = disk;
        blockBytes = first.blockBytes();
        blockSums = new BlockChecksums(blockBytes);
        buffer = ByteBuffer.allocate(blockBytes);
        data = new DataFiles(disk, DataFiles.DIRECTORY, OPEN_FILES_MAX);
        if (sealedHash(disk).isPresent()) {
            throw new IllegalStateException("cannot start a copy of the replicated files over a sealed copy");
        }
        try {
            disk.makeDirectory(DataFiles.DIRECTORY);
            for (var name : disk.list(DataFiles.DIRECTORY)) {
                disk.unlink(DataFiles.DIRECTORY + "/" + name);
            }
        } catch (IOException e) {
            throw new StoreFailureException("starting a copy of the replicated files", e);
        }
    }

    /**
     * Returns the hash of the sealed copy on the disk, if there is one. The copy is durable when this method returns.
     *
     * @throws DamageException if its manifest is damaged
     */
    public static Optional<String> sealedHash(Disk disk) {
        try {
            var manifest = new ManifestFiles(disk).newest();
            if (manifest.isPresent()) {
                disk.fsyncDirectory(""); // The process may have been killed just before it did this.
            }
            return manifest.map(StoreCopy::hash);
        } catch (IOException e) {
            throw new StoreFailureException("reading a copy of the replicated files", e);
        }
    }

    /** Returns the number of bytes that an update to the image would write. */
    public long bytesBehind(StoreImage image) {
        long bytes = 0;
        for (var file : image.files()) {
            var copied = files.get(file.id());
            for (int block = 0; block < file.blocks(); block++) {
                if (copied == null || !isCurrent(copied, file, block)) {
                    bytes += present(file, block);
                }
            }
        }
        return bytes;
    }

    /**
     * Brings the copy up to the image and syncs it. The store may keep changing in the meantime.
     *
     * @param progress is told the size of each block that was written, and may throw to abort the update
     * @throws DamageException if a block of the store is damaged
     */
    public void update(StoreImage image, LongConsumer progress) {
        var wanted = image.files().stream().map(FileImage::id).collect(Collectors.toSet());
        for (var file : List.copyOf(files.keySet())) {
            if (!wanted.contains(file)) {
                files.remove(file);
                data.unlink(file);
            }
        }
        image.files().forEach(file -> update(image, file, progress));
        sync();
    }

    private void update(StoreImage image, FileImage file, LongConsumer progress) {
        var copied = files.get(file.id());
        if (copied == null || copied.length > file.length()) {
            data.create(file.id());
            unsynced.add(file.id());
            copied = new CopiedFile();
            files.put(file.id(), copied);
        }
        if (copied.sums.length != file.blocks()) {
            copied.sums = Arrays.copyOf(copied.sums, file.blocks());
        }
        for (int block = 0; block < file.blocks(); block++) {
            if (!isCurrent(copied, file, block)) {
                copy(image, file, block, copied);
                progress.accept(present(file, block));
            }
        }
    }

    private boolean isCurrent(CopiedFile copied, FileImage file, int block) {
        return copied.length <= file.length()
                && start(block) + present(file, block) <= copied.length
                && copied.sums[block] == file.sum(block);
    }

    /** Records the checksum of the bytes that were written, which may already be newer than the image. */
    private void copy(StoreImage image, FileImage file, int block, CopiedFile copied) {
        var length = present(file, block);
        var read = start(block) < file.zeroFrom() ? image.read(file.id(), block, buffer) : 0;
        Arrays.fill(buffer.array(), Math.min(read, length), length, (byte) 0);
        copied.sums[block] = blockSums.of(buffer.clear().limit(length), 0);
        data.write(file.id(), start(block), buffer.rewind());
        copied.length = Math.max(copied.length, start(block) + length);
        unsynced.add(file.id());
        unsyncedBytes += length;
        if (unsyncedBytes >= UNSYNCED_BYTES_MAX) {
            sync();
        }
    }

    private void sync() {
        unsynced.forEach(data::fsync);
        unsynced.clear();
        unsyncedBytes = 0;
    }

    /**
     * Updates the copy for the last time, and makes it a durable store at {@link StoredBackup#RESTORED}. Returns its
     * hash, which is the same on all replicas whose images are equal.
     *
     * @param image an image that was taken while none of its files changed
     * @param clockMillis the cluster time from which the new group continues
     * @throws IllegalStateException if a file has changed since the image was taken; the copy is then not sealed
     */
    public String seal(StoreImage image, long clockMillis) {
        update(image, bytes -> {});
        if (bytesBehind(image) > 0) {
            throw new IllegalStateException("the replicated files changed while their copy was being completed");
        }
        var nextId = image.files().stream()
                .map(file -> file.id().next())
                .reduce((earlier, later) -> later)
                .orElse(FileId.FIRST);
        var manifest = new Manifest(
                StoredBackup.RESTORED,
                -1,
                blockBytes,
                nextId,
                new Fence.Open(0, 0),
                clockMillis,
                Collections.emptySortedMap(),
                image.files());
        try {
            disk.fsyncDirectory(DataFiles.DIRECTORY);
            var manifests = new ManifestFiles(disk);
            manifests.writeTemporary(manifest.encode());
            disk.fsyncDirectory(""); // The data directory must be durable before the manifest that refers to it.
            manifests.putInPlace(manifest.position());
        } catch (IOException e) {
            throw new StoreFailureException("making a copy of the replicated files durable", e);
        }
        return hash(manifest);
    }

    private static String hash(Manifest manifest) {
        return HexFormat.of().formatHex(manifest.hash());
    }

    private long start(int block) {
        return (long) block * blockBytes;
    }

    private int present(FileImage file, int block) {
        return (int) Math.min(blockBytes, file.length() - start(block));
    }

    /** Closes the files, and leaves them on the disk. */
    @Override
    public void close() {
        data.close();
    }

    /** The length and the block checksums of what has been written to one file of the copy. */
    private static final class CopiedFile {
        private long length;
        private int[] sums = {};
    }
}
