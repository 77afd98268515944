/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.activemq.artemis.core.journal.IOCompletion;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.jspecify.annotations.Nullable;

/**
 * Groups all writes that the current thread makes between construction and {@link #close()}, so that
 * {@link #whenDurable} can run a callback once all of them are on disk. Closing restores the thread's previous
 * operation context, because broker threads are shared.
 */
public final class StorageOperation implements AutoCloseable {
    private final StorageManager storage;
    private final @Nullable OperationContext earlier = OperationContextImpl.getContext();
    private final OperationContext context;

    public StorageOperation(ActiveMQServer server) {
        storage = server.getStorageManager();
        // Callbacks must not run on the thread that completes the write, because the next write waits for that thread.
        context = server.newOperationContext();
        storage.setContext(context);
    }

    public IOCompletion completion() {
        return context;
    }

    /** Calls exactly one of the two callbacks, once, when the outcome of all writes so far is known. */
    public void whenDurable(Runnable done, Consumer<Throwable> failed) {
        storage.afterCompleteOperations(new StorageCallback(
                done, (code, message) -> failed.accept(new StorageFailureException(code, message))));
    }

    /**
     * Works like {@link #whenDurable(Runnable, Consumer)}, but returns a future that completes with the given result.
     */
    public <T> CompletableFuture<T> whenDurable(T result) {
        var future = new CompletableFuture<T>();
        whenDurable(() -> future.complete(result), future::completeExceptionally);
        return future;
    }

    @Override
    public void close() {
        if (earlier == null) {
            storage.clearContext();
        } else {
            storage.setContext(earlier);
        }
    }

    /** Indicates that a write failed or that its outcome is unknown. */
    public static final class StorageFailureException extends RuntimeException {
        StorageFailureException(int code, String message) {
            super("storage failed with code " + code + ": " + message);
        }
    }
}
