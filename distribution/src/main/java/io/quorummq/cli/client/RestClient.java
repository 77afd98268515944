/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cmqclient.ClientLogin;
import io.quorummq.cmqclient.LocalHttp;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.json.Json;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.rest.api.RestApi;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;

/** Calls the REST API of a node for the commands that the CMQ API cannot express. Each call blocks. */
public final class RestClient {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(10);

    /** Longer than the node waits for its leader, which takes longest to apply a configuration. */
    private static final Duration RESPONSE_MAX = Duration.ofMinutes(5);

    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final String PROBLEM_PREFIX = "urn:quorummq:problem:";

    private final URI root;
    private final ClientLogin login;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(CONNECT_MAX)
            .build();
    private boolean maySendKey;

    /** Creates a client without connecting. The endpoint's path is ignored, so the URL of either HTTP API will do. */
    public RestClient(URI endpoint, ClientLogin login) {
        var isTls = "https".equals(endpoint.getScheme());
        if (!(isTls || "http".equals(endpoint.getScheme())) || endpoint.getHost() == null) {
            throw new ConfigurationException(
                    "endpoint=" + endpoint + ", allowed: http://HOST[:PORT] or https://HOST[:PORT]");
        }
        root = endpoint.resolve(RestApi.ROOT + "/");
        this.login = login;
        maySendKey = !ClientLogin.isExposedAt(endpoint);
    }

    /** Encodes a name as one segment of a path. */
    public static String segment(String name) {
        return URLEncoder.encode(name, UTF_8).replace("+", "%20").replace(".", "%2E");
    }

    public ResponseRow get(String path) {
        return call("GET", path, Map.of());
    }

    /**
     * Sends a request and returns the members of the response.
     *
     * @param path the encoded path and query below the root of the API
     * @throws RestException if the node has responded with an error
     */
    public ResponseRow call(String method, String path, Map<String, ?> members) {
        if (!maySendKey) {
            requirePlaintextAllowed();
        }
        var body = members.isEmpty() ? new byte[0] : Json.bytes(members);
        return send(method, path, Map.of("Authorization", login.authorization()), body);
    }

    /** A node that requires TLS says so before it asks for a login, so the key need not cross the network in vain. */
    private void requirePlaintextAllowed() {
        try {
            send("GET", "users", Map.of(), new byte[0]);
        } catch (RestException e) {
            if (e.status() != HttpURLConnection.HTTP_UNAUTHORIZED) {
                throw e;
            }
        }
        maySendKey = true;
    }

    private ResponseRow send(String method, String path, Map<String, String> headers, byte[] body) {
        var url = URI.create(root + path);
        try {
            if (LocalHttp.isRequired(login, root)) {
                var response = LocalHttp.send(method, url, headers, body, RESPONSE_MAX);
                return read(response.status(), response.body());
            }
            var request = HttpRequest.newBuilder(url)
                    .timeout(RESPONSE_MAX)
                    .method(method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
            headers.forEach(request::header);
            var response = http.send(request.build(), BodyHandlers.ofInputStream());
            try (var in = response.body()) {
                return read(response.statusCode(), in.readNBytes(RESPONSE_BYTES_MAX));
            }
        } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException e) {
            throw new IllegalStateException("cannot connect to " + root + reason(e), e);
        } catch (IOException e) {
            var outcome = method.equals("GET") ? "" : ", so the outcome of the request is unknown";
            throw new IllegalStateException(root + " did not respond" + outcome + reason(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static String reason(IOException failure) {
        if (CauseChain.contains(failure, UnresolvedAddressException.class)) {
            return ": unknown host";
        }
        return failure.getMessage() == null ? "" : ": " + failure.getMessage();
    }

    private ResponseRow read(int status, byte[] body) {
        if (status == HttpURLConnection.HTTP_NO_CONTENT) {
            return new ResponseRow(Map.of());
        }
        ResponseRow members;
        try {
            members = new ResponseRow(Json.parse(body));
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(unsupported(status), e);
        }
        var type = members.text("type");
        if (status < HttpURLConnection.HTTP_MULT_CHOICE && !members.members().containsKey("code")) {
            return members;
        }
        if (!type.startsWith(PROBLEM_PREFIX) || type.equals(PROBLEM_PREFIX + "not-found")) {
            throw new IllegalStateException(unsupported(status));
        }
        throw new RestException(status, members.text("detail"));
    }

    private String unsupported(int status) {
        return root + " does not serve this request (HTTP status " + status
                + "): it is not the REST API of a node, or the node is older than this command";
    }

    /** An error response of the REST API. */
    public static final class RestException extends IllegalStateException {

        private static final long serialVersionUID = 1;

        private final int status;

        RestException(int status, String detail) {
            super(detail);
            this.status = status;
        }

        public int status() {
            return status;
        }
    }
}
