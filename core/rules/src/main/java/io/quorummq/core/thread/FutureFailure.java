/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Unwraps the failure of a future, which may be wrapped once for each intermediate stage. */
public final class FutureFailure {
    private FutureFailure() {}

    /** Returns the exception that the task itself threw. A failure that is not wrapped is returned unchanged. */
    public static Throwable cause(Throwable failure) {
        var unwrapped = failure;
        while (unwrapped instanceof CompletionException || unwrapped instanceof ExecutionException) {
            var inner = unwrapped.getCause();
            if (inner == null) {
                return unwrapped;
            }
            unwrapped = inner;
        }
        return unwrapped;
    }

    /**
     * Describes the unwrapped failure for an operator. The name of the exception is added only if its message was not
     * written by QuorumMQ, and may make no sense without it.
     */
    public static String text(Throwable failure) {
        var cause = cause(failure);
        var message = cause.getMessage();
        if (message == null) {
            return cause.getClass().getSimpleName();
        }
        return cause.getClass().getName().startsWith("io.quorummq.") || cause instanceof IllegalStateException
                ? message
                : cause.getClass().getSimpleName() + ": " + message;
    }
}
