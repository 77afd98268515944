/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The connection to the other shards that all outboxes of an engine share. */
final class ForwardingChannel {
    /** Each shard has its own limit, so that one that does not respond cannot block the others. */
    private static final long IN_FLIGHT_BYTES_MAX = 4 << 20;

    private final TenantResolver owners;
    private final ForwardingPause pause;
    private final InstantSource clock;
    private final Map<Integer, AtomicLong> inFlightBytes = new ConcurrentHashMap<>();
    private volatile @Nullable ShardTransport transport;
    private volatile long floor;
    private volatile boolean isClosed;

    ForwardingChannel(TenantResolver owners, ForwardingPause pause, InstantSource clock) {
        this.owners = owners;
        this.pause = pause;
        this.clock = clock;
    }

    void connect(ShardTransport connected) {
        transport = connected;
    }

    /** Sets the sequence number below which no outbox will send again. */
    void floor(long sequence) {
        floor = sequence;
    }

    int shardOf(OutboxName outbox) {
        var connected = transport;
        return connected == null
                ? owners.shardOf(outbox.address())
                : connected.shardOf(outbox.tenant(), TenantResolver.relativeName(outbox.tenant(), outbox.address()));
    }

    boolean isPaused() {
        return pause.isActive();
    }

    /** Counts a batch as in flight if there is room. This precedes its reading, which all outboxes could otherwise start at once. */
    boolean reserve(int shard, long bytes) {
        return inFlightTo(shard).getAndUpdate(taken -> taken < IN_FLIGHT_BYTES_MAX ? taken + bytes : taken)
                < IN_FLIGHT_BYTES_MAX;
    }

    void release(int shard, long bytes) {
        inFlightTo(shard).addAndGet(-bytes);
    }

    private AtomicLong inFlightTo(int shard) {
        return inFlightBytes.computeIfAbsent(shard, first -> new AtomicLong());
    }

    CompletableFuture<BatchReceipt> send(
            int shard, OutboxName outbox, long sequence, List<ForwardBatch.Entry> entries) {
        var connected = transport;
        if (connected == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("this engine is not part of a cluster"));
        }
        var request = new ForwardBatch(
                        owners.shard(),
                        outbox.tenant(),
                        outbox.address(),
                        sequence,
                        Math.min(floor, sequence),
                        clock.millis(),
                        entries)
                .bytes();
        return connected.send(shard, request).thenApply(BatchReceipt::parse);
    }

    boolean isClosed() {
        return isClosed;
    }

    void close() {
        isClosed = true;
    }
}
