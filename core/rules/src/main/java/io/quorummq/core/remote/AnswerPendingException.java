/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import java.util.concurrent.CompletionStage;

/** Thrown by {@link RemoteQueues} when a check needs an answer that has not arrived yet. */
public final class AnswerPendingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient CompletionStage<Boolean> arrival;

    AnswerPendingException(CompletionStage<?> answer) {
        super("waiting for another shard", null, false, false);
        this.arrival = answer.handle((result, failure) -> true);
    }

    /** Returns a stage that completes normally when the check can be repeated. */
    public CompletionStage<Boolean> arrival() {
        return arrival;
    }
}
