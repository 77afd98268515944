/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * A transport of the CMQ client that runs many concurrent calls over a bounded connection pool, without a thread per
 * call.
 */
final class PooledTransport implements CmqClientTransport {
    private final CmqClientEndpoint endpoint;
    private final HttpField host;
    private final HttpClient http;

    PooledTransport(CmqClientEndpoint endpoint, CmqClientSettings settings) {
        this.endpoint = endpoint;
        this.host = new PreEncodedHttpField(HttpHeader.HOST, endpoint.host());
        this.http = started(settings);
    }

    private static HttpClient started(CmqClientSettings settings) {
        var connector = new ClientConnector();
        connector.setSelectors(1);
        var http = new HttpClient(new HttpClientTransportOverHTTP(connector));
        var threads = new QueuedThreadPool(settings.threads(), Math.min(settings.threads(), 3));
        threads.setName("cmq-client");
        threads.setDaemon(true);
        http.setExecutor(threads);
        http.setMaxConnectionsPerDestination(settings.maxConnections());
        http.setMaxRequestsQueuedPerDestination(settings.maxWaitingCalls());
        http.setConnectTimeout(settings.timeout().toMillis());
        http.setIdleTimeout(settings.timeout()
                .plus(CmqClient.QUEUE_WAIT_MAX.multipliedBy(2))
                .toMillis());
        http.setFollowRedirects(false);
        http.setUserAgentField(null);
        http.setHttpCookieStore(new HttpCookieStore.Empty());
        try {
            http.start();
        } catch (Exception e) {
            throw new IllegalStateException("failed to start the HTTP client: " + e.getMessage(), e);
        }
        http.getContentDecoderFactories().clear();
        http.getProtocolHandlers().clear();
        return http;
    }

    @Override
    public void post(CmqClientCall call) {
        http.newRequest(endpoint.uri())
                .method(HttpMethod.POST)
                .path(endpoint.path())
                .headers(headers -> headers.put(host))
                .body(new BytesRequestContent(CmqClientCall.CONTENT_TYPE, call.form()))
                .timeout(call.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .send(new CallResponseListener(call));
    }

    @Override
    public void close() {
        try {
            http.stop();
        } catch (Exception e) {
            throw new IllegalStateException("failed to stop the HTTP client: " + e.getMessage(), e);
        }
    }

    private record CallResponseListener(CmqClientCall call) implements Response.Listener {
        @Override
        public void onContent(Response response, ByteBuffer content) {
            try {
                call.add(content);
            } catch (IOException tooLong) {
                var _ = response.abort(tooLong);
            }
        }

        @Override
        public void onComplete(Result result) {
            if (result.isFailed()) {
                call.fail(result.getFailure());
            } else {
                call.end(result.getResponse().getStatus());
            }
        }
    }
}
