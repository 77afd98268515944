/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.thread.BackgroundTasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.client.ProcessingProtocolHandler;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A single request to a push endpoint. It completes by its deadline regardless of what the endpoint sends, and discards
 * the response body.
 */
final class PushExchange implements Response.Listener {
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final int INTERIM_RESPONSES_MAX = 100;
    private static final String ATTRIBUTE = PushExchange.class.getName();

    private final Request request;
    private final InstantSource clock;
    private final CompletableFuture<PushResponse> result = new CompletableFuture<>();
    private final AtomicInteger interimResponses = new AtomicInteger();
    private volatile @Nullable PushResponse response;
    private long bodyBytes;

    PushExchange(Request request, InstantSource clock) {
        this.request = request;
        this.clock = clock;
    }

    /** Sends the request. The stage fails unless the headers of a final response arrive within the timeout. */
    CompletableFuture<PushResponse> send(Scheduler timer, Duration timeout) {
        var deadline = timer.schedule(
                () -> abort(new TimeoutException("no response within " + timeout.toMillis() + " ms")), timeout);
        BackgroundTasks.whenDone(result, (received, failure) -> deadline.cancel());
        request.attribute(ATTRIBUTE, this).send(this);
        return result;
    }

    @Override
    public void onHeaders(Response received) {
        var status = received.getStatus();
        if (HttpStatus.isInterim(status)) {
            return; // Jetty reports a truncated interim response to this listener.
        }
        response = PushResponse.of(status, received.getHeaders(), clock.instant());
        if (status == HttpStatus.SWITCHING_PROTOCOLS_101) {
            abort(new IOException("the endpoint switched to a protocol other than HTTP"));
        }
    }

    @Override
    public void onContent(Response received, ByteBuffer content) {
        bodyBytes += content.remaining();
        content.position(content.limit());
        if (bodyBytes > BODY_BYTES_MAX) {
            abort(new IOException("the push endpoint sent a response body of more than " + BODY_BYTES_MAX + " bytes"));
        }
    }

    @Override
    public void onComplete(Result exchange) {
        complete(exchange.getFailure());
    }

    /**
     * Aborts the request and completes the result directly, because Jetty ignores an abort that arrives while an
     * interim response is being completed.
     */
    private void abort(Exception reason) {
        BackgroundTasks.logFailure(request.abort(reason), "aborting a push request");
        var connection = request.getConnection();
        if (complete(reason) && connection != null) {
            connection.close();
        }
    }

    private boolean complete(Throwable failure) {
        var received = response;
        return received != null ? result.complete(received) : result.completeExceptionally(failure);
    }

    /** Skips every interim (1xx) response. Jetty has handlers for 100, 102 and 103 only, and never completes after another one. */
    static final class InterimResponseHandler extends ProcessingProtocolHandler {
        @Override
        public boolean accept(Request request, Response response) {
            return HttpStatus.isInterim(response.getStatus());
        }

        @Override
        protected void onProcessing(Request request, HttpFields headers) {
            if (request.getAttributes().get(ATTRIBUTE) instanceof PushExchange exchange
                    && exchange.interimResponses.incrementAndGet() > INTERIM_RESPONSES_MAX) {
                exchange.abort(new IOException(
                        "the push endpoint sent more than " + INTERIM_RESPONSES_MAX + " interim responses (HTTP 1xx)"));
            }
        }
    }
}
