/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A command with its arguments, ready to be sent. */
public record Call<R>(CommandType<?, R> type, ClusterRequest request, Duration timeout) {
    public static <R> Call<R> of(CommandType<Empty, R> type) {
        return of(type, Empty.INSTANCE);
    }

    public static <Q extends Record, R> Call<R> of(CommandType<Q, R> type, Q arguments) {
        return new Call<>(type, ClusterRequest.of(type.name(), arguments), type.timeout());
    }

    public Call<R> withTimeout(Duration other) {
        return new Call<>(type, request, other);
    }

    /** Names the requester for the audit log. The calls that nodes make on their own have none. */
    public Call<R> by(@Nullable String user) {
        return user == null ? this : new Call<>(type, request.with(ClusterRequest.BY, user), timeout);
    }

    /** Sends the command to the endpoint of a replica. The future fails as that of {@link PeerClient#call} does. */
    public CompletableFuture<R> sendTo(PeerClient peers, NodeAddress replica) {
        return peers.call(replica, ClusterRequest.SERVICE, request.bytes(), timeout)
                .thenApply(type::decodeResponse);
    }

    /** Executes the command with a function that has no timeout of its own. */
    public CompletableFuture<R> executeWith(Function<ClusterRequest, CompletableFuture<byte[]>> executor) {
        return executor.apply(request)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(type::decodeResponse);
    }
}
