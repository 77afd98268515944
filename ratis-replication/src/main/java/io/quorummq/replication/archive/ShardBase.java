/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoredBackup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records that a shard was copied into a directory of the archive, because it is new or its log was no longer there.
 *
 * @param millis the cluster time of the copy's last write
 */
public record ShardBase(int shard, long index, long millis) implements ArchiveRecord {
    static final String PREFIX = "base-";

    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,2})-(\\d{1,18})");

    /** Returns the complete copies in an archive, without their times. */
    static List<ShardBase> in(Path archive) throws IOException {
        try (var files = Files.list(archive)) {
            return files.map(file -> NAME.matcher(String.valueOf(file.getFileName())))
                    .filter(Matcher::matches)
                    .map(name -> new ShardBase(Integer.parseInt(name.group(1)), Long.parseLong(name.group(2)), 0))
                    .toList();
        }
    }

    /** Adds the time from the copy's own manifest, if that is intact. */
    ShardBase withTimeIn(Path archive) {
        try {
            return new ShardBase(
                    shard,
                    index,
                    StoredBackup.summaryOf(LocalDisk.forReading(directoryIn(archive)))
                            .clockMillis());
        } catch (DamageException | FormatException | StoreFailureException damaged) {
            return this;
        }
    }

    /** Reads the whole copy, and fails if any of it is missing or damaged. */
    void verify(Path archive) throws IOException {
        try {
            if (StoredBackup.verify(LocalDisk.forReading(directoryIn(archive)))
                            .position()
                            .index()
                    != index) {
                throw new IOException("its last manifest cannot be read");
            }
        } catch (IOException e) {
            throw new IOException(directoryIn(archive) + " is missing or damaged: " + e.getMessage(), e);
        }
    }

    Path directoryIn(Path archive) {
        return archive.resolve(PREFIX + shard + "-" + index);
    }

    @Override
    public ArchivePosition advance(ArchivePosition before) {
        var indexes = new ArrayList<>(before.indexes());
        ArchivePosition.set(indexes, shard, index);
        return new ArchivePosition(indexes, false, before.untilMillis());
    }

    @Override
    public long latestMillis() {
        return millis;
    }

    @Override
    public byte[] encode() {
        return ByteBuffer.allocate(2 + 2 * Long.BYTES)
                .put(BASE)
                .put((byte) shard)
                .putLong(index)
                .putLong(millis)
                .array();
    }
}
