/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Waits until the other nodes have applied the latest changes to shard 0's metadata. Their gateways and the engines of
 * their data shards read it from their own replicas, so a login that follows a change could otherwise miss it.
 */
public final class MetadataPropagation implements NodeService {

    /** A node that takes longer is not waited for. It applies the change when it catches up. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private static final Duration POLL_PERIOD = Duration.ofMillis(5);
    private static final CommandType<AwaitRequest, Empty> AWAIT =
            CommandType.reading("metadata-await", Target.NODE, AwaitRequest.class, Empty.class, WAIT_MAX);

    private final Shard metadata;
    private final ReplicatedLayout layout;
    private final PeerClient peers;
    private final Executor threads;
    private final Executor later;
    private final Runnable onApplied;

    record AwaitRequest(long index) {}

    /**
     * Creates the component.
     *
     * @param onApplied makes this node act on the metadata now, instead of at its next periodic check
     */
    public MetadataPropagation(
            Shard metadata, ReplicatedLayout layout, PeerClient peers, Executor threads, Runnable onApplied) {
        this.metadata = metadata;
        this.layout = layout;
        this.peers = peers;
        this.onApplied = onApplied;
        later = CompletableFuture.delayedExecutor(POLL_PERIOD.toMillis(), TimeUnit.MILLISECONDS, threads);
        this.threads = threads;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(AWAIT, (request, context) -> awaitApplied(request.index())));
    }

    /**
     * Must be called on shard 0's leader after a change was committed. The future never fails, and is already complete
     * in a cluster with one shard.
     */
    public CompletableFuture<Void> awaitAllNodes() {
        var raft = metadata.running();
        if (layout.current().shardCount() == 1 || raft.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        // The caller may be on the thread that applies the change, before the applied index includes it.
        return CompletableFuture.supplyAsync(this::appliedIndex, later)
                .thenCompose(index -> {
                    onApplied.run();
                    var call = Call.of(AWAIT, new AwaitRequest(index));
                    return CompletableFuture.allOf(metadata.otherAddresses().stream()
                            .map(node -> call.sendTo(peers, node))
                            .toArray(CompletableFuture[]::new));
                })
                .exceptionally(unreachable -> null);
    }

    private CompletableFuture<Empty> awaitApplied(long index) {
        return Futures.poll(() -> appliedIndex() >= index, POLL_PERIOD, WAIT_MAX, threads)
                .thenApply(isApplied -> {
                    onApplied.run();
                    return Empty.INSTANCE;
                });
    }

    private long appliedIndex() {
        return metadata.running().map(member -> member.status().appliedIndex()).orElse(-1L);
    }
}
