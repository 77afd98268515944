/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.thread.FutureFailure;

/** Formats failures for the benchmark report. */
final class FailureFormatter {
    private FailureFormatter() {}

    /** Returns the first line of the failure's message, or its class name if it has no message. */
    static String text(Throwable failure) {
        var cause = FutureFailure.cause(failure);
        var message = cause.getMessage();
        var text = message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
        return text.lines().findFirst().orElse(text);
    }
}
