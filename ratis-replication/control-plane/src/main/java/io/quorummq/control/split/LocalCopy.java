/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.artemis.split.SplitSide;
import io.quorummq.replication.artemis.SplitFiles;
import io.quorummq.replication.backup.PausedStart;
import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreCopy;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreImage;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the source shard's files for one split. It leaves out the cluster's metadata and the pages of
 * addresses that stay. One thread advances it, and any thread may ask for its report.
 */
final class LocalCopy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCopy.class);

    /** A pass that starts with at most this much to copy leaves a tail that fits into the pause. */
    private static final long TAIL_BYTES_MAX = 32 << 20;

    /** After this many passes, the shard is written too fast for more passes to shorten the tail. */
    private static final int PASSES_MAX = 10;

    private static final long CHECK_BYTES = 4 << 20;

    private final String node;
    private final ShardSplit split;
    private final Shard source;
    private final CopyDirectories directories;
    private final DiskSpace space;
    private final BooleanSupplier isWanted;
    private @Nullable StoreCopy copy;
    private int passes;
    private long uncheckedBytes;
    private volatile long copiedBytes;
    private volatile long totalBytes;
    private volatile boolean isReady;
    private volatile boolean isSourceReadable = true;
    private volatile String hash = "";
    private volatile String failure = "";

    /**
     * Finds the sealed copy of an earlier process, if there is one. It must stay, because the split may have been
     * decided with it.
     *
     * @param isWanted tells a running pass whether to continue
     */
    LocalCopy(
            String node,
            ShardSplit split,
            Shard source,
            CopyDirectories directories,
            DiskSpace space,
            BooleanSupplier isWanted) {
        this.node = node;
        this.split = split;
        this.source = source;
        this.directories = directories;
        this.space = space;
        this.isWanted = isWanted;
        try {
            hash = directories.sealedHash(split.number()).orElse("");
            isReady = !hash.isEmpty();
        } catch (IOException | StoreFailureException e) {
            failure = String.valueOf(e.getMessage());
        }
    }

    /** Captures the files with which the new shard would begin. */
    static StoreImage image(Store store, ShardSplit split) {
        var pages = SplitFiles.withoutForeignPages(store, new SplitSide(split.tenant(), split.range(), true));
        return store.image(name -> name.value().startsWith("cluster/")
                ? name.equals(SplitRecord.FILE) || name.equals(PausedStart.MARKER)
                : pages.test(name));
    }

    /** Returns the number of bytes that can be written before the node rejects producers. */
    static long roomBytes(DiskSpace space) {
        return space.freeBytes().getAsLong() - space.producersMinFreeBytes();
    }

    long splitNumber() {
        return split.number();
    }

    /** Returns the state of the copy, or empty while the source replica cannot be read. */
    Optional<SplitCopyReport> report() {
        return Optional.of(new SplitCopyReport(node, copiedBytes, totalBytes, isReady, hash, failure))
                .filter(report -> isSourceReadable
                        || !report.hash().isEmpty()
                        || !report.failure().isEmpty());
    }

    /** Copies what has changed, or seals the copy if the source shard's engine has stopped. */
    void advance() {
        if (!hash.isEmpty() || !failure.isEmpty()) {
            return;
        }
        try {
            var record = SplitRecord.committed(source, split);
            if (record.isEmpty()) {
                pass();
            } else if (record.get().step() == SplitStep.PREPARED) {
                seal(record.get());
            }
        } catch (IOException | StoreFailureException | DamageException | NoRoomException e) {
            fail(String.valueOf(e.getMessage()));
        } catch (IllegalStateException e) { // Includes the cancellation of a pass.
            isSourceReadable = false;
            LOG.debug("Cannot copy the files of shard {} at the moment", split.source(), e);
        }
    }

    private void pass() throws IOException {
        var image = image(source.state().store(), split);
        var started = started(image);
        var behind = started.bytesBehind(image);
        isSourceReadable = true;
        totalBytes = image.bytes();
        copiedBytes = image.bytes() - behind;
        started.update(image, this::copied);
        passes++;
        isReady = behind <= TAIL_BYTES_MAX || passes >= PASSES_MAX;
    }

    /**
     * Seals the copy with an image that was taken while the engine's files could not change. That is from the end of
     * the term in which the engine ran until the record is replaced.
     */
    private void seal(SplitRecord prepared) throws IOException {
        var store = source.state().store();
        if (store.applied().term() > prepared.term()) {
            var image = image(store, split);
            if (store == source.state().store()
                    && SplitRecord.committed(source, split).equals(Optional.of(prepared))) {
                isSourceReadable = true;
                var started = started(image);
                started.update(image, this::copied);
                hash = started.seal(image, prepared.clockMillis());
                close();
            }
        }
    }

    private StoreCopy started(StoreImage image) throws IOException {
        if (copy == null) {
            directories.delete(split.number());
            copy = new StoreCopy(directories.create(split.number()), image);
        }
        return copy;
    }

    private void copied(long bytes) {
        copiedBytes = Math.min(totalBytes, copiedBytes + bytes);
        uncheckedBytes += bytes;
        if (uncheckedBytes >= CHECK_BYTES) {
            uncheckedBytes = 0;
            if (!isWanted.getAsBoolean()) {
                throw new CancellationException("the copy is no longer needed");
            }
            if (roomBytes(space) < 0) {
                throw new NoRoomException();
            }
        }
    }

    /** Deletes the copy at once, because the disk may be full. Its hash was never reported. */
    private void fail(String reason) {
        LOG.warn(
                "Failed to copy the files of shard {} for the split of {}: {}",
                split.source(),
                split.subject(),
                reason);
        failure = reason;
        try {
            close();
            directories.delete(split.number());
        } catch (IOException | StoreFailureException e) {
            LOG.warn("Failed to delete the partial copy; will retry when the split has ended", e);
        }
    }

    @Override
    public void close() {
        var open = copy;
        copy = null;
        if (open != null) {
            open.close();
        }
    }

    private static final class NoRoomException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NoRoomException() {
            super("the disk has no room for the copy");
        }
    }
}
