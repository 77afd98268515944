/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.io.OperationConsistencyLevel;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;

/**
 * An Artemis operation context, which tracks the writes that must be durable before a client gets its response. This
 * subclass reports failures on its executor, as it does successes. The superclass would report them on the writing
 * thread while holding the lock of this context. That can deadlock: every session is closed through this path when
 * leadership is lost, and a consumer that the client closes at the same moment holds its own lock and waits for this
 * one.
 */
final class CompletionContext extends OperationContextImpl {
    private final Executor executor;

    CompletionContext(Executor executor) {
        super(executor);
        this.executor = executor;
    }

    @Override
    public void executeOnCompletion(IOCallback completion, OperationConsistencyLevel level) {
        super.executeOnCompletion(new AsyncFailureCallback(completion, executor), level);
    }

    private record AsyncFailureCallback(IOCallback completion, Executor executor) implements IOCallback {
        @Override
        public void done() {
            completion.done();
        }

        @Override
        public void onError(int code, String message) {
            try {
                executor.execute(() -> completion.onError(code, message));
            } catch (RejectedExecutionException ended) {
                completion.onError(code, message);
            }
        }
    }
}
