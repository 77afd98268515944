/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.CommandType;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A command together with the code that executes it. */
public record CommandHandler<Q extends Record, R>(CommandType<Q, R> type, Action<Q, CompletableFuture<R>> action) {
    /**
     * Executes a command on one of the few threads that serve the peer port, so it must not block for long. A
     * {@link PeerRejectedException} means that the command had no effect.
     */
    public interface Action<Q, R> {
        R perform(Q request, CommandContext context) throws PeerRejectedException, IOException;
    }

    /** Creates a handler that responds when its future completes. */
    public static <Q extends Record, R> CommandHandler<Q, R> of(
            CommandType<Q, R> type, Action<Q, CompletableFuture<R>> action) {
        return new CommandHandler<>(type, action);
    }

    /** Creates a handler that responds at once. */
    public static <Q extends Record, R> CommandHandler<Q, R> immediate(CommandType<Q, R> type, Action<Q, R> action) {
        return of(type, (request, context) -> CompletableFuture.completedFuture(action.perform(request, context)));
    }

    CompletableFuture<byte[]> perform(CommandContext context) throws PeerRejectedException, IOException {
        return action.perform(context.request().argumentsAs(type.request()), context)
                .thenApply(type::encodeResponse);
    }
}
