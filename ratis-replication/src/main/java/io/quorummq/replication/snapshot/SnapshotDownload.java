/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.ObsoleteFiles;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.SnapshotImport.Block;
import io.quorummq.replication.store.SnapshotImport.LocalFiles;
import io.quorummq.replication.store.StoreFailureException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to download a snapshot from one source node into the staging directory. The snapshot takes effect
 * completely or not at all.
 */
public final class SnapshotDownload {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(30);
    private static final long RENEW_SECONDS = 10;
    private static final int BATCHES_UNDER_WAY_MAX = 4;
    private static final int MANIFEST_BYTES_MAX = 1 << 30;

    private final PeerClient peers;
    private final ScheduledExecutorService timer;
    private final String shard;
    private final UUID target;
    private final Disk disk;
    private final DiskSpace space;
    private final Mode mode;
    private final ConfigurationStore configurations;
    private final JoinThrottle throttle;
    private final LongConsumer progress;
    private volatile boolean cancelled;
    private boolean hasDeletedFiles;

    /** The state of the replica that receives the snapshot. */
    enum Mode {
        OPEN,
        CLOSED,
        /** It has closed for a full disk, and on such a disk accepts only a transfer that gains space. */
        FREEING_SPACE,
        /** Such a transfer has failed after it deleted the obsolete files. The gain is made, so the rest only has to fit. */
        COMPLETING;

        LocalFiles localFiles() {
            return this == OPEN ? LocalFiles.IN_USE : LocalFiles.AT_REST;
        }
    }

    /**
     * The result of a download: the log position of the copied state, the later index that replay must pass before the
     * state is consistent, and the group configuration as the source knows it.
     */
    public record DownloadedSnapshot(LogPosition position, long redoUntil, ByteBuffer configuration, long blocks) {}

    /**
     * Durably stores the group configuration of a snapshot. It is called before the snapshot takes effect, so that a
     * crash cannot leave the new state with the old members.
     */
    public interface ConfigurationStore {
        void adopt(DownloadedSnapshot snapshot) throws IOException;
    }

    private record SnapshotOffer(LogPosition position, int manifestBytes, ByteBuffer configuration) {}

    private record Batch(List<Block> blocks, CompletableFuture<byte[]> answer) {}

    /**
     * Creates an attempt.
     *
     * @param timer renews the lease on the source while files are being read or synced locally
     * @param progress is given the size of each received batch of blocks
     */
    SnapshotDownload(
            PeerClient peers,
            ScheduledExecutorService timer,
            String shard,
            UUID target,
            Disk disk,
            DiskSpace space,
            Mode mode,
            ConfigurationStore configurations,
            JoinThrottle throttle,
            LongConsumer progress) {
        this.peers = peers;
        this.timer = timer;
        this.shard = shard;
        this.target = target;
        this.disk = disk;
        this.space = space;
        this.mode = mode;
        this.configurations = configurations;
        this.throttle = throttle;
        this.progress = progress;
    }

    /** Cancels the current attempt and any later one. Cancellation takes effect soon, not immediately. */
    void cancel() {
        cancelled = true;
    }

    /** Returns whether this attempt has deleted obsolete files, so that the replica is incomplete if it has failed. */
    boolean hasDeletedFiles() {
        return hasDeletedFiles;
    }

    /**
     * Downloads and completes a snapshot. When this method returns, the store will have the new state the next time it
     * is opened. If it throws, the old state remains, unless the process dies in between. Data received from a source
     * that failed is kept for the next source; call {@link SnapshotImport#drop} if there is none.
     *
     * @param keepers the nodes that may have to send the log entries after the snapshot; they are asked to retain
     *     them, but may decline
     * @param indexMin the lowest acceptable log index of the snapshot
     * @param stillWanted checked as the last step, with the position of the snapshot
     * @throws PeerRejectedException if the source currently has nothing to send
     * @throws InsufficientSpaceException if the local disk has no room for the snapshot
     * @throws IOException if the source was unreachable or died
     * @throws StoreFailureException if the local disk failed
     */
    DownloadedSnapshot downloadFrom(
            NodeAddress source, List<NodeAddress> keepers, long indexMin, Predicate<LogPosition> stillWanted)
            throws PeerRejectedException, IOException, InterruptedException {
        var offer = begin(source, indexMin);
        holdLogs(peers, shard, target, keepers, offer.position().index());
        observeLogs(source, keepers);
        var renewing = timer.scheduleWithFixedDelay(
                () -> {
                    ask(peers, shard, source, SnapshotCall.RENEW.request(shard, target));
                    holdLogs(peers, shard, target, keepers, offer.position().index());
                    observeLogs(source, keepers);
                },
                RENEW_SECONDS,
                RENEW_SECONDS,
                TimeUnit.SECONDS);
        try {
            var manifest = manifest(source, offer);
            requireSpace(source, manifest);
            var arriving = SnapshotImport.begin(disk, manifest, mode.localFiles());
            var ended = false;
            try {
                var missing = arriving.missing();
                LOG.info("Shard {}: copying {} blocks of {} from {}", shard, missing.size(), offer.position(), source);
                copy(source, arriving, missing.iterator());
                var redoUntil = ByteBuffer.wrap(call(source, SnapshotCall.END.request(shard, target)))
                        .getLong();
                if (cancelled || !stillWanted.test(offer.position())) {
                    throw new CancellationException(
                            "the snapshot transfer of " + offer.position() + " is no longer needed");
                }
                var snapshot =
                        new DownloadedSnapshot(offer.position(), redoUntil, offer.configuration(), missing.size());
                configurations.adopt(snapshot);
                arriving.complete(redoUntil);
                ended = true;
                return snapshot;
            } catch (PeerRejectedException | IOException e) {
                arriving.suspend();
                ended = true;
                throw e;
            } finally {
                if (!ended) {
                    abandon(arriving);
                }
            }
        } finally {
            renewing.cancel(false);
        }
    }

