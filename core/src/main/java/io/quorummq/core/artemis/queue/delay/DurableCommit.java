/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.storage.StorageCallback;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.jspecify.annotations.Nullable;

/** Lets a thread wait until everything that it stores between construction and {@link #close()} is durable. */
final class DurableCommit implements AutoCloseable {
    private final ActiveMQServer server;
    private final CompletableFuture<Boolean> durable = new CompletableFuture<>();

    DurableCommit(ActiveMQServer server) {
        this.server = server;
        OperationContext context = server.newOperationContext();
        server.getStorageManager().setContext(context);
    }

    @Override
    public void close() {
        server.getStorageManager()
                .afterCompleteOperations(new StorageCallback(
                        () -> durable.complete(true),
                        (code, message) -> durable.completeExceptionally(new ActiveMQIOErrorException(message))));
        server.getStorageManager().clearContext();
    }

    /**
     * Waits until the writes are durable. There is no timeout, because a submitted write can still become durable at
     * any time.
     */
    void await() {
        try {
            durable.join();
        } catch (CompletionException e) {
            throw new StoreStoppedException(e);
        }
    }

    /** Aborts the wait, leaving it unknown whether the writes are durable. */
    void abort() {
        durable.completeExceptionally(new IllegalStateException(
                "the broker is shutting down; whether the last writes are durable is unknown"));
    }

    /** Thrown when the engine can no longer store anything. The last submitted writes may or may not be durable. */
    static final class StoreStoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoreStoppedException(@Nullable Throwable cause) {
            super("the store has failed or was closed", cause);
        }
    }
}
