/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends administrative requests to the cluster of an instance. It tries the local node first and then the other nodes.
 */
public final class ClusterClient {
    private final Map<String, NodeAddress> nodes = new LinkedHashMap<>();
    private final PeerClient peers;
    private final @Nullable String user;
    private String advice = "";

    private ClusterClient(Map<String, NodeAddress> nodes, PeerClient peers, @Nullable String user) {
        this.nodes.putAll(nodes);
        this.user = user;
        this.peers = peers;
    }

    /**
     * Creates a client that sends its requests through {@code peers}.
     *
     * @param own the endpoint on which the local node currently listens
     */
    public ClusterClient(ClusterConfiguration cluster, NodeAddress own, PeerClient peers) {
        nodes.put(cluster.self(), own);
        nodes.putAll(cluster.others());
        this.peers = peers;
        this.user = null;
    }

    /** Loads the JSON mapper on another thread. That takes longer than connecting to a node does. */
    public static void preload() {
        Threads.start("json-loader", () -> JsonCodec.prepare(ClusterStatus.class));
    }

    /** Returns a copy of this client that identifies the given user in its requests. */
    public ClusterClient withUser(String name) {
        return new ClusterClient(nodes, peers, name);
    }

    /** Adds a sentence to the error that no node has responded. */
    public void adviseIfUnreachable(String text) {
        advice = ". " + text;
    }

    /** Sends a request to the local node only and returns its response.
     *
     * @throws ClusterException if the node does not respond or rejects the request
     */
    public <R> R callLocalNode(Call<R> call) {
        var own = nodes.entrySet().iterator().next();
        return new ClusterClient(Map.ofEntries(own), peers, user).call(call);
    }

    /**
     * Returns the response of the first node that serves the request. A request that is not read-only is retried on
     * another node only if the previous node certainly did not execute it.
     *
     * @throws ClusterException if no node responds or the request is rejected
     */
    public <R> R call(Call<R> call) {
        var sent = call.by(user).request();

        ClusterException rejection = null;
        var absent = new ArrayList<String>();
        for (var node : nodes.entrySet()) {
            var name = node.getKey() + " (" + node.getValue() + ")";
            try {
                var answer = peers.call(node.getValue(), ClusterRequest.SERVICE, sent.bytes(), call.timeout())
                        .get();
                return read(name, answer, call.type());
            } catch (ExecutionException e) {
                var cause = FutureFailure.cause(e);
                if (cause instanceof PeerRejectedException) {
                    rejection = first(rejection, new ClusterException(String.valueOf(cause.getMessage()), true, cause));
                } else if (cause instanceof NotSentException || call.type().effect() == CommandType.Effect.READ) {
                    absent.add(name + ": " + cause.getMessage());
                } else {
                    throw new ClusterException(
                            name + " did not respond, so the outcome of the request is unknown: check"
                                    + " 'quorummq cluster status' (" + cause.getMessage() + ")",
                            false,
                            cause);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ClusterException("interrupted", false, e);
            }
        }
        if (rejection != null) {
            throw rejection;
        }
        throw new ClusterException(
                "no node of the cluster responded: " + String.join("; ", absent) + advice,
                false,
                new IllegalStateException("no response"));
    }

    private static <R> R read(String name, byte[] answer, CommandType<?, R> type) {
        try {
            return type.decodeResponse(answer);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    name + " sent a response that this version cannot parse: " + e.getMessage(), false, e);
        }
    }

    private static ClusterException first(@Nullable ClusterException before, ClusterException now) {
        return before == null ? now : before;
    }
}