    /** Lets a limited transfer know how large the retained logs have become. A node that does not respond is skipped. */
    private void observeLogs(NodeAddress source, List<NodeAddress> keepers) {
        if (throttle.bytesPerSecond() == 0) {
            return;
        }
        for (var node : Stream.concat(Stream.of(source), keepers.stream()).toList()) {
            BackgroundTasks.whenDone(RetainedLog.of(peers, node, shard, target), (log, failure) -> {
                if (failure == null) {
                    throttle.observe(node, log);
                }
            });
        }
    }

    /**
     * Fails before anything is written if the transfer would fill the disk, and releases the source's export. A closed member
     * first deletes the files that the source has deleted, if only that makes room.
     */
    private void requireSpace(NodeAddress source, ByteBuffer manifest)
            throws InsufficientSpaceException, InterruptedException {
        var isFull = mode == Mode.FREEING_SPACE || mode == Mode.COMPLETING;
        var available = mode == Mode.COMPLETING
                ? space.freeBytes().getAsLong() - space.reopenMinFreeBytes()
                : space.transferBytesMax();
        var needed = SnapshotImport.bytesNeeded(disk, manifest, mode.localFiles());
        if (needed <= (isFull ? available : Math.max(0, available))) {
            return;
        }
        var obsolete = new ObsoleteFiles(disk, manifest);
        var obsoleteBytes = obsolete.bytes();
        var availableWhileClosed = Math.max(0, available + obsoleteBytes);
        // Any gain helps a full disk, because it adds to those of the other shards and of purging the logs.
        var isGain = isFull && needed < obsoleteBytes;
        if (isGain || (mode != Mode.OPEN && needed <= available + obsoleteBytes)) {
            LOG.info("Shard {}: deleting the files that {} has deleted, to make room for its snapshot", shard, source);
            obsolete.delete();
            hasDeletedFiles = true;
            return;
        }
        try {
            call(source, SnapshotCall.END.request(shard, target));
        } catch (PeerRejectedException | IOException e) {
            LOG.debug("Shard {}: node {} keeps its export until the lease expires", shard, source, e);
        }
        var neededWhileClosed =
                mode == Mode.OPEN ? SnapshotImport.bytesNeeded(disk, manifest, LocalFiles.AT_REST) : needed;
        if (mode == Mode.OPEN && neededWhileClosed <= availableWhileClosed) {
            throw new InsufficientSpaceException(needed, Math.max(0, available), true);
        }
        throw new InsufficientSpaceException(neededWhileClosed, availableWhileClosed, false);
    }

    /** Asks nodes to retain their logs after the given index for the duration of a lease. They may decline. */
    static void holdLogs(PeerClient peers, String shard, UUID target, List<NodeAddress> keepers, long index) {
        for (var keeper : keepers) {
            ask(peers, shard, keeper, SnapshotCall.HOLD.request(shard, target, index));
        }
    }

    private static void ask(PeerClient peers, String shard, NodeAddress node, byte[] request) {
        BackgroundTasks.whenDone(
                peers.call(node, SnapshotCall.service(shard), request, CALL_LIMIT), (answer, failure) -> {
                    if (failure != null) {
                        LOG.debug(
                                "Shard {}: node {} did not confirm that it retains the data for the snapshot transfer",
                                shard,
                                node,
                                failure);
                    }
                });
    }

