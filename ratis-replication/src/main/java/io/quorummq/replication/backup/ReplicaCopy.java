/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;

/** Copies a shard from this node's replica, which must have applied the entry at which the copy ends. */
final class ReplicaCopy implements ShardCopy {
    private final Store source;
    private final CommittedLog log;
    private final Disk disk;
    private final CommittedLog.Hold hold;

    /** The index of the last entry whose effects may be in the copied blocks. */
    private long copiedUntil = -1;

    ReplicaCopy(Store source, CommittedLog log, Disk disk) {
        this.source = source;
        this.log = log;
        this.disk = disk;
        hold = log.hold();
    }

    /** Copies the last checkpoint, if there is one. Without a checkpoint, the log still contains the whole history. */
    @Override
    public void copyCheckpoint() {
        if (source.checkpointed().index() < 0) {
            return;
        }
        try (var export = source.export()) {
            var copy = SnapshotImport.begin(disk, export.manifest(), SnapshotImport.LocalFiles.AT_REST);
            for (var block : copy.missing()) {
                copy.accept(block, export.read(block));
            }
            copiedUntil = export.redoUntil();
            copy.complete(copiedUntil);
        }
    }

    @Override
    public TableHash replayUpTo(long indexMin) throws IOException {
        var redoUntil = Math.max(indexMin, copiedUntil);
        try (var copy = Store.open(disk, StoreSettings.DEFAULT)) {
            copy.recover(redoUntil);
            log.redo(copy, redoUntil);
            return ShardCopy.complete(copy);
        }
    }

    @Override
    public void close() {
        hold.close();
    }
}
