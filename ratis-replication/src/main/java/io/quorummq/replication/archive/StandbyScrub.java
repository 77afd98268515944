/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.Scrub;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoredBackup;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** One round in which all stores of a {@link StandbyReplica} are compared with their checksums. */
public final class StandbyScrub {
    private int shard;
    private @Nullable Store store;
    private @Nullable Scrub scrub;

    /** Reads about the given number of bytes, and returns whether the round is over. Fails at the first damage. */
    public boolean advance(StandbyReplica replica, long bytes) throws IOException {
        var stores = replica.stores();
        if (shard >= stores.size()) {
            return true;
        }
        var directory = StandbyReplica.storeDirectory(replica.directory(), shard);
        try {
            if (scrub == null || store != stores.get(shard)) {
                store = stores.get(shard);
                scrub = store.scrub();
                if (store.checkpointed().index()
                        > StoredBackup.summaryOf(LocalDisk.forReading(directory))
                                .position()
                                .index()) {
                    throw new IOException("the last manifest in " + directory + " is missing or damaged");
                }
            }
            var report = scrub.run(bytes);
            if (!report.damage().isEmpty()) {
                throw report.damage().get(0);
            }
            return report.roundFinished() && ++shard == stores.size();
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException("its copy of shard " + shard + " is damaged (" + e.getMessage() + ")", e);
        }
    }
}
