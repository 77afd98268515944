/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.core.ErrorTexts;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer service for the commands to one shard. It executes a command, or forwards it at most once if it needs the
 * leader.
 */
public final class ShardCommands implements PeerService {
    /** The argument that marks a forwarded request. */
    static final String FORWARDED = "handedOn";

    /** How long a follower waits for the leader's response. */
    static final Duration LEADER_MAX = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(ShardCommands.class);

    private final Shard shard;
    private final Handlers handlers;
    private final PeerClient peers;
    private final Scheduler scheduler;

    /** Finds the node's handler of a command by the command's name. */
    public interface Handlers {
        Optional<CommandHandler<?, ?>> find(String command);
    }

    ShardCommands(Shard shard, Handlers handlers, PeerClient peers, Scheduler scheduler) {
        this.shard = shard;
        this.handlers = handlers;
        this.peers = peers;
        this.scheduler = scheduler;
    }

    /** Executes a command on another thread, as if it had arrived on the peer port. */
    public <R> CompletableFuture<R> execute(Call<R> call) {
        return scheduler.orTimeout(execute(call.request()), call.timeout()).thenApply(call.type()::decodeResponse);
    }

    /** Works like {@link #execute(Call)}, without a timeout and without decoding the response. */
    public CompletableFuture<byte[]> execute(ClusterRequest request) {
        return CompletableFuture.completedFuture(request.bytes()).thenComposeAsync(this::call, scheduler);
    }

    @Override
    public String name() {
        return ClusterRequest.SERVICE;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] bytes) {
        ClusterRequest request;
        try {
            request = ClusterRequest.parse(bytes);
        } catch (IllegalArgumentException e) {
            return reject("invalid cluster request: " + e.getMessage());
        }
        var handler = handlers.find(request.command())
                .filter(found -> found.type().target().includes(shard.number()));
        try {
            return handler.isEmpty()
                    ? reject(ErrorTexts.UNKNOWN_COMMAND + request.command() + "'")
                    : perform(handler.get(), request);
        } catch (PeerRejectedException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IllegalArgumentException e) {
            return reject(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            LOG.warn("{} failed", request, e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<byte[]> perform(CommandHandler<?, ?> handler, ClusterRequest request)
            throws PeerRejectedException, IOException {
        ClusterAudit.log(handler.type(), request);
        if (!handler.type().target().isLeader()) {
            return handler.perform(new CommandContext(shard, request, null));
        }
        var serving = shard.serving();
        return serving.isPresent()
                ? handler.perform(new CommandContext(shard, request, serving.get()))
                : forward(request);
    }

    /** Sends a request to the leader, or fails if there is no other leader or the request has been forwarded before. */
    public CompletableFuture<byte[]> forward(ClusterRequest request) {
        var leader = shard.otherLeader();
        if (leader.isEmpty() || request.arguments().containsKey(FORWARDED)) {
            return CompletableFuture.failedFuture(shard.noLeader());
        }
        return peers.call(
                leader.get().peerAddress(),
                ClusterRequest.SERVICE,
                request.with(FORWARDED, "true").bytes(),
                LEADER_MAX);
    }

    private static CompletableFuture<byte[]> reject(String reason) {
        return CompletableFuture.failedFuture(new PeerRejectedException(reason));
    }
}
