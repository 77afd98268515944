/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Calls the console API as the console page does. Unlike a browser, it never discards its cookie. */
public record ConsoleClient(HttpClient http, String origin, String cookie) {
    private static final HttpClient PLAIN =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Returns a client that is not logged in, for a host and port without TLS. */
    public static ConsoleClient of(String authority) {
        return new ConsoleClient(PLAIN, "http://" + authority, "none=0");
    }

    /** Returns a client that uses the same session on another node. */
    public ConsoleClient at(String authority) {
        return new ConsoleClient(http, "http://" + authority, cookie);
    }

    public ConsoleClient loggedIn(Credential user) throws Exception {
        var answer = logIn(user.secretId(), user.secretKey());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ConsoleClient(
                http,
                origin,
                answer.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", ""));
    }

    HttpResponse<String> logIn(String user, String key) throws Exception {
        return call("LogIn", Map.of("user", user, "key", key));
    }

    /** Makes a call without parameters and returns its HTTP status. */
    public int status(String call) throws Exception {
        return call(call, Map.of()).statusCode();
    }

    public HttpResponse<String> call(String call, Map<String, String> parameters) throws Exception {
        return send(post(call, parameters).header("Origin", origin));
    }

    /** Makes a call whose name and parameters are separated by spaces, and returns the members of its response or problem. */
    public Map<String, Object> json(String line) throws Exception {
        var words = List.of(line.split(" "));
        var parameters = words.stream()
                .skip(1)
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        return json(words.getFirst(), parameters);
    }

    Map<String, Object> json(String call, Map<String, String> parameters) throws Exception {
        var response = call(call, parameters);
        var members = Json.parse(response.body().getBytes(UTF_8));
        assertThat(members.getOrDefault("status", 200)).as(response.body()).isEqualTo(response.statusCode());
        return members;
    }

    /** Works like {@link #json(String)} for a call that must succeed. */
    Map<String, Object> ok(String line) throws Exception {
        var members = json(line);
        assertThat(members).doesNotContainKey("status");
        return members;
    }

    List<Map<String, Object>> rows(String line, String list) throws Exception {
        return JsonValues.objects(ok(line), list);
    }

    /** Builds a POST request without an Origin header. */
    HttpRequest.Builder post(String call, Map<String, String> parameters) {
        var form = parameters.entrySet().stream()
                .map(one -> one.getKey() + "=" + URLEncoder.encode(one.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
        return request("/console/api/" + call)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form));
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(origin + path)).header("Cookie", cookie);
    }

    HttpResponse<String> get(String path) throws Exception {
        return send(request(path));
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
