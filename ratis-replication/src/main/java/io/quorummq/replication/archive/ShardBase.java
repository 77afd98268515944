/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;

/**
 * Records that a shard was copied into a directory of the archive, because it is new or its log was no longer there.
 *
 * @param millis the cluster time of the copy's last write
 */
public record ShardBase(int shard, long index, long millis) implements ArchiveRecord {
    static final String PREFIX = "base-";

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
    public byte[] encode() {
        return ByteBuffer.allocate(2 + 2 * Long.BYTES)
                .put(BASE)
                .put((byte) shard)
                .putLong(index)
                .putLong(millis)
                .array();
    }
}