    /**
     * Discards the partial download. If the staging directory cannot be deleted now, the next attempt or the next
     * opening of the store deletes it.
     */
    private void abandon(SnapshotImport arriving) {
        try {
            arriving.abandon();
        } catch (StoreFailureException e) {
            LOG.warn(
                    "Shard {}: failed to delete the partially transferred snapshot;"
                            + " its files use disk space until a later transfer reuses or deletes them",
                    shard,
                    e);
        }
    }

    private SnapshotOffer begin(NodeAddress source, long indexMin)
            throws PeerRejectedException, IOException, InterruptedException {
        var answer = ByteBuffer.wrap(call(source, SnapshotCall.BEGIN.request(shard, target, indexMin)));
        var position = new LogPosition(answer.getLong(), answer.getLong());
        var manifestBytes = answer.getInt();
        if (manifestBytes < 0 || manifestBytes > MANIFEST_BYTES_MAX) {
            throw new IOException(source + " offers a snapshot with a manifest of " + manifestBytes
                    + " bytes; allowed: 0 to " + MANIFEST_BYTES_MAX);
        }
        var configuration = answer.slice().asReadOnlyBuffer();
        if (position.index() < indexMin) {
            throw new IOException(source + " offers a snapshot at " + position + ", which is before entry " + indexMin
                    + " and too old for this node");
        }
        return new SnapshotOffer(position, manifestBytes, configuration);
    }

    private ByteBuffer manifest(NodeAddress source, SnapshotOffer offer)
            throws PeerRejectedException, IOException, InterruptedException {
        var manifest = ByteBuffer.allocate(offer.manifestBytes());
        while (manifest.hasRemaining()) {
            var part = call(source, SnapshotCall.MANIFEST.offsetRequest(shard, target, manifest.position()));
            if (part.length == 0 || part.length > manifest.remaining()) {
                throw new IOException("invalid snapshot response: " + source + " sent " + part.length
                        + " bytes of a manifest of which " + manifest.remaining() + " are missing");
            }
            manifest.put(part);
        }
        return manifest.flip();
    }

    private void copy(NodeAddress source, SnapshotImport arriving, Iterator<Block> missing)
            throws PeerRejectedException, IOException, InterruptedException {
        var underWay = new ArrayDeque<Batch>();
        try {
            while (missing.hasNext() || !underWay.isEmpty()) {
                while (missing.hasNext() && underWay.size() < BATCHES_UNDER_WAY_MAX) {
                    underWay.add(ask(source, missing));
                }
                var batch = underWay.element();
                var answer = await(source, batch.answer());
                accept(source, arriving, batch.blocks(), ByteBuffer.wrap(answer));
                underWay.remove();
                var bytes = answer.length - (long) batch.blocks().size() * Integer.BYTES;
                progress.accept(bytes);
                throttle.pace(bytes, () -> cancelled);
            }
        } finally {
            underWay.forEach(batch -> batch.answer().cancel(false));
        }
    }

    private Batch ask(NodeAddress source, Iterator<Block> missing) {
        var blocks = new ArrayList<Block>();
        var bytes = 0L;
        while (missing.hasNext()
                && bytes < SnapshotCall.BATCH_BYTES_MAX
                && blocks.size() < SnapshotCall.BATCH_BLOCKS_MAX) {
            var block = missing.next();
            blocks.add(block);
            bytes += block.length();
        }
        return new Batch(
                blocks,
                peers.call(
                        source,
                        SnapshotCall.service(shard),
                        SnapshotCall.blocksRequest(shard, target, blocks),
                        CALL_LIMIT));
    }

    private static void accept(NodeAddress source, SnapshotImport arriving, List<Block> blocks, ByteBuffer answer)
            throws IOException {
        for (var block : blocks) {
            var length = answer.remaining() < Integer.BYTES ? -1 : answer.getInt();
            if (length < 0 || length > block.length() || length > answer.remaining()) {
                throw new IOException(
                        "invalid snapshot response: " + source + " sent " + block + " with " + length + " bytes");
            }
            arriving.accept(block, answer.slice(answer.position(), length));
            answer.position(answer.position() + length);
        }
    }

    private byte[] call(NodeAddress source, byte[] request)
            throws PeerRejectedException, IOException, InterruptedException {
        return await(source, peers.call(source, SnapshotCall.service(shard), request, CALL_LIMIT));
    }

    private byte[] await(NodeAddress source, CompletableFuture<byte[]> answer)
            throws PeerRejectedException, IOException, InterruptedException {
        if (cancelled) {
            throw new CancellationException("the snapshot transfer was canceled");
        }
        try {
            return answer.get(CALL_LIMIT.toSeconds() + 1, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof PeerRejectedException refusal) {
                throw refusal;
            }
            throw new IOException("copying files from " + source + " failed: " + FutureFailure.text(e), e);
        } catch (TimeoutException e) {
            throw new IOException(source + " does not respond to a snapshot transfer request", e);
        }
    }
}
