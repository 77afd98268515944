/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Copies the files of a running replica, consistent as of one Raft log entry. The log is retained until the copy is
 * closed.
 *
 * <p>The last checkpoint is copied in the same way as in a snapshot transfer, from files that keep changing. The log is
 * then replayed over the copy until it has covered all of those changes, and a checkpoint completes the copy.
 */
final class ReplicaCopy implements AutoCloseable {
    private final Store source;
    private final CommittedLog log;
    private final LocalDisk disk;
    private final CommittedLog.Hold hold;

    /** The index of the last entry whose effects may be in the copied blocks. */
    private long copiedUntil = -1;

    ReplicaCopy(Store source, CommittedLog log, Path files) throws IOException {
        this.source = source;
        this.log = log;
        disk = new LocalDisk(files);
        hold = log.hold();
    }

    /** Copies the last checkpoint, if there is one. Without a checkpoint, the log still contains the whole history. */
    void copyCheckpoint() {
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

    /**
     * Completes the copy as of the given entry, or as of the end of {@link #copyCheckpoint} if that is later. The
     * replica must have applied the entry.
     */
    TableHash replayUpTo(long indexMin) throws IOException {
        var redoUntil = Math.max(indexMin, copiedUntil);
        try (var copy = Store.open(disk, StoreSettings.DEFAULT)) {
            copy.recover(redoUntil);
            log.redo(copy, redoUntil);
            if (!copy.applied().equals(copy.checkpointed())) {
                copy.checkpoint().finish();
            }
            return copy.tableHash().get();
        }
    }

    @Override
    public void close() {
        hold.close();
    }
}
