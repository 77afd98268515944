/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.ActiveMQDuplicateIdException;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.postoffice.DuplicateIDCache;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The most recent duplicate ids of one address. It writes the same journal records as Artemis' cache, but uses memory
 * only for the ids that it holds, and can shrink.
 */
final class DuplicateIdWindow implements DuplicateIDCache {
    private static final Logger LOG = LoggerFactory.getLogger(DuplicateIdWindow.class);
    /** The memory overhead per id: a map entry and its slot, an {@link Id} and the array header. */
    private static final int OVERHEAD_BYTES = 104;

    private final SimpleString address;
    private final int idsMax;
    private final StorageManager storage;
    private final DuplicateIdMemoryLimiter memory;
    /** The ids, oldest first. */
    private Map<Id, Id> ids = new LinkedHashMap<>();

    private int idsAtPeak;
    private long bytes;

    DuplicateIdWindow(SimpleString address, int idsMax, StorageManager storage, DuplicateIdMemoryLimiter memory) {
        this.address = address;
        this.idsMax = idsMax;
        this.storage = storage;
        this.memory = memory;
    }

    @Override
    public synchronized boolean contains(byte[] id) {
        return ids.containsKey(new Id(id, 0));
    }

    @Override
    public boolean atomicVerify(byte[] id, @Nullable Transaction tx) throws Exception {
        synchronized (this) {
            if (contains(id)) {
                if (tx != null) {
                    tx.markAsRollbackOnly(new ActiveMQDuplicateIdException());
                }
                return false;
            }
            store(id, tx, true);
        }
        memory.enforce();
        return true;
    }

    @Override
    public void addToCache(byte[] id) throws Exception {
        addToCache(id, null, false);
    }

    @Override
    public void addToCache(byte[] id, @Nullable Transaction tx) throws Exception {
        addToCache(id, tx, false);
    }

    @Override
    public void addToCache(byte[] id, @Nullable Transaction tx, boolean atOnce) throws Exception {
        store(id, tx, atOnce);
        memory.enforce();
    }

    private synchronized void store(byte[] value, @Nullable Transaction tx, boolean atOnce) throws Exception {
        var id = new Id(value, storage.generateID());
        if (tx == null) {
            storage.storeDuplicateID(address, value, id.recordId);
            add(id);
            return;
        }
        storage.storeDuplicateIDTransactional(tx.getID(), address, value, id.recordId);
        tx.setContainsPersistent();
        if (atOnce) {
            id.isUncommitted = true;
            add(id);
            tx.addOperation(new EagerAddOperation(id));
        } else {
            tx.afterStore(new AddOnCommitOperation(id));
        }
    }

    @Override
    public void load(List<Pair<byte[], Long>> stored) {
        for (var record : stored) {
            if (record.getB() != null) {
                add(new Id(record.getA(), record.getB()));
            }
        }
        memory.enforce();
    }

    /**
     * Loads the id of a prepared transaction. Artemis does not pass the journal record's id, so the record can only be
     * evicted after it is loaded again at the next start.
     */
    @Override
    public void load(Transaction tx, byte[] id) {
        tx.addOperation(new AddOnCommitOperation(new Id(id, Id.UNKNOWN_RECORD)));
    }

    private synchronized void add(Id id) {
        deleteFromCache(id.value);
        ids.put(id, id);
        resize(id.bytes());
        if (ids.size() > idsMax) {
            deleteOldest();
        }
        idsAtPeak = Math.max(idsAtPeak, ids.size());
    }

    /** Deletes the oldest ids until the rest fit into the given number of bytes, and returns how many remain. */
    synchronized int shrinkTo(long bytesMax) {
        while (bytes > bytesMax) {
            deleteOldest();
        }
        if (ids.size() < idsAtPeak / 2) {
            ids = new LinkedHashMap<>(ids); // Copy the map, because a hash table never shrinks.
            idsAtPeak = ids.size();
        }
        return ids.size();
    }

    private void deleteOldest() {
        deleteFromCache(ids.keySet().iterator().next().value);
    }

    @Override
    public synchronized boolean deleteFromCache(byte[] value) {
        var id = ids.remove(new Id(value, 0));
        if (id != null) {
            resize(-id.bytes());
            if (!id.isUncommitted) {
                deleteRecord(id);
            }
        }
        return id != null;
    }

    /** Only Artemis' own handling of MQTT packets calls this, and the engine replaces that. */
    @Override
    public boolean deleteFromCache(byte[] value, Transaction tx) {
        throw new UnsupportedOperationException("a duplicate id cannot be deleted in a transaction");
    }

    private void deleteRecord(Id id) {
        try {
            if (id.recordId != Id.UNKNOWN_RECORD) {
                storage.deleteDuplicateID(id.recordId);
            }
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete a duplicate id of address {}. It will be loaded again after a restart.",
                    address,
                    e);
        }
    }

    private void resize(long change) {
        memory.resized(this, bytes, bytes + change);
        bytes += change;
    }

    @Override
    public synchronized void clear() {
        shrinkTo(0);
    }

    @Override
    public synchronized List<Pair<byte[], Long>> getMap() {
        return ids.keySet().stream()
                .map(id -> new Pair<>(id.value, id.recordId))
                .toList();
    }

    @Override
    public int getSize() {
        return idsMax;
    }

    SimpleString address() {
        return address;
    }

    synchronized long bytes() {
        return bytes;
    }

    /** A duplicate id, compared by value only. It is comparable so that hash collisions cannot make lookups slow. */
    private static final class Id implements Comparable<Id> {
        private static final long UNKNOWN_RECORD = -1;

        private final byte[] value;
        private final long recordId;
        /** Whether the journal record is uncommitted and so cannot be deleted yet. Guarded by the window's lock. */
        private boolean isUncommitted;

        Id(byte[] value, long recordId) {
            this.value = value;
            this.recordId = recordId;
        }

        long bytes() {
            return OVERHEAD_BYTES + (long) value.length;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Id id && Arrays.equals(value, id.value);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(value);
        }

        @Override
        public int compareTo(Id other) {
            return Arrays.compare(value, other.value);
        }
    }

    /** Handles commit and rollback for an id that was added to the window before its transaction ended. */
    private final class EagerAddOperation extends TransactionOperationAbstract {
        private final Id id;

        EagerAddOperation(Id id) {
            this.id = id;
        }

        @Override
        public void afterCommit(Transaction tx) {
            synchronized (DuplicateIdWindow.this) {
                id.isUncommitted = false;
                if (!isInWindow()) {
                    deleteRecord(id);
                }
            }
        }

        @Override
        public void beforeRollback(Transaction tx) {
            synchronized (DuplicateIdWindow.this) {
                if (isInWindow()) {
                    deleteFromCache(id.value);
                }
            }
        }

        private boolean isInWindow() {
            var known = ids.get(id);
            return known != null && known.recordId == id.recordId;
        }
    }

    private final class AddOnCommitOperation extends TransactionOperationAbstract {
        private final Id id;

        AddOnCommitOperation(Id id) {
            this.id = id;
        }

        @Override
        public void afterCommit(Transaction tx) {
            add(id);
            memory.enforce();
        }
    }
}
