/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The target side of a snapshot transfer. It builds the files of another replica's checkpoint in a staging directory,
 * using local blocks where they are identical and the source's blocks otherwise. The new files replace the old ones
 * only when all of them are durable.
 *
 * <p>If the process is killed before {@link #complete} has returned, the old state remains. After that,
 * {@link #rollForward} reaches the new state, no matter how often it is interrupted itself.
 *
 * <p>Only one thread at a time may use an instance. A {@link StoreFailureException} before {@link #complete} has returned, such
 * as a full disk, affects only the staging directory; the caller may {@link #abandon} the import and try again later.
 */
public final class SnapshotImport {
    private static final String SIDE = "import";
    private static final String SIDE_DATA = SIDE + "/" + DataFiles.DIRECTORY;
    private static final String SIDE_MANIFEST = SIDE + "/manifest";
    private static final String MARKER = SIDE + "/complete";
    private static final String MARKER_TEMPORARY = SIDE + "/complete.tmp";

    private final Disk disk;
    private final Manifest manifest;
    private final BlockChecksums blockSums;
    private final DataFiles side;
    private final DataFiles local;
    private final List<FileImage> built = new ArrayList<>();
    private final List<FileImage> kept = new ArrayList<>();
    private final Set<Block> missing = new LinkedHashSet<>();

    /**
     * Identifies one block of a file in the manifest. The length is the number of bytes that the file has in that
     * block.
     */
    public record Block(FileId file, int number, int length) {}

    /** Whether the local files may change during the import. */
    public enum LocalFiles {
        /**
         * No entries are applied to the local files until the import has replaced them, so a completely identical file
         * is left in place.
         */
        AT_REST,
        /** A store may still apply older entries to the local files, so all identical blocks are copied. */
        IN_USE
    }

    private SnapshotImport(Disk disk, Manifest manifest) {
        this.disk = disk;
        this.manifest = manifest;
        blockSums = new BlockChecksums(manifest.blockBytes());
        side = new DataFiles(disk, SIDE_DATA, 16);
        local = new DataFiles(disk, DataFiles.DIRECTORY, 16);
    }

    /**
     * Starts an import, resuming from what an earlier attempt has {@linkplain #suspend left}, and copies all identical
     * local blocks. This reads the whole local store once.
     */
    public static SnapshotImport begin(Disk disk, ByteBuffer manifest, LocalFiles localFiles) {
        var started = new SnapshotImport(disk, Manifest.decode("the source's manifest", manifest));
        try {
            if (disk.exists(MARKER)) {
                throw new IllegalStateException(
                        "cannot receive a new snapshot: the previous one is complete but has not been moved into place yet");
            }
            for (var name : disk.list(SIDE)) {
                if (!SIDE_DATA.equals(SIDE + "/" + name)) {
                    disk.unlink(SIDE + "/" + name);
                }
            }
            disk.makeDirectory(DataFiles.DIRECTORY);
            disk.makeDirectory(SIDE);
            disk.makeDirectory(SIDE_DATA);
            disk.fsyncDirectory(SIDE);
            disk.fsyncDirectory("");
            for (var file : started.manifest.files()) {
                if (localFiles == LocalFiles.AT_REST && started.matchesManifest(file)) {
                    started.kept.add(file);
                } else {
                    started.build(file);
                }
            }
            started.deleteUnneededStagedFiles();
            return started;
        } catch (IOException e) {
            throw new StoreFailureException("preparing to receive a snapshot", e);
        }
    }

    /**
     * Estimates the disk space that an import would add to the staging directory, from file sizes alone. With
     * {@link LocalFiles#AT_REST}, it needs more if a file has the right size but different contents.
     */
    public static long bytesNeeded(Disk disk, ByteBuffer manifest, LocalFiles localFiles) {
        var planned = new SnapshotImport(disk, Manifest.decode("the source's manifest", manifest.duplicate()));
        try {
            long bytes = 0;
            for (var file : planned.manifest.files()) {
                if (localFiles == LocalFiles.IN_USE || planned.local.size(file.id()) != file.length()) {
                    bytes += Math.max(0, file.length() - planned.side.size(file.id()));
                }
            }
            return bytes;
        } catch (IOException e) {
            throw new StoreFailureException("measuring the local files for a snapshot transfer", e);
        } finally {
            planned.side.close();
            planned.local.close();
        }
    }

    /** Returns the position of the entry whose state will be installed. */
    public LogPosition position() {
        return manifest.position();
    }

    /** Returns the blocks that must still be fetched from the source. The list shrinks as blocks are accepted. */
    public List<Block> missing() {
        return List.copyOf(missing);
    }

    /**
     * Accepts a block from the source, in any order. The block may be newer or shorter than the manifest describes;
     * replaying the log corrects that.
     */
    public void accept(Block block, ByteBuffer bytes) {
        if (bytes.remaining() > block.length()) {
            throw new IllegalArgumentException(block + " was received with too many bytes: " + bytes.remaining());
        }
        if (missing.remove(block)) {
            side.write(block.file(), (long) block.number() * manifest.blockBytes(), bytes.duplicate());
        }
    }

    /**
     * Makes all files durable and marks the import as complete. The store must replay the log at least up to
     * {@code redoUntil}; see {@link SnapshotExport#redoUntil}. The next {@link Store#open} finds the new state.
     */
    public void complete(long redoUntil) {
        if (!missing.isEmpty()) {
            throw new IllegalStateException("cannot complete the snapshot transfer: " + missing.size()
                    + " blocks are missing;" + " this is an internal error");
        }
        try {
            for (var file : built) {
                long size = side.size(file.id());
                side.zero(file.id(), size, Math.max(size, file.length()));
                side.fsync(file.id());
            }
            kept.forEach(file -> local.fsync(file.id()));
            side.close();
            local.close();
            disk.fsyncDirectory(SIDE_DATA);
            disk.fsyncDirectory(DataFiles.DIRECTORY);
            ManifestFiles.write(
                    disk, SIDE_MANIFEST, manifest.withRedoUntil(redoUntil).encode());
            ManifestFiles.write(disk, MARKER_TEMPORARY, ByteBuffer.allocate(0));
            disk.fsyncDirectory(SIDE);
            disk.rename(MARKER_TEMPORARY, MARKER);
            disk.fsyncDirectory(SIDE);
        } catch (IOException e) {
            throw new StoreFailureException("making a received snapshot durable", e);
        }
    }

    /**
     * Ends this attempt before {@link #complete}, keeping the received blocks so that the next attempt, from any
     * source, need not copy them again. The old state remains.
     */
    public void suspend() {
        // Fsync first, because closing a file can lose the error of a failed write.
        built.forEach(file -> side.fsync(file.id()));
        side.close();
        local.close();
    }

    /** Returns whether the disk has a complete import that the next {@link Store#open} moves into place. */
    public static boolean isComplete(Disk disk) throws IOException {
        return disk.exists(MARKER);
    }

    /** Deletes whatever unfinished attempts have left behind. */
    public static void drop(Disk disk) {
        try {
            deleteStagingDirectory(disk);
        } catch (IOException e) {
            throw new StoreFailureException("deleting a partially received snapshot", e);
        }
    }

    /** Aborts the import and deletes its files. The old state remains. */
    public void abandon() {
        side.close();
        local.close();
        drop(disk);
    }

    /**
     * Replaces the old files with a complete import, or deletes an incomplete one. No store may be open. Returns
     * whether the state was replaced.
     */
    static boolean rollForward(Disk disk) throws IOException {
        boolean complete = disk.exists(MARKER);
        if (complete && disk.exists(SIDE_MANIFEST)) {
            switchOver(disk);
        }
        if (complete) {
            disk.unlink(MARKER);
            disk.fsyncDirectory(SIDE);
        }
        deleteStagingDirectory(disk);
        return complete;
    }

    private static void switchOver(Disk disk) throws IOException {
        var manifest = Manifest.decode(SIDE_MANIFEST, ManifestFiles.read(disk, SIDE_MANIFEST));
        disk.makeDirectory(DataFiles.DIRECTORY);
        disk.fsyncDirectory("");
        for (String name : disk.list(SIDE_DATA)) {
            disk.rename(SIDE_DATA + "/" + name, DataFiles.DIRECTORY + "/" + name);
        }
        var wanted = new LinkedHashSet<String>();
        manifest.files().forEach(file -> wanted.add(file.id().toString()));
        for (String name : disk.list(DataFiles.DIRECTORY)) {
            if (!wanted.contains(name)) {
                disk.unlink(DataFiles.DIRECTORY + "/" + name);
            }
        }
        disk.fsyncDirectory(SIDE_DATA);
        disk.fsyncDirectory(DataFiles.DIRECTORY);
        new ManifestFiles(disk).unlinkAll();
        disk.rename(SIDE_MANIFEST, ManifestFiles.fileName(manifest.position()));
        disk.fsyncDirectory("");
        disk.fsyncDirectory(SIDE);
    }

    /**
     * Deletes the staging directory. The completion marker is deleted first, and durably, because it declares the other
     * files valid and may exist even though {@link #complete} failed.
     */
    private static void deleteStagingDirectory(Disk disk) throws IOException {
        if (!disk.list(SIDE).isEmpty()) {
            disk.unlink(MARKER);
            disk.fsyncDirectory(SIDE);
        }
        for (String name : disk.list(SIDE_DATA)) {
            disk.unlink(SIDE_DATA + "/" + name);
        }
        disk.removeDirectory(SIDE_DATA);
        for (String name : disk.list(SIDE)) {
            disk.unlink(SIDE + "/" + name);
        }
        disk.removeDirectory(SIDE);
    }

    /**
     * Deletes staged files of an earlier attempt that the source no longer has, or whose local copy can stay in place.
     */
    private void deleteUnneededStagedFiles() throws IOException {
        var wanted = built.stream().map(file -> file.id().toString()).collect(Collectors.toSet());
        for (var name : disk.list(SIDE_DATA)) {
            if (!wanted.contains(name)) {
                disk.unlink(SIDE_DATA + "/" + name);
            }
        }
    }

    private boolean matchesManifest(FileImage file) throws IOException {
        if (!disk.exists(local.path(file.id())) || local.size(file.id()) != file.length()) {
            return false;
        }
        var buffer = ByteBuffer.allocate(manifest.blockBytes());
        for (int block = 0; block < file.blocks(); block++) {
            if (!matchesManifest(local, file, block, buffer)) {
                return false;
            }
        }
        return true;
    }

    private void build(FileImage file) throws IOException {
        built.add(file);
        var left = side.size(file.id());
        if (left == 0 || left > file.length()) {
            side.create(file.id());
            left = 0;
        }
        var buffer = ByteBuffer.allocate(manifest.blockBytes());
        for (int block = 0; block < file.blocks(); block++) {
            long start = (long) block * manifest.blockBytes();
            if (start >= file.zeroFrom()) {
                side.zero(file.id(), start, file.length());
                return;
            }
            if (start < left && matchesManifest(side, file, block, buffer)) {
                continue;
            }
            if (matchesManifest(local, file, block, buffer)) {
                side.write(file.id(), start, buffer);
            } else {
                missing.add(new Block(file.id(), block, present(file, block)));
            }
        }
    }

    /**
     * Returns whether the block matches the manifest, and leaves its bytes in the buffer. An unreadable block does not
     * match.
     */
    private boolean matchesManifest(DataFiles files, FileImage file, int block, ByteBuffer buffer) {
        int present = present(file, block);
        buffer.clear().limit(present);
        try {
            int read = files.read(file.id(), (long) block * manifest.blockBytes(), buffer);
            boolean same = read == present && blockSums.of(buffer.flip(), 0) == file.sum(block);
            buffer.rewind();
            return same;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private int present(FileImage file, int block) {
        return (int) Math.min(manifest.blockBytes(), file.length() - (long) block * manifest.blockBytes());
    }
}
