/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** The files from which a shard can be rebuilt while it has no majority. */
public interface ShardOrigin {
    /** The origin of a shard that starts without any data. */
    ShardOrigin EMPTY = new ShardOrigin() {
        @Override
        public LogPosition position() {
            return StoredBackup.RESTORED;
        }

        @Override
        public Optional<Instant> time() {
            return Optional.empty();
        }

        @Override
        public TableHash copyTo(Disk disk) {
            try (var store = Store.open(disk, StoreSettings.DEFAULT)) {
                store.recover(-1);
                store.skip(position());
                return ShardCopy.complete(store);
            }
        }
    };

    /** Returns the position of the last log entry that a copy includes. */
    LogPosition position();

    /** Returns the cluster time of the last write, or empty if there has been none. */
    Optional<Instant> time();

    /** Writes a durable store to an empty disk, without changing the origin, and returns its hash. */
    TableHash copyTo(Disk disk) throws IOException;

    /** Writes a verified store to an empty disk, as the state with which a new Raft group begins. */
    default void beginGeneration(Disk disk, Generation generation) throws IOException {
        try {

            copyTo(disk);
            StoredBackup.verify(disk);
            StoredBackup.beginGeneration(disk, generation);
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
