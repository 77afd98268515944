/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.persistence.OperationContext;

/** Completes a future when the writes of an operation context are durable. */
public record WriteCompletion(CompletableFuture<Void> durable) implements IOCallback {
    /** Completes normally when the context's writes so far have succeeded or failed. */
    public static CompletableFuture<Void> whenEnded(OperationContext context) {
        var durable = new CompletableFuture<Void>();
        context.executeOnCompletion(new WriteCompletion(durable));
        return durable.exceptionally(failure -> null);
    }

    @Override
    public void done() {
        durable.complete(null);
    }

    @Override
    public void onError(int code, String message) {
        durable.completeExceptionally(ActiveMQExceptionType.createException(code, message));
    }
}
