/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The source side of a snapshot transfer. It provides the manifest of the newest checkpoint and the current contents of
 * blocks, which may be newer than the manifest.
 */
public final class SnapshotExport implements AutoCloseable {
    private final Store store;
    private final Manifest manifest;
    private final DataFiles data;
    private boolean closed;

    SnapshotExport(Store store, Manifest manifest, DataFiles data) {
        this.store = store;
        this.manifest = manifest;
        this.data = data;
    }

    /**
     * Returns the position of the entry whose state the manifest holds. The target replays the log from the next entry.
     */
    public LogPosition position() {
        return manifest.position();
    }

    /** Returns the encoded manifest for {@link SnapshotImport#begin}. */
    public ByteBuffer manifest() {
        return manifest.encode();
    }

    /**
     * Returns the current, verified bytes of a block. The result is shorter than requested, or empty, if the file has
     * since been truncated or deleted. This may be called from any thread while the replica applies entries.
     *
     * @throws DamageException if this replica's block is damaged, in which case it must not be sent to another node
     */
    public ByteBuffer read(SnapshotImport.Block block) {
        var bytes = ByteBuffer.allocate(manifest.blockBytes());
        var live = store.table().ifLive(block.file());
        int present = live.isPresent() ? live.get().readBlock(block.number(), bytes) : raw(block, bytes);
        return bytes.position(0).limit(Math.min(present, block.length()));
    }

    /**
     * Reads, without verification, from a file that was deleted after the manifest was written. The target will delete
     * it too, so its bytes only need to be present.
     */
    private int raw(SnapshotImport.Block block, ByteBuffer into) {
        try {
            return data.read(block.file(), (long) block.number() * manifest.blockBytes(), into);
        } catch (IOException e) {
            throw new StoreFailureException("reading " + data.path(block.file()), e);
        }
    }

    /**
     * Returns the index of the last entry whose effects may be in the blocks read so far. Call this after reading the
     * last block, and pass the result to {@link SnapshotImport#complete}.
     */
    public long redoUntil() {
        return store.applied().index();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            store.releaseHold();
        }
    }
}
