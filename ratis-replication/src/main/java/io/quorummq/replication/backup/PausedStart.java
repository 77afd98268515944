/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import java.io.IOException;
import java.util.List;

/**
 * Makes a restored shard start paused. It holds messages that have since been consumed or have become too old, so the
 * operator decides when they may be delivered or deleted.
 */
public final class PausedStart {
    /** Exists in each restored shard until the operator resumes its deliveries. */
    public static final FileName MARKER = new FileName("cluster/paused");

    private PausedStart() {}

    /** Adds the marker to a store that belongs to no Raft group yet, and checkpoints it. */
    public static void mark(Store store) {
        var position =
                new LogPosition(store.applied().term() + 1, store.applied().index() + 1);
        var operations = store.table().find(MARKER).isPresent()
                ? List.<FileOperation>of()
                : List.<FileOperation>of(new FileOperation.Create(store.table().nextId(), MARKER));
        store.apply(position, new Entry(position.term(), 1, store.clockMillis(), operations));
        store.checkpoint().finish();
    }

    /** Turns the copy of a backed-up shard into the paused state with which a later generation begins. */
    static void beginGeneration(Disk copy, Generation generation) throws IOException {
        try {
            try (var store = Store.open(copy, StoreSettings.DEFAULT)) {
                store.recover(-1);
                mark(store);
            }
            StoredBackup.beginGeneration(copy, generation);
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
