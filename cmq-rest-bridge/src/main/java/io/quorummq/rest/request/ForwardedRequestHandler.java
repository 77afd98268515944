/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.queue.NotForwardedException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the requests that other nodes forward to this node because it is the leader. A forwarded request is never
 * forwarded again.
 */
final class ForwardedRequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardedRequestHandler.class);

    private final ActionExecutor executor;
    private final LongPolls longPolls;
    private final InFlightRequests inFlight;
    private final PeerResponseCodec answers;

    ForwardedRequestHandler(
            ActionExecutor executor, LongPolls longPolls, InFlightRequests inFlight, PeerResponseCodec answers) {
        this.executor = executor;
        this.longPolls = longPolls;
        this.inFlight = inFlight;
        this.answers = answers;
    }

    /** Executes a forwarded request; see {@link RequestRouter#handleForwarded}. */
    CompletableFuture<byte[]> perform(byte[] encoded) {
        AuthenticatedRequest request;
        try {
            request = AuthenticatedRequest.decode(encoded);
        } catch (IllegalArgumentException unreadable) {
            LOG.warn("Rejected an unreadable request forwarded by another node: {}", unreadable.getMessage());
            return CompletableFuture.failedFuture(new NotForwardedException(
                    "this node cannot read the request that another node forwarded to it", unreadable));
        }
        inFlight.requestStarted();
        if (inFlight.isDraining()) {
            inFlight.requestFinished();
            return CompletableFuture.failedFuture(stopping());
        }
        var caller = new RemoteCaller();
        CompletionStage<byte[]> performed = executor.execute(request, (work, atMost) -> longPolls.add(work, caller))
                .thenApply(reply -> answers.writeWithDetails(reply, request.id(), request.clientRequestId()));
        performed.whenComplete((response, failure) -> {
            inFlight.requestFinished();
            caller.end(response, ActionExecutor.unwrapped(failure));
        });
        CompletionStage<byte[]> stage = caller.response;
        stage.whenComplete((response, failure) -> caller.notifyClosed());
        return caller.response;
    }

    private static NotForwardedException stopping() {
        return new NotForwardedException("this node is stopping");
    }

    /**
     * Represents a client that is connected to another node. The client counts as disconnected when that node cancels
     * the response.
     */
    private static final class RemoteCaller implements ClientConnection {
        private final CompletableFuture<byte[]> response = new CompletableFuture<>();
        private @Nullable Runnable whenClosed;

        void end(byte @Nullable [] performed, @Nullable Throwable failure) {
            if (performed != null) {
                response.complete(performed);
            } else if (failure instanceof CancellationException) {
                // Either the client has disconnected and never sees this response, or this node is stopping and the
                // next leader will serve the receive.
                response.completeExceptionally(stopping());
            } else if (failure != null) {
                response.completeExceptionally(failure);
            }
        }

        void notifyClosed() {
            Runnable task;
            synchronized (this) {
                task = whenClosed;
                whenClosed = null;
            }
            if (task != null) {
                task.run();
            }
        }

        @Override
        public void watch(Runnable task) {
            synchronized (this) {
                whenClosed = task;
            }
            if (response.isDone()) {
                notifyClosed();
            }
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public synchronized void stopWatching(Runnable task) {
            if (whenClosed == task) {
                whenClosed = null;
            }
        }
    }
}
