/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import io.quorummq.core.thread.BackgroundTasks;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Holds back a client's responses until writes made by other clients are durable.
 *
 * <p>An Artemis operation context counts completed operations without identifying them. This class therefore uses the
 * counter that Artemis keeps for its own replication, which is otherwise unused, and completes operations in the order
 * of the context's requests.
 */
public final class DeferredResponses {
    private static final SimpleString NOWHERE = SimpleString.of("");

    private final ActiveMQServer server;
    private final Map<OperationContext, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    public DeferredResponses(ActiveMQServer server) {
        this.server = server;
    }

    /**
     * Holds all further responses in this thread's operation context until the future completes. They fail if the
     * future or the store fails.
     */
    public void holdUntil(CompletableFuture<Void> durable) {
        if (durable.isDone() && !durable.isCompletedExceptionally()) {
            return;
        }
        holdUntilEarlierWritesDurable(); // If the store has stopped, this write fails and thereby notifies the context.
        hold(server.getStorageManager().getContext(), durable);
    }

    /** Works like {@link #holdUntil} for any context, but writes nothing. The future must also complete if the store fails. */
    public void hold(OperationContext context, CompletableFuture<Void> durable) {
        context.replicationLineUp();
        var turn = last.compute(
                context,
                (same, before) ->
                        before == null ? durable.copy() : before.thenCombine(durable, (first, second) -> null));
        BackgroundTasks.whenDone(turn, (done, failure) -> {
            last.remove(context, turn);
            if (failure == null) {
                context.replicationDone();
            } else {
                fail(context, failure);
            }
        });
    }

    /**
     * Holds all further responses in this thread's operation context until all earlier writes are durable. This is done
     * by writing a dummy record and rolling it back.
     */
    public void holdUntilEarlierWritesDurable() {
        var storage = server.getStorageManager();
        var tx = storage.generateID();
        try {
            storage.storeDuplicateIDTransactional(tx, NOWHERE, new byte[0], storage.generateID());
            storage.rollback(tx);
        } catch (Exception e) {
            fail(storage.getContext(), e);
        }
    }

    private static void fail(OperationContext context, Throwable reason) {
        context.onError(ActiveMQExceptionType.IO_ERROR.getCode(), reason.getMessage());
    }

    /** Fails all held responses when the engine stops, because durability can no longer be confirmed. */
    public void failAll() {
        var reason = new IllegalStateException("the engine has stopped; whether the operation was stored is not known");
        last.keySet().forEach(context -> fail(context, reason));
    }
}
