/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.MemberListFormat;
import io.quorummq.control.membership.IdentityService;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks, before a shard is added, that each of its nodes has the heap for it, can listen on its port, and can reach that
 * port on the others. A shard cannot be removed, so one that is blocked by a firewall would stay without a leader.
 */
public final class NewShardCheck implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(NewShardCheck.class);

    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);
    private static final Duration LISTEN_TIME = RESPONSE_MAX.multipliedBy(3);

    /** The smallest part of the heap with which a replica and its engine work. */
    private static final long SHARD_HEAP_BYTES_MIN = 64 << 20;

    private static final CommandType<PortRequest, Empty> LISTEN =
            CommandType.writing("shard-port-listen", Target.NODE, PortRequest.class, Empty.class, RESPONSE_MAX);

    private static final CommandType<PortRequest, Empty> CONNECT =
            CommandType.reading("shard-port-connect", Target.NODE, PortRequest.class, Empty.class, RESPONSE_MAX);

    private final Shards shards;
    private final Shard metadata;
    private final Port port;
    private final PeerClient peers;
    private final MemoryBudget budget;
    private final @Nullable String obstacle;
    private final Scheduler scheduler;
    private @Nullable Listener listener;

    /** Names the new shard, and its nodes as {@link MemberListFormat} writes them. */
    record PortRequest(int shard, String nodes) {}

    private record Listener(int shard, Closeable port) {}

    /** Opens a port on which the {@link IdentityService} responds. */
    public interface Port {
        Closeable listen(NodeAddress address) throws IOException;
    }

    /**
     * Creates the check.
     *
     * @param obstacle why this node's configuration allows no further shard, or null if it does
     */
    public NewShardCheck(
            Shards shards,
            Port port,
            PeerClient peers,
            MemoryBudget budget,
            @Nullable String obstacle,
            Scheduler scheduler) {
        this.obstacle = obstacle;
        this.budget = budget;
        this.scheduler = scheduler;
        this.shards = shards;
        this.metadata = shards.metadata();
        this.port = port;
        this.peers = peers;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.immediate(LISTEN, (request, context) -> listen(request.shard())),
                CommandHandler.of(
                        CONNECT,
                        (request, context) -> connect(request.shard(), MemberListFormat.parse(request.nodes()))));
    }

    /** Returns the number of replicas, including that of shard 0, for which a node has the heap. */
    public static int replicasMax(MemoryBudget budget) {
        return Math.toIntExact(Math.max(1, budget.heapBytes() / SHARD_HEAP_BYTES_MIN));
    }

    /** Returns why a node's heap is too small for replicas of the given number of shards, if it is. */
    public static Optional<String> heapShortage(MemoryBudget budget, int shardCount) {
        var needed = shardCount * SHARD_HEAP_BYTES_MIN;
        return shardCount <= replicasMax(budget)
                ? Optional.empty()
                : Optional.of("the heap is " + (budget.heapBytes() >> 20) + " MB; allowed for " + shardCount
                        + " shards: at least " + (needed >> 20) + " MB. Increase -Xmx in QUORUMMQ_JAVA_OPTS");
    }

    /** Runs the check on all given nodes. The future fails with a {@link PeerRejectedException} that names the node. */
    public CompletableFuture<Void> check(int shard, List<Member> nodes) {
        return callAll(nodes, LISTEN, shard).thenCompose(listening -> callAll(nodes, CONNECT, shard));
    }

    private CompletableFuture<Void> callAll(List<Member> nodes, CommandType<PortRequest, Empty> type, int shard) {
        var call = Call.of(type, new PortRequest(shard, MemberListFormat.text(nodes)));
        return forAll(
                nodes,
                node -> call.sendTo(peers, node.peerAddress()),
                node -> "cannot add shard " + shard + ", because the check failed on node " + node.label());
    }

    private synchronized Empty listen(int shard) throws PeerRejectedException {
        var rejection = Optional.ofNullable(obstacle).or(() -> heapShortage(budget, shards.replicaCount() + 1));
        if (rejection.isPresent()) {
            throw new PeerRejectedException(rejection.get());
        }
        close();
        try {
            var opened = new Listener(shard, port.listen(Shard.replicaAddress(shard, metadata.address())));
            listener = opened;
            scheduler.delayed(LISTEN_TIME, scheduler).execute(() -> expire(opened));
            return Empty.INSTANCE;
        } catch (IOException e) {
            throw new PeerRejectedException(String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<Empty> connect(int shard, List<Member> nodes) {
        return forAll(
                        nodes,
                        node -> connect(Shard.replicaAddress(shard, node.peerAddress())),
                        node -> "check that the firewall allows " + Shard.replicaAddress(shard, node.peerAddress())
                                + " of node " + node.label())
                .thenApply(reached -> Empty.INSTANCE);
    }

    /** Tries twice, because the connection may still be waiting to reconnect after an earlier check. */
    private CompletableFuture<byte[]> connect(NodeAddress address) {
        Supplier<CompletableFuture<byte[]>> call =
                () -> peers.call(address, IdentityService.NAME, new byte[0], CONNECT_MAX);
        return call.get()
                .exceptionallyCompose(
                        failure -> scheduler.after(Duration.ofSeconds(1)).thenCompose(paused -> call.get()));
    }

    private static <R> CompletableFuture<Void> forAll(
            List<Member> nodes, Function<Member, CompletableFuture<R>> call, Function<Member, String> onFailure) {
        return CompletableFuture.allOf(nodes.stream()
                .map(node -> call.apply(node)
                        .exceptionallyCompose(failure ->
                                CompletableFuture.failedFuture(new PeerRejectedException(onFailure.apply(node) + ": "
                                        + FutureFailure.cause(failure).getMessage()))))
                .toArray(CompletableFuture[]::new));
    }

    private synchronized void expire(Listener opened) {
        if (opened.equals(listener)) {
            close();
        }
    }

    /** Releases the port of a shard, so that its replica can listen on it. */
    public synchronized void stopListening(int shard) {
        if (listener != null && listener.shard() == shard) {
            close();
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (listener != null) {
                listener.port().close();
            }
        } catch (IOException e) {
            LOG.warn("Failed to close the port that was opened to check it for a new shard", e);
        }
        listener = null;
    }
}
