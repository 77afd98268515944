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
}
