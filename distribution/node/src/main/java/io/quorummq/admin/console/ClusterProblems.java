/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.core.ErrorTexts;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Translates the failures of cluster commands to the problems that the REST API and the console report. */
public final class ClusterProblems {
    private ClusterProblems() {}

    /** Executes a command. The future fails with a {@link Problem}, unless the cause is a bug. */
    public static <R> CompletableFuture<R> send(
            Call<R> call, Function<ClusterRequest, CompletableFuture<byte[]>> cluster) {
        return translated(call.executeWith(cluster), call.type().effect() == CommandType.Effect.READ);
    }

    static <R> CompletableFuture<R> translated(CompletableFuture<R> result, boolean isReadOnly) {
        return result.exceptionally(thrown -> {
            var failure = FutureFailure.cause(thrown);
            throw of(failure, isReadOnly).orElseThrow(() -> new CompletionException(failure));
        });
    }

    static Optional<Problem> of(Throwable failure, boolean isReadOnly) {
        if (failure instanceof PeerRejectedException rejection) {
            return Optional.of(of(rejection, isReadOnly));
        }
        var isUnanswered = failure instanceof IOException || failure instanceof TimeoutException;
        if (failure instanceof NotSentException || (isUnanswered && isReadOnly)) {
            return Optional.of(ProblemType.UNAVAILABLE.because("The leader cannot be reached. Nothing was done."));
        }
        return isUnanswered
                ? Optional.of(ProblemType.OUTCOME_UNKNOWN.because(
                        "The leader did not respond. The request may or may not have taken effect."))
                : Optional.empty();
    }

    private static Problem of(PeerRejectedException rejection, boolean isReadOnly) {
        var reason = String.valueOf(rejection.getMessage());
        if (ErrorTexts.isUnknownCommand(reason)) {
            return ProblemType.UNAVAILABLE.because(
                    "The leader runs an older release that lacks this operation (" + reason + ")");
        }
        var rejected = (isReadOnly ? ProblemType.INVALID_REQUEST : ProblemType.CONFLICT).because(reason);
        return switch (rejection.kind()) {
            case UNAVAILABLE -> ProblemType.UNAVAILABLE.because(reason);
            case REVISION_MISMATCH -> ProblemType.PRECONDITION_FAILED.because(reason);
            case INVALID_ROLE -> rejected.about("roles");
            case TENANT_NOT_FOUND -> rejected.about("tenant");
            default -> rejected;
        };
    }
}
