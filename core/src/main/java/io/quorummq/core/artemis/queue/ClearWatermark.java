/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.KeyValueRecords;
import org.apache.activemq.artemis.core.persistence.StorageManager;

/**
 * Stores the storage ID up to which a queue was cleared. The queue's delayed messages share buckets with those of other
 * queues, so clearing does not search for them. Instead, a message whose original storage ID is below this watermark is
 * deleted whenever it is encountered.
 */
public final class ClearWatermark {
    private final GateQueue queue;
    private final StorageManager storage;
    private final KeyValueRecords records;
    private volatile long clearedBelow = UNKNOWN;

    private static final long UNKNOWN = -1;

    ClearWatermark(GateQueue queue, StorageManager storage) {
        this.queue = queue;
        this.storage = storage;
        this.records = new KeyValueRecords("quorummq.cleared", () -> storage);
    }

    public long clearedBelow() {
        if (clearedBelow == UNKNOWN) {
            clearedBelow = records.find(key()).map(Long::parseLong).orElse(0L);
        }
        return clearedBelow;
    }

    /** Marks all messages stored so far as deleted. The change is durable when this method returns. */
    void clear() throws Exception {
        var next = storage.generateID();
        records.store(key(), Long.toString(next));
        clearedBelow = next;
    }

    /** Deletes the stored watermark when the queue is deleted. */
    void deleteRecord() throws Exception {
        if (clearedBelow() > 0) {
            records.delete(key());
        }
    }

    private String key() {
        return Long.toString(queue.getID());
    }
}
