/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.thread.BackgroundTasks;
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
    /** Counts as disconnected once its result is canceled. */
    private record WaitingCaller(CompletableFuture<?> result) implements ClientConnection {
        @Override
        public void watch(Runnable whenClosed) {
            BackgroundTasks.whenDone(result, (done, failure) -> {
                if (result.isCancelled()) {
                    whenClosed.run();
                }
            });
        }

        /** The task only cancels a wait, which has no effect after its end. */
        @Override
        public void stopWatching(Runnable whenClosed) {}
    }

    /**
     * Completes with the reply, which may be an error reply.
     *
     * @param shard the shard that executes the request, or empty to route it like a client's request
     * @param caller ends a long poll on the other shard if it is canceled
     */
    CompletableFuture<Reply> send(OptionalInt shard, AuthenticatedRequest request, CompletableFuture<?> caller) {
        return CompletableFuture.completedFuture(actions.namedByShard(request.action()))
                .thenComposeAsync(
                        action -> dispatcher.dispatch(action, request, shard, new WaitingCaller(caller)), threads)
                .thenApplyAsync(
                        response -> response instanceof ApiResponse.Local own
                                ? own.reply()
                                : codec.read(((ApiResponse.Forwarded) response).written()),
                        threads);
    }
}
