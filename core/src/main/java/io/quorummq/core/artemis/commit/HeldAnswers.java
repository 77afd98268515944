/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.commit;

import io.quorummq.core.thread.Unattended;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Answers that wait for what somebody else writes. An operation context counts what is done and does not ask which: so these have
 * the count that Artemis keeps for its own replication, which is not in use, and count in the order of the context's requests.
 */
public final class HeldAnswers {
    private static final SimpleString NOWHERE = SimpleString.of("");

    private final ActiveMQServer server;
    private final Map<OperationContext, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    public HeldAnswers(ActiveMQServer server) {
        this.server = server;
    }

    /** What this thread answers from now on waits until this is done, and fails if it fails or the store does. */
    public void until(CompletableFuture<Void> durable) {
        if (durable.isDone() && !durable.isCompletedExceptionally()) {
            return;
        }
        untilAllBefore(); // its failure is how this context hears that the store has ended
        var context = server.getStorageManager().getContext();
        context.replicationLineUp();
        var turn = last.compute(
                context,
                (same, before) ->
                        before == null ? durable.copy() : before.thenCombine(durable, (first, second) -> null));
        Unattended.whenDone(turn, (done, failure) -> {
            last.remove(context, turn);
            if (failure == null) {
                context.replicationDone();
            } else {
                fail(context, failure);
            }
        });
    }

    /** What this thread answers from now on waits until all is durable that was written before; what is written for it is undone. */
    public void untilAllBefore() {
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

    /** The engine ends: who still waits will not hear that it is durable. */
    public void end() {
        var reason = new IllegalStateException("the engine has stopped; whether the operation was stored is not known");
        last.keySet().forEach(context -> fail(context, reason));
    }
}
