/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.consensus.CommittedEntry;
import io.quorummq.replication.leadership.ShardDependencies;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A committed log entry of one shard, with what is needed to order it among those of the other shards.
 *
 * @param millis the cluster time at which it was written, or 0 if it changes no file
 * @param dependencies the index up to which each other shard must have been applied before this entry
 */
public record ShippedEntry(int shard, CommittedEntry entry, long millis, Map<Integer, Long> dependencies) {
    private static final int DEPENDENCY_BYTES = 1 + Long.BYTES;

    public ShippedEntry {
        dependencies = Map.copyOf(dependencies);
    }

    /**
     * Examines an entry.
     *
     * @param dependencyFile the ID of the shard's {@link ShardDependencies#FILE}, if it has one
     */
    public static ShippedEntry of(int shard, CommittedEntry entry, @Nullable FileId dependencyFile) {
        var dependencies = dependencyFile == null || !entry.data().hasRemaining()
                ? Map.<Integer, Long>of()
                : ShardDependencies.in(Entry.decode(entry.data()), dependencyFile);
        return new ShippedEntry(shard, entry, entry.clockMillis(), dependencies);
    }

    public long index() {
        return entry.position().index();
    }

    /** Returns whether the shards have reached the dependencies. A shard without an index is not waited for. */
    boolean canFollow(List<Long> indexes) {
        return dependencies.entrySet().stream().allMatch(needed -> {
            var reached = needed.getKey() < indexes.size() ? indexes.get(needed.getKey()) : ArchivePosition.ABSENT;
            return reached == ArchivePosition.ABSENT || reached >= needed.getValue();
        });
    }

    public int encodedBytes() {
        return 2 + Long.BYTES + dependencies.size() * DEPENDENCY_BYTES + entry.encodedBytes();
    }

    void encodeTo(ByteBuffer out) {
        out.put((byte) shard).putLong(millis).put((byte) dependencies.size());
        dependencies.forEach((other, index) -> out.put(other.byteValue()).putLong(index));
        entry.encodeTo(out);
    }

    static ShippedEntry decode(ByteBuffer in) {
        int shard = in.get();
        var millis = in.getLong();
        var dependencies = new HashMap<Integer, Long>();
        for (int left = in.get(); left > 0; left--) {
            dependencies.put((int) in.get(), in.getLong());
        }
        return new ShippedEntry(shard, CommittedEntry.decode(in), millis, dependencies);
    }
}
