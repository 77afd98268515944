/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer service for the administrative requests to one shard. A command runs either on the replica that receives it
 * or on the shard's leader.
 */
public final class ShardCommands implements PeerService {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCommands.class);

    private final LeaderRequestRouter leader;
    private final Executor threads;
    private final Map<String, ReplicaHandler> handlers = new ConcurrentHashMap<>();

    /** Executes a command on any replica. A {@link PeerRejectedException} means that it had no effect. */
    public interface ReplicaHandler {
        CompletableFuture<byte[]> perform(ClusterRequest request) throws PeerRejectedException, IOException;
    }

    /** Executes a command on the serving leader. A {@link PeerRejectedException} means that it had no effect. */
    public interface LeaderHandler {
        CompletableFuture<byte[]> perform(ClusterRequest request, LeaderBrokerLifecycle.LeaderContext serving)
                throws PeerRejectedException, IOException;
    }

    ShardCommands(LeaderRequestRouter leader, Executor threads) {
        this.leader = leader;
        this.threads = threads;
    }

    /** Registers a command that the receiving replica executes. */
    public void onReplica(String command, ReplicaHandler handler) {
        if (handlers.putIfAbsent(command, handler) != null) {
            throw new IllegalStateException("command " + command + " is already registered");
        }
    }

    /** Registers a command that a follower forwards to the leader. */
    public void onLeader(String command, LeaderHandler handler) {
        onReplica(command, request -> leader.call(request, serving -> handler.perform(request, serving)));
    }

    /** Returns the router that executes requests on this shard's leader. */
    public LeaderRequestRouter leader() {
        return leader;
    }

    /** Executes a request on another thread, as if it had arrived on the peer port. */
    public CompletableFuture<byte[]> execute(ClusterRequest request) {
        return CompletableFuture.completedFuture(request.bytes()).thenComposeAsync(this::call, threads);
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
        ClusterAudit.log(request);
        var handler = handlers.get(request.command());
        try {
            return handler == null ? reject("unknown command '" + request.command() + "'") : handler.perform(request);
        } catch (PeerRejectedException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IllegalArgumentException e) {
            return reject(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            LOG.warn("{} failed", request, e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<byte[]> reject(String reason) {
        return CompletableFuture.failedFuture(new PeerRejectedException(reason));
    }
}
