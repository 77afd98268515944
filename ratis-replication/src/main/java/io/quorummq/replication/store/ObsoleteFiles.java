/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The files of a replica that a later checkpoint of the same group no longer has. Their deletion is committed, so the replica
 * will have applied it before it can become the leader.
 */
public final class ObsoleteFiles {
    private final Disk disk;
    private final List<FileId> files;
    private final long deletedByIndex;

    public ObsoleteFiles(Disk disk, ByteBuffer laterManifest) {
        this.disk = disk;
        var later = Manifest.decode("the source's manifest", laterManifest.duplicate());
        deletedByIndex = later.position().index();
        var live = later.files().stream().map(FileImage::id).collect(Collectors.toSet());
        try {
            files = DataFiles.idsIn(disk).stream()
                    .filter(file -> file.compareTo(later.nextId()) < 0 && !live.contains(file))
                    .toList();
        } catch (IOException e) {
            throw new StoreFailureException("listing the local files for a snapshot transfer", e);
        }
    }

    /** Returns their length, which is more than the space that they take if they end with zeros. */
    public long bytes() {
        try (var data = new DataFiles(disk, DataFiles.DIRECTORY, 1)) {
            var bytes = 0L;
            for (var file : files) {
                bytes += data.size(file);
            }
            return bytes;
        } catch (IOException e) {
            throw new StoreFailureException("measuring the local files for a snapshot transfer", e);
        }
    }

    /**
     * Deletes them. No store may be open. If no snapshot replaces the replica, it stays unreadable until it has applied the
     * deletions from the log.
     */
    public void delete() {
        try (var data = new DataFiles(disk, DataFiles.DIRECTORY, 1)) {
            new ManifestFiles(disk).requireRedoUntil(deletedByIndex);
            files.forEach(data::unlink);
        } catch (IOException e) {
            throw new StoreFailureException("making room for a snapshot transfer", e);
        }
    }
}
