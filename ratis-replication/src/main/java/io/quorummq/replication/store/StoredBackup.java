/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads a backup of a replica's files, verifying each block, in order to restore it. The files become the state of a
 * new Raft group before its first entry.
 */
public final class StoredBackup implements AutoCloseable {
    /**
     * The log position assigned to the state of a restored group. It must denote an entry, with the group's log
     * beginning right after it. Otherwise a joining node could start empty and replay an incomplete history, and an
     * empty node could be elected.
     */
    public static final LogPosition RESTORED = new LogPosition(1, 1);

    private static final int OPEN_FILES_MAX = 16;

    private final Manifest manifest;
    private final Map<FileId, FileImage> images;
    private final DataFiles data;
    private final BlockChecksums blockSums;

    private StoredBackup(Manifest manifest, DataFiles data) {
        this.manifest = manifest;
        this.data = data;
        images = manifest.files().stream().collect(Collectors.toMap(FileImage::id, Function.identity()));
        blockSums = new BlockChecksums(manifest.blockBytes());
    }

    /**
     * Opens the newest state in the backup.
     *
     * @throws DamageException if there is no intact manifest
     */
    public static StoredBackup open(Disk disk) {
        try {
            var newest = new ManifestFiles(disk).newest();
            if (newest.isEmpty()) {
                throw new DamageException("the backup", 0, "it has no manifest");
            }
            return new StoredBackup(newest.get(), new DataFiles(disk, DataFiles.DIRECTORY, OPEN_FILES_MAX));
        } catch (IOException e) {
            throw new StoreFailureException("opening a backup", e);
        }
    }

    /** Reads a store that is at its last checkpoint, and fails if any of it is missing or damaged. */
    public static Summary verify(Disk disk) throws IOException {
        try (var stored = open(disk)) {
            stored.blocks().forEach(stored::read);
            return summaryOf(disk);
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * The state of a store's last checkpoint.
     *
     * @param redoUntil the index up to which the log must be replayed before the files match the checkpoint
     */
    public record Summary(LogPosition position, long redoUntil, long clockMillis) {}

    /** Describes the last checkpoint of any store, which need not have one. */
    public static Summary summaryOf(Disk disk) {
        try {
            return new ManifestFiles(disk)
                    .newest()
                    .map(newest -> new Summary(newest.position(), newest.redoUntil(), newest.clockMillis()))
                    .orElse(new Summary(LogPosition.START, -1, 0));
        } catch (IOException e) {
            throw new StoreFailureException("reading a checkpoint", e);
        }
    }

    /**
     * Turns a store that is at its last checkpoint into the state with which a new Raft group begins, in place, and
     * returns its hash. The generation must be later than the store's. An interrupted call can be repeated.
     */
    public static TableHash beginGeneration(Disk disk, Generation generation) throws IOException {
        var manifests = new ManifestFiles(disk);
        try (var stored = open(disk)) {
            manifests.writeTemporary(stored.restoredManifest(generation));
        }
        manifests.putInPlace(generation.start());
        manifests.unlinkAllButNewest();
        try (var stored = open(disk)) {
            return stored.hash();
        }
    }

    /** Returns the manifest for {@link SnapshotImport#begin}, at its position in the old group's log. */
    public ByteBuffer manifest() {
        return manifest.encode();
    }

    /** Returns the text of a small file, if there is one with that name. */
    public Optional<String> text(FileName name) {
        return manifest.files().stream()
                .filter(file -> file.name().equals(name))
                .findAny()
                .map(file -> {
                    var bytes = ByteBuffer.allocate(Math.toIntExact(file.length()));
                    blocksOf(file).forEach(block -> bytes.put(read(block)));
                    return UTF_8.decode(bytes.rewind()).toString();
                });
    }

    /** Returns the current bytes of a replica's block, which may be newer or shorter than its checkpoint describes. */
    public ByteBuffer readUnverified(SnapshotImport.Block block) throws IOException {
        var bytes = ByteBuffer.allocate(block.length());
        data.read(block.file(), (long) block.number() * manifest.blockBytes(), bytes);
        return bytes.flip();
    }

    /** Returns the hash of the state, with its position in the old group's log. */
    public TableHash hash() {
        return new TableHash(manifest.position(), HexFormat.of().formatHex(manifest.hash()));
    }

    /**
     * Returns the manifest for {@link SnapshotImport#begin}, as the state of a new group to which nothing has been
     * written yet. Names, ids, contents, labels and the clock are preserved.
     */
    public ByteBuffer restoredManifest(Generation generation) {
        return new Manifest(
                        generation.start(),
                        -1,
                        manifest.blockBytes(),
                        manifest.nextId(),
                        new Fence.Open(0, 0),
                        manifest.clockMillis(),
                        manifest.labels(),
                        manifest.files())
                .encode();
    }

    /** Returns the blocks that a restore reads, which are all except the zeros at the end of each file. */
    public Stream<SnapshotImport.Block> blocks() {
        return manifest.files().stream().flatMap(this::blocksOf);
    }

    private Stream<SnapshotImport.Block> blocksOf(FileImage file) {
        long blockBytes = manifest.blockBytes();
        return IntStream.range(0, file.blocks())
                .filter(block -> block * blockBytes < file.zeroFrom())
                .mapToObj(block -> new SnapshotImport.Block(
                        file.id(), block, (int) Math.min(blockBytes, file.length() - block * blockBytes)));
    }

    /**
     * Returns the bytes of a block.
     *
     * @throws DamageException if they differ from what was backed up
     */
    public ByteBuffer read(SnapshotImport.Block block) {
        var image = images.get(block.file());
        var bytes = ByteBuffer.allocate(block.length());
        var offset = (long) block.number() * manifest.blockBytes();
        if (image == null) {
            throw new DamageException(data.path(block.file()), offset, "the backup has no such file");
        }
        try {
            var read = data.read(block.file(), offset, bytes);
            if (read != block.length() || blockSums.of(bytes.flip(), 0) != image.sum(block.number())) {
                throw damage(image, offset, "its checksum does not match");
            }
            return bytes.rewind();
        } catch (IOException e) {
            throw damage(image, offset, "it cannot be read: " + e);
        }
    }

    private DamageException damage(FileImage image, long offset, String reason) {
        return new DamageException(data.path(image.id()) + " (" + image.name() + ")", offset, reason);
    }

    @Override
    public void close() {
        data.close();
    }
}
