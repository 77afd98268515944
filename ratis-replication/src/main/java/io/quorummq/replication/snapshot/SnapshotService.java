/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.SnapshotExport;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves snapshot transfers on the source node. It keeps one export per target, which ends if the target makes no
 * request for the duration of a lease. The service outlives its sources: a source is registered when the replica opens,
 * and is removed with its exports when the replica closes.
 */
public final class SnapshotService implements PeerService {
    /** How long an export and its hold on the log are kept without a request from the target. */
    public static final Duration LEASE = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);
    private static final int TARGETS_MAX = 8;

    private final String shard;
    private final LogHolds holds;
    private final LongSupplier nanoTicker;
    private final Executor executor;
    private final Map<UUID, LeasedExport> exports = new HashMap<>();
    private @Nullable SnapshotSource source;

    /**
     * An export with its lease. The manifest is encoded once, because all of its parts must come from the same
     * encoding.
     */
    private static final class LeasedExport {
        private final SnapshotExport export;
        private final ByteBuffer manifest;
        private volatile long untilNanos;

        LeasedExport(SnapshotExport export, ByteBuffer manifest, long untilNanos) {
            this.export = export;
            this.manifest = manifest;
            this.untilNanos = untilNanos;
        }
    }

    /**
     * Creates the service.
     *
     * @param executor runs the file reads
     */
    public SnapshotService(String shard, LogHolds holds, LongSupplier nanoTicker, Executor executor) {
        this.shard = shard;
        this.holds = holds;
        this.nanoTicker = nanoTicker;
        this.executor = executor;
    }

    @Override
    public String name() {
        return SnapshotCall.service(shard);
    }

    /** Sets the replica that other nodes may copy. Null removes it and ends all transfers in progress. */
    public synchronized void setSource(@Nullable SnapshotSource now) {
        source = now;
        if (now == null) {
            exports.values().forEach(each -> each.export.close());
            exports.clear();
        }
    }

    /** Ends the exports whose lease has expired, or all of them if disk space is low. Must be called periodically. */
    public synchronized void expire() {
        var now = nanoTicker.getAsLong();
        var diskIsShort = !exports.isEmpty() && holds.isDiskSpaceLow();
        exports.entrySet().removeIf(each -> {
            if (diskIsShort || each.getValue().untilNanos - now < 0) {
                LOG.warn(
                        "Shard {}: aborting the snapshot transfer to member {}: {}",
                        shard,
                        each.getKey(),
                        diskIsShort ? "the disk is nearly full" : "it has sent no request for " + LEASE);
                each.getValue().export.close();
                return true;
            }
            return false;
        });
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        var answer = new CompletableFuture<byte[]>();
        try {
            executor.execute(() -> {
                try {
                    answer.complete(handle(ByteBuffer.wrap(request)));
                } catch (PeerRejectedException | RuntimeException | Error e) {
                    answer.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new PeerRejectedException("this node is stopping"));
        }
        return answer;
    }

    private byte[] handle(ByteBuffer request) throws PeerRejectedException {
        try {
            var call = SnapshotCall.of(request.get());
            var asked = SnapshotCall.text(request);
            if (!asked.equals(shard)) {
                throw new PeerRejectedException("this node has no shard '" + asked + "'");
            }
            var target = SnapshotCall.uuid(request);
            return switch (call) {
                case BEGIN -> begin(target, request.getLong());
                case MANIFEST -> manifest(target, request.getInt());
                case BLOCKS -> blocks(target, request);
                case RENEW -> renew(target);
                case END -> end(target);
                case HOLD -> hold(target, request.getLong());
                case RETAINED_LOG -> requireSource().retainedLog().encode();
            };
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new PeerRejectedException("the snapshot request cannot be read: " + e.getMessage());
        }
    }

    private synchronized byte[] begin(UUID target, long indexMin) throws PeerRejectedException {
        var replica = requireSource();
        if (exports.size() >= TARGETS_MAX && !exports.containsKey(target)) {
            throw new PeerRejectedException(
                    "this node is already sending snapshots to " + TARGETS_MAX + " other nodes");
        }
        if (holds.isDiskSpaceLow()) {
            throw new PeerRejectedException("the disk of this node is nearly full, so it cannot send a snapshot");
        }
        var export = replica.export(indexMin);
        var configuration = replica.configuration();
        var before = exports.put(
                target, new LeasedExport(export, export.manifest(), nanoTicker.getAsLong() + LEASE.toNanos()));
        if (before != null) {
            before.export.close();
        }
        holds.hold(target, export.position().index(), LEASE);
        LOG.info("Shard {}: sending the snapshot at {} to member {}", shard, export.position(), target);
        var manifest = requireExport(target).manifest;
        return ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + configuration.length)
                .putLong(export.position().term())
                .putLong(export.position().index())
                .putInt(manifest.remaining())
                .put(configuration)
                .array();
    }

    private synchronized SnapshotSource requireSource() throws PeerRejectedException {
        if (source == null) {
            throw new PeerRejectedException("shard " + shard + " is closed on this node");
        }
        return source;
    }

    private byte[] manifest(UUID target, int offset) throws PeerRejectedException {
        var manifest = renewLease(target).manifest.duplicate();
        var length = Math.min(SnapshotCall.BATCH_BYTES_MAX, manifest.remaining() - offset);
        var part = new byte[Math.max(0, length)];
        manifest.position(manifest.position() + Math.min(offset, manifest.remaining()))
                .get(part);
        return part;
    }

    private byte[] blocks(UUID target, ByteBuffer request) throws PeerRejectedException {
        var export = renewLease(target).export;
        var wanted = SnapshotCall.blocks(request);
        var answerBytes = SnapshotCall.answerBytes(wanted);
        if (answerBytes > SnapshotCall.ANSWER_BYTES_MAX) {
            throw new PeerRejectedException("too many blocks were requested at once: " + answerBytes
                    + " bytes; a snapshot response is limited to " + SnapshotCall.ANSWER_BYTES_MAX);
        }
        var answer = ByteBuffer.allocate((int) answerBytes);
        for (var block : wanted) {
            try {
                var bytes = export.read(block);
                answer.putInt(bytes.remaining()).put(bytes);
            } catch (DamageException e) {
                refuseDamage(e);
            }
        }
        var bytes = new byte[answer.flip().remaining()];
        answer.get(bytes);
        return bytes;
    }

    private void refuseDamage(DamageException damage) throws PeerRejectedException {
        SnapshotSource now;
        synchronized (this) {
            now = source;
        }
        if (now != null) {
            now.damaged(damage);
        }
        throw new PeerRejectedException("this node's own files are damaged: " + damage.getMessage());
    }

    private byte[] renew(UUID target) throws PeerRejectedException {
        renewLease(target);
        return new byte[0];
    }

    /**
     * Closes the export. The log stays held until the lease expires, because the target still has to reopen with the
     * new files.
     */
    private synchronized byte[] end(UUID target) throws PeerRejectedException {
        var last = requireExport(target);
        var redoUntil = last.export.redoUntil();
        last.export.close();
        exports.remove(target);
        holds.renew(target, LEASE);
        return ByteBuffer.allocate(Long.BYTES).putLong(redoUntil).array();
    }

    private byte[] hold(UUID target, long index) throws PeerRejectedException {
        if (!holds.hold(target, index, LEASE)) {
            throw new PeerRejectedException(
                    "this node currently does not retain its log for other nodes that are catching up");
        }
        return new byte[0];
    }

    private synchronized LeasedExport renewLease(UUID target) throws PeerRejectedException {
        var now = requireExport(target);
        now.untilNanos = nanoTicker.getAsLong() + LEASE.toNanos();
        holds.renew(target, LEASE);
        return now;
    }

    private synchronized LeasedExport requireExport(UUID target) throws PeerRejectedException {
        var now = exports.get(target);
        if (now == null) {
            throw new PeerRejectedException(
                    "this node has no snapshot transfer in progress for member " + target + "; start a new one");
        }
        return now;
    }

    /** Returns the members to which a snapshot is currently being sent. */
    public synchronized List<UUID> targets() {
        return List.copyOf(exports.keySet());
    }
}
