/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A signed request of the CMQ client that is waiting for its HTTP response. It collects the response bytes and converts
 * them to a reply or a failure.
 */
final class CmqClientCall {
    static final String CONTENT_TYPE = "application/x-www-form-urlencoded";

    /** Enough for sixteen bodies totaling one megabyte with every byte escaped, plus the rest of the response. */
    static final int ANSWER_BYTES_MAX = 16 << 20;

    private final String action;
    private final URI endpoint;
    private final byte[] form;
    private final Duration timeout;
    private final ByteArrayOutputStream response = new ByteArrayOutputStream(512);
    private final CompletableFuture<CmqReply> reply = new CompletableFuture<>();

    CmqClientCall(String action, URI endpoint, byte[] form, Duration timeout) {
        this.action = action;
        this.endpoint = endpoint;
        this.form = form;
        this.timeout = timeout;
    }

    byte[] form() {
        return form;
    }

    Duration timeout() {
        return timeout;
    }

    CompletableFuture<CmqReply> reply() {
        return reply;
    }

    void add(ByteBuffer content) throws IOException {
        if (response.size() + content.remaining() > ANSWER_BYTES_MAX) {
            throw new IOException("the response is longer than " + ANSWER_BYTES_MAX
                    + " bytes, the most that this CMQ client accepts");
        }
        var bytes = new byte[content.remaining()];
        content.get(bytes);
        response.writeBytes(bytes);
    }

    void end(int status) {
        if (status != HttpURLConnection.HTTP_OK) {
            reply.completeExceptionally(
                    new CmqTransportException(action, endpoint, "unexpected HTTP status " + status));
            return;
        }
        try {
            reply.complete(CmqReply.parse(response.toByteArray()));
        } catch (IllegalArgumentException e) {
            reply.completeExceptionally(
                    new CmqTransportException(action, endpoint, "not a CMQ response: " + e.getMessage(), e));
        }
    }

    void fail(Throwable failure) {
        var reason = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        reply.completeExceptionally(new CmqTransportException(action, endpoint, reason, failure));
    }
}
