/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/**
 * A checkpoint that is being written to disk, concurrently with the apply thread. It first fsyncs all files that
 * changed since the last checkpoint, then writes the manifest, and finally removes the files that were deleted before
 * it. It runs in steps on one thread, so that the caller can pace or cancel it.
 */
public final class Checkpoint {
    private final Store store;
    private final Manifest manifest;
    private final ChangedFiles.Change change;
    private final Deque<Step> steps = new ArrayDeque<>();
    private boolean durable;

    Checkpoint(Store store, Manifest manifest, ChangedFiles.Change change, DataFiles data, Disk disk) {
        this.store = store;
        this.manifest = manifest;
        this.change = change;
        var manifests = new ManifestFiles(disk);
        for (var file : change.written()) {
            steps.add(() -> data.fsync(file));
        }
        if (change.directory()) {
            steps.add(() -> disk.fsyncDirectory(DataFiles.DIRECTORY));
        }
        steps.add(() -> manifests.writeTemporary(manifest.encode()));
        steps.add(() -> {
            manifests.putInPlace(manifest.position());
            durable = true;
            store.checkpointDurable(this.manifest);
        });
        steps.add(manifests::unlinkOld);
        steps.add(() -> store.unlink(change.deleted()));
    }

    /** Returns the position of the entry whose state the checkpoint holds. */
    public LogPosition position() {
        return manifest.position();
    }

    /**
     * Performs one step and returns whether more remain. A disk error makes the replica fail permanently; see
     * {@link Store#failure()}.
     */
    public boolean step() {
        var next = steps.poll();
        if (next != null) {
            store.orFail("checkpoint at " + position(), next);
        }
        if (steps.isEmpty()) {
            store.checkpointEnded(this);
            return false;
        }
        return true;
    }

    /** Performs all remaining steps, and returns the position up to which the log is no longer needed. */
    public LogPosition finish() {
        while (step()) {
            // Each call performs one disk operation.
        }
        return position();
    }

    /** Cancels the checkpoint. The next checkpoint does the work that is left. */
    public void cancel() {
        if (!steps.isEmpty()) {
            steps.clear();
            store.restoreChanges(durable ? new ChangedFiles.Change(Set.of(), change.deleted(), false) : change);
            store.checkpointEnded(this);
        }
    }

    /** One disk operation of a checkpoint. */
    interface Step {
        void run() throws IOException;
    }
}
