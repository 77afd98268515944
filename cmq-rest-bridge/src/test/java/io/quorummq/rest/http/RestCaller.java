/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Calls the REST API of one server as one user. */
record RestCaller(CmqHttpServer server, String login) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    RestCaller(CmqHttpServer server) {
        this(server, CmqFixture.CREDENTIAL.secretId() + ":" + CmqFixture.CREDENTIAL.secretKey());
    }

    /** Sends a request such as {@code GET /queues} without a body. */
    Result call(String request) {
        return call(request, "");
    }

    /** Sends a request with a body and with headers, whose names and values alternate. */
    Result call(String request, String body, String... headers) {
        return call(request, body.getBytes(UTF_8), headers);
    }

    Result call(String request, byte[] body, String... headers) {
        return start(request, body, headers).join();
    }

    CompletableFuture<Result> start(String request, byte[] body, String... headers) {
        var parts = request.split(" ", 2);
        var builder = HttpRequest.newBuilder(URI.create("http://" + host() + "/api/v1" + parts[1]))
                .timeout(Duration.ofMinutes(1))
                .method(parts[0], BodyPublishers.ofByteArray(body))
                .header("Authorization", authorization());
        for (var i = 0; i < headers.length; i += 2) {
            builder.header(headers[i], headers[i + 1]);
        }
        return HTTP.sendAsync(builder.build(), BodyHandlers.ofByteArray()).thenApply(Result::new);
    }

    /** Returns the head of a request for {@link RawHttp}, without its final empty line. */
    String head(String request) {
        return request.replaceFirst(" ", " /api/v1") + " HTTP/1.1\r\nHost: " + host()
                + "\r\nConnection: close\r\nAuthorization: " + authorization() + "\r\n";
    }

    String host() {
        return server.endpoints().get(0).getAuthority();
    }

    private String authorization() {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    record Result(HttpResponse<byte[]> response) {
        int status() {
            return response.statusCode();
        }

        String text() {
            return new String(response.body(), UTF_8);
        }

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        Map<String, Object> json() {
            return JsonValues.parse(response.body());
        }

        List<Map<String, Object>> objects(String member) {
            assertThat(status()).as(text()).isEqualTo(200);
            return JsonValues.objects(json(), member);
        }

        Result expect(int status) {
            assertThat(status()).as(text()).isEqualTo(status);
            return this;
        }

        /** Asserts that the response is a complete problem of this status and type, and returns its detail. */
        String problem(int status, String type) {
            expect(status);
            assertThat(header("Content-Type")).isEqualTo("application/problem+json");
            assertThat(json())
                    .containsOnlyKeys("type", "title", "status", "detail", "requestId")
                    .containsEntry("type", "urn:quorummq:problem:" + type)
                    .containsEntry("status", status);
            return (String) json().get("detail");
        }
    }
}
