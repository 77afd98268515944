/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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
    private final Scheduler scheduler;

    private final Runnable onApplied;

    record AwaitRequest(long index) {}

    /**
     * Creates the component.
     *
     * @param onApplied makes this node act on the metadata now, instead of at its next periodic check
     */
    public MetadataPropagation(
            Shard metadata, ReplicatedLayout layout, PeerClient peers, Scheduler scheduler, Runnable onApplied) {
        this.metadata = metadata;
        this.layout = layout;
        this.peers = peers;
        this.onApplied = onApplied;

        this.scheduler = scheduler;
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
        return scheduler
                .after(POLL_PERIOD)
                .thenCompose(paused -> {
                    var index = appliedIndex();
                    onApplied.run();
                    var call = Call.of(AWAIT, new AwaitRequest(index));
                    return CompletableFuture.allOf(metadata.otherAddresses().stream()
                            .map(node -> call.sendTo(peers, node))
                            .toArray(CompletableFuture[]::new));
                })
                .exceptionally(unreachable -> null);
    }

    private CompletableFuture<Empty> awaitApplied(long index) {
        return scheduler
                .poll(() -> appliedIndex() >= index, POLL_PERIOD, WAIT_MAX)
                .thenApply(isApplied -> {
                    onApplied.run();
                    return Empty.INSTANCE;
                });
    }

    private long appliedIndex() {
        return metadata.running().map(member -> member.status().appliedIndex()).orElse(-1L);
    }
}
