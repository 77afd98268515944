/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records in a shard's log on which entries of other shards its next writes depend. A copy of the logs that respects
 * these records holds a state that a simultaneous crash of all shards could have left.
 *
 * <p>A record is a write to the file {@code cluster/dependencies}: the other shard's log index, at eight times that
 * shard's number. It waits for the next operation, so an idle shard writes nothing. Only the writes matter, not the
 * file's contents.
 */
public final class ShardDependencies {
    public static final FileName FILE = new FileName("cluster/dependencies");

    private final LeaderFiles files;
    private final Map<Integer, Long> known = new ConcurrentHashMap<>();
    private final Map<Integer, FileOperation> unwritten = new HashMap<>();
    private volatile boolean hasUnwritten;

    ShardDependencies(LeaderFiles files) {
        this.files = files;
    }

    /** Returns the dependencies that a log entry records, as an index for each shard. */
    public static Map<Integer, Long> in(Entry entry, FileId file) {
        var found = new HashMap<Integer, Long>();
        for (var operation : entry.operations()) {
            if (operation instanceof FileOperation.Write write && write.file().equals(file)) {
                found.merge(
                        (int) (write.offset() / Long.BYTES),
                        write.bytes().duplicate().getLong(),
                        Math::max);
            }
        }
        return found;
    }

    /** Makes all later operations depend on another shard's log up to a committed index. */
    public void add(int shard, long index) throws IOException {
        if (known.getOrDefault(shard, -1L) >= index) {
            return;
        }
        var found = files.find(FILE);
        var file = found.isPresent() ? found.get() : files.findOrCreate(FILE);
        synchronized (unwritten) {
            if (known.getOrDefault(shard, -1L) < index) {
                var bytes = ByteBuffer.allocate(Long.BYTES).putLong(0, index);
                unwritten.put(shard, new FileOperation.Write(file.id(), (long) shard * Long.BYTES, bytes));
                hasUnwritten = true;
                known.put(shard, index);
            }
        }
    }

    /** Appends the waiting records. Must be called before every other operation. */
    void flush(Appender log) throws FencedException, BacklogFullException {
        if (!hasUnwritten) {
            return;
        }
        // The lock is not held while the log is full. Threads that meet here each append the same records.
        Map<Integer, FileOperation> waiting;
        synchronized (unwritten) {
            waiting = Map.copyOf(unwritten);
        }
        for (var operation : waiting.values()) {
            log.append(operation);
        }
        synchronized (unwritten) {
            waiting.forEach(unwritten::remove);
            hasUnwritten = !unwritten.isEmpty();
        }
    }

    /** Appends an operation to the log. */
    interface Appender {
        void append(FileOperation operation) throws FencedException, BacklogFullException;
    }
}
