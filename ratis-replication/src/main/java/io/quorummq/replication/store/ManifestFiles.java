/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Writes and reads the manifests of checkpoints, each of which lists the replicated files and their checksums at one
 * Raft log entry. The newest two are kept on disk, and each is either complete or absent.
 */
final class ManifestFiles {
    private static final String PREFIX = "manifest-";
    private static final String TEMPORARY = "manifest.tmp";
    private static final int KEPT = 2;

    private final Disk disk;
    private final List<DamageException> damaged = new ArrayList<>();

    ManifestFiles(Disk disk) {
        this.disk = disk;
    }

    static String fileName(LogPosition position) {
        return String.format("%s%020d-%d", PREFIX, position.index(), position.term());
    }

    /**
     * Returns the newest intact manifest. Damaged manifests are skipped and recorded. Throws if there are only damaged
     * ones.
     */
    Optional<Manifest> newest() throws IOException {
        for (String name : newestFirst()) {
            try {
                return Optional.of(Manifest.decode(name, read(disk, name)));
            } catch (DamageException e) {
                damaged.add(e);
            }
        }
        if (!damaged.isEmpty()) {
            throw damaged.get(0);
        }
        return Optional.empty();
    }

    /** Returns the errors of the damaged manifests that were skipped. */
    List<DamageException> damaged() {
        return List.copyOf(damaged);
    }

    void writeTemporary(ByteBuffer encoded) throws IOException {
        write(disk, TEMPORARY, encoded);
    }

    void putInPlace(LogPosition position) throws IOException {
        disk.rename(TEMPORARY, fileName(position));
        disk.fsyncDirectory("");
    }

    /** Makes a store that opens from any of the intact manifests replay the log up to the index before it can be read. */
    void requireRedoUntil(long index) throws IOException {
        for (String name : newestFirst()) {
            try {
                var manifest = Manifest.decode(name, read(disk, name));
                if (manifest.redoUntil() < index) {
                    writeTemporary(manifest.withRedoUntil(index).encode());
                    putInPlace(manifest.position());
                }
            } catch (DamageException e) {
                damaged.add(e);
            }
        }
    }

    void unlinkOld() throws IOException {
        var names = newestFirst();
        for (String old : names.subList(Math.min(KEPT, names.size()), names.size())) {
            disk.unlink(old);
        }
    }

    void unlinkAllButNewest() throws IOException {
        for (String old : newestFirst().stream().skip(1).toList()) {
            disk.unlink(old);
        }
        disk.fsyncDirectory("");
    }

    void unlinkAll() throws IOException {
        for (String name : newestFirst()) {
            disk.unlink(name);
        }
        disk.fsyncDirectory("");
    }

    /** Writes a small file completely and fsyncs it. Its directory is not fsynced. */
    static void write(Disk disk, String path, ByteBuffer bytes) throws IOException {
        try (var file = disk.open(path, true)) {
            file.truncate(0);
            file.write(bytes.duplicate(), 0);
            file.fsync();
        }
    }

    static ByteBuffer read(Disk disk, String path) throws IOException {
        try (var file = disk.open(path, false)) {
            var bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            return bytes.flip();
        }
    }

    private List<String> newestFirst() throws IOException {
        return disk.list("").stream()
                .filter(name -> name.startsWith(PREFIX))
                .sorted(Comparator.reverseOrder())
                .toList();
    }
}
