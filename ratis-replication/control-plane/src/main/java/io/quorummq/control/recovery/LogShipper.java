/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.archive.ArchivePosition;
import io.quorummq.replication.archive.HistoryDivergedException;
import io.quorummq.replication.archive.LogBatch;
import io.quorummq.replication.archive.LogSource;
import io.quorummq.replication.backup.RemoteShard;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/** Reads the committed entries of all shards from their leaders, for an archive or a standby node. */
public final class LogShipper implements NodeService {
    /** The size of a batch, which the shards share. Each may exceed its share by one entry. */
    private static final int BATCH_BYTES = 8 << 20;

    private static final Duration CALL_MAX = Duration.ofSeconds(3);

    private final Shards shards;
    private final ReplicatedLayout layout;
    private final PeerClient peers;
    private final Scheduler scheduler;
    private final long retainedBytes;
    private final Map<Integer, ShardTailService> local = new ConcurrentHashMap<>();

    /**
     * Creates the service.
     *
     * @param retainedBytes the size up to which a replica of this node retains its log for a reader
     */
    public LogShipper(
            Shards shards, ReplicatedLayout layout, PeerClient peers, Scheduler scheduler, long retainedBytes) {
        this.shards = shards;
        this.layout = layout;
        this.peers = peers;
        this.scheduler = scheduler;
        this.retainedBytes = retainedBytes;
    }

    @Override
    public void attach(Shard shard) {
        var service = new ShardTailService(shard, layout, peers, scheduler, retainedBytes);
        local.put(shard.number(), service);
        shard.services().add(service);
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.immediate(ShardTailService.RETAIN, (request, context) -> {
            context.shard()
                    .running()
                    .ifPresent(
                            member -> member.committedLog().retain(request.reader(), request.index(), retainedBytes));
            return Empty.INSTANCE;
        }));
    }

    /** Returns the size of the committed entries after the given indexes. */
    public CompletableFuture<Long> bytesAfter(List<Long> indexes) {
        return read("", indexes, List.of(), 0).thenApply(LogBatch::bytesBehind);
    }

    /** A shard that is unavailable only makes the batch incomplete. */
    private CompletableFuture<LogBatch> read(String reader, List<Long> indexes, List<Long> lastWrites, int bytesMax) {
        var verifies = lastWrites.size() == indexes.size();
        var parts = IntStream.range(0, indexes.size())
                .mapToObj(shard -> indexes.get(shard) == ArchivePosition.ABSENT
                        ? CompletableFuture.completedFuture(new ShardTail(LogBatch.missing(shard), 0))
                        : read(
                                shard,
                                new TailRequest(
                                        reader,
                                        indexes.get(shard),
                                        bytesMax,
                                        verifies ? OptionalLong.of(lastWrites.get(shard)) : OptionalLong.empty())))
                .toList();
        return Futures.allOf(parts).thenApply(tails -> {
            if (tails.contains(ShardTail.OVERTAKEN)) {
                return LogBatch.UNAVAILABLE;
            }
            var batches = new ArrayList<>(tails.stream().map(ShardTail::batch).toList());
            var count = tails.stream().mapToInt(ShardTail::shardCount).reduce(1, Math::max);
            IntStream.range(indexes.size(), count).forEach(shard -> batches.add(LogBatch.missing(shard)));
            return LogBatch.merge(batches, indexes);
        });
    }

    private CompletableFuture<ShardTail> read(int number, TailRequest request) {
        var service = local.get(number);
        var leader = shards.find(number).flatMap(Shard::otherLeader);
        CompletableFuture<ShardTail> tail;
        if (leader.isPresent()) {
            tail = peers.call(leader.get().peerAddress(), ShardTailService.NAME, request.encode(), CALL_MAX)
                    .thenApply(ShardTail::decode);
        } else {
            tail = service == null ? CompletableFuture.completedFuture(ShardTail.UNAVAILABLE) : service.read(request);
        }
        return tail.exceptionally(ShardTail::orUnavailable);
    }

    /** Returns the endpoint of a shard's leader, if it is known. */
    public Optional<NodeAddress> leaderOf(int shard) {
        return shards.find(shard).flatMap(Shard::leaderAddress);
    }

    /** Returns the cluster as the source of the named archive or standby node, for which later entries are retained. */
    public LogSource sourceFor(String reader) {
        return new LogSource() {
            @Override
            public LogBatch read(List<Long> indexes, List<Long> lastWrites) throws IOException, InterruptedException {
                try {
                    return LogShipper.this
                            .read(reader, indexes, lastWrites, BATCH_BYTES / Math.max(1, indexes.size()))
                            .get();
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof HistoryDivergedException diverged) {
                        throw diverged;
                    }
                    throw new IOException("failed to read the Raft logs: " + FutureFailure.text(e), e);
                }
            }

            @Override
            public RemoteShard shard(int number) {
                return new RemoteShard(Integer.toString(number), peers, () -> leaderOf(number));
            }
        };
    }
}
