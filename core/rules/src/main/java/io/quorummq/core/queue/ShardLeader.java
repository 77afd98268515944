/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Provides access to the current leader of a shard (Raft group), which may be this node, another node or none. It is
 * queried again for every request.
 */
public interface ShardLeader {
    /** Returns the broker that is active on this node, if any. */
    Optional<Broker> broker();

    /**
     * Forwards a request to the leader on another node, or returns an empty result if no leader is known. The future
     * fails with {@link NotForwardedException} if that node performed no part of the request; after any other failure,
     * the outcome is unknown. Canceling the future notifies the other node.
     */
    Optional<CompletableFuture<byte[]>> forward(byte[] request);

    /** Works like {@link #forward} for a small request with a small response, which the other node cannot cancel. */
    default Optional<CompletableFuture<byte[]>> forwardBrief(byte[] request) {
        return forward(request);
    }

    /** Returns a future that completes when the results of the other two methods may have changed since this call. */
    CompletableFuture<Void> nextLeaderChange();

    /** Returns the implementation for a single node, which uses its own broker if that is active and never forwards. */
    static ShardLeader singleNode(Supplier<Optional<Broker>> active) {
        return new ShardLeader() {
            @Override
            public Optional<Broker> broker() {
                return active.get();
            }

            @Override
            public Optional<CompletableFuture<byte[]>> forward(byte[] request) {
                return Optional.empty();
            }

            @Override
            public CompletableFuture<Void> nextLeaderChange() {
                return new CompletableFuture<>();
            }
        };
    }
}
