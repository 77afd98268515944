/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.rest.action.ActionRegistry;
import io.quorummq.rest.action.Reply;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Sends the requests of one shard of a spread tenant to another. Each request starts and completes on one of the given
 * threads, because both shards may be on this node and a broker must not be called on another broker's thread.
 */
record ShardClient(ActionRegistry actions, LeaderDispatcher dispatcher, PeerResponseCodec codec, Executor threads) {
    private static final ClientConnection NEVER_CLOSED = new ClientConnection() {
        @Override
        public void watch(Runnable whenClosed) {}

        @Override
        public void stopWatching(Runnable whenClosed) {}
    };

    /**
     * Completes with the reply, which may be an error reply.
     *
     * @param shard the shard that executes the request, or empty to route it like a client's request
     */
    CompletableFuture<Reply> send(OptionalInt shard, AuthenticatedRequest request) {
        return CompletableFuture.completedFuture(actions.namedByShard(request.action()))
                .thenComposeAsync(action -> dispatcher.dispatch(action, request, shard, NEVER_CLOSED), threads)
                .thenApplyAsync(
                        response -> response instanceof ApiResponse.Local own
                                ? own.reply()
                                : codec.read(((ApiResponse.Forwarded) response).written()),
                        threads);
    }
}
