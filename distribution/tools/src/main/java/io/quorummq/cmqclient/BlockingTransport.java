/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.json.Json;
import java.io.IOException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;

/**
 * A transport of the CMQ client that makes one call at a time on the caller's thread, using the JDK HTTP client that
 * loads the fewest classes.
 *
 * @param signs whether the calls are signed; otherwise each call has the password
 */
record BlockingTransport(CmqClientEndpoint endpoint, ClientLogin login, boolean signs, Duration connectTimeout)
        implements CmqClientTransport {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final String COMMANDS_PATH = "/commands";

    @Override
    public void post(CmqClientCall call) {
        try {
            call.end(LocalHttp.isRequired(login, endpoint.uri()) ? postLocally(call) : postWithJdk(call));
        } catch (UnknownHostException e) {
            call.fail(new IOException("unknown host " + endpoint.uri().getHost(), e));
        } catch (IOException | IllegalArgumentException e) {
            call.fail(e);
        }
    }

    private int postLocally(CmqClientCall call) throws IOException {
        var headers = signs
                ? Map.of("Content-Type", CmqClientCall.CONTENT_TYPE)
                : Map.of("Content-Type", CmqClientCall.CONTENT_TYPE, "Authorization", login.authorization());
        var response = LocalHttp.send("POST", url(), headers, call.form(), call.timeout());
        if (response.status() == HttpURLConnection.HTTP_OK) {
            call.add(ByteBuffer.wrap(response.body()));
        } else if (!signs) {
            throw rejection(response.status(), new String(response.body(), UTF_8));
        }
        return response.status();
    }

    private int postWithJdk(CmqClientCall call) throws IOException {
        if (!signs && ClientLogin.isExposedAt(endpoint.uri())) {
            requirePlaintextAllowed(call);
        }
        var http = openConnection(call, call.form().length);
        if (!signs) {
            http.setRequestProperty("Authorization", login.authorization());
        }
        var status = send(http, call.form());
        if (status == HttpURLConnection.HTTP_OK) {
            read(http, call);
        } else if (!signs) {
            throw rejection(http, status);
        } else {
            http.disconnect();
        }
        return status;
    }

    /** A node that requires TLS says so before it asks for a login, so the password need not cross the network in vain. */
    private void requirePlaintextAllowed(CmqClientCall call) throws IOException {
        var http = openConnection(call, 0);
        var status = send(http, new byte[0]);
        if (status != HttpURLConnection.HTTP_UNAUTHORIZED) {
            throw rejection(http, status);
        }
        http.disconnect();
    }

    private static int send(HttpURLConnection http, byte[] form) throws IOException {
        try (var out = http.getOutputStream()) {
            out.write(form);
        }
        try {
            return http.getResponseCode();
        } catch (HttpRetryException e) {
            return e.responseCode();
        }
    }

    private static IOException rejection(HttpURLConnection http, int status) throws IOException {
        try (var in = http.getErrorStream()) {
            return rejection(status, in == null ? "" : new String(in.readNBytes(BUFFER_BYTES), UTF_8));
        } finally {
            http.disconnect();
        }
    }

    /** Explains the status of a call with a password. A rejected login is final, whereas other failures may pass. */
    private static IOException rejection(int status, String body) {
        return switch (status) {
            case HttpURLConnection.HTTP_UNAUTHORIZED -> new LoginRejectedException("the user name or the key is wrong");
            case HttpURLConnection.HTTP_NOT_FOUND ->
                new LoginRejectedException(
                        "this is not a node, or the node is older than this command and accepts only users whose name begins with AKID");
            case HttpURLConnection.HTTP_FORBIDDEN -> new LoginRejectedException(detail(body, status));
            case TOO_MANY_REQUESTS -> new IOException("too many failed logins. " + detail(body, status));
            default -> new IOException(detail(body, status));
        };
    }

    private static String detail(String problem, int status) {
        try {
            return String.valueOf(
                    Json.parse(problem.getBytes(UTF_8)).getOrDefault("detail", "unexpected HTTP status " + status));
        } catch (IllegalArgumentException notJson) {
            return "unexpected HTTP status " + status;
        }
    }

    private URI url() {
        return endpoint.uri().resolve(signs ? endpoint.path() : COMMANDS_PATH);
    }

    private HttpURLConnection openConnection(CmqClientCall call, int bodyBytes) throws IOException {
        var http = (HttpURLConnection) url().toURL().openConnection(Proxy.NO_PROXY);
        http.setDoOutput(true);
        http.setRequestProperty("Content-Type", CmqClientCall.CONTENT_TYPE);
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout((int) connectTimeout.toMillis());
        http.setReadTimeout((int) call.timeout().toMillis());
        // Stream the body, because the JDK resends a buffered body when the connection breaks.
        http.setFixedLengthStreamingMode(bodyBytes);
        return http;
    }

    private static void read(HttpURLConnection http, CmqClientCall call) throws IOException {
        try (var in = http.getInputStream()) {
            call.add(ByteBuffer.wrap(in.readNBytes(CmqClientCall.ANSWER_BYTES_MAX + 1)));
        }
    }

    @Override
    public void close() {
        // The JDK closes a connection after it has been idle for a few seconds.
    }
}
