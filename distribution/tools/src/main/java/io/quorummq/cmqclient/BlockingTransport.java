/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * A transport of the CMQ client that makes one call at a time on the caller's thread, using the JDK HTTP client that
 * loads the fewest classes.
 */
record BlockingTransport(CmqClientEndpoint endpoint, Duration connectTimeout) implements CmqClientTransport {
    private static final int BUFFER_BYTES = 16 << 10;

    @Override
    public void post(CmqClientCall call) {
        try {
            var http = openConnection(call);
            try (var out = http.getOutputStream()) {
                out.write(call.form());
            }
            var status = http.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                read(http, call);
            } else {
                http.disconnect();
            }
            call.end(status);
        } catch (UnknownHostException e) {
            call.fail(new IOException("unknown host " + endpoint.uri().getHost(), e));
        } catch (IOException | IllegalArgumentException e) {
            call.fail(e);
        }
    }

    private HttpURLConnection openConnection(CmqClientCall call) throws IOException {
        var http = (HttpURLConnection)
                endpoint.uri().resolve(endpoint.path()).toURL().openConnection(Proxy.NO_PROXY);
        http.setDoOutput(true);
        http.setRequestProperty("Content-Type", CmqClientCall.CONTENT_TYPE);
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout((int) connectTimeout.toMillis());
        http.setReadTimeout((int) call.timeout().toMillis());
        // Stream the body, because the JDK resends a buffered body when the connection breaks.
        http.setFixedLengthStreamingMode(call.form().length);
        return http;
    }

    private static void read(HttpURLConnection http, CmqClientCall call) throws IOException {
        try (var in = http.getInputStream()) {
            var buffer = new byte[BUFFER_BYTES];
            for (var length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                call.add(ByteBuffer.wrap(buffer, 0, length));
            }
        }
    }

    @Override
    public void close() {
        // The JDK closes a connection after it has been idle for a few seconds.
    }
}
