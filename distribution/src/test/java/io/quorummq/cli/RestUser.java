/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Map;

/** Calls the REST API on a loopback port as one user. */
public record RestUser(int port, Credential login) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Sends a request that is written as its method, its path and an optional body, separated by spaces. */
    public HttpResponse<String> call(String line) throws Exception {
        var words = line.split(" ", 3);
        var basic = Base64.getEncoder().encodeToString((login.secretId() + ":" + login.secretKey()).getBytes(UTF_8));
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1" + words[1]))
                .header("Authorization", "Basic " + basic)
                .timeout(ShardedCluster.PATIENCE)
                .method(words[0], HttpRequest.BodyPublishers.ofString(words.length > 2 ? words[2] : ""));
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a request that must succeed, and returns its JSON response. Apostrophes in a body stand for quotation marks. */
    ResponseRow json(String line) throws Exception {
        var response = call(line.replace('\'', '"'));
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return new ResponseRow(
                response.body().isEmpty()
                        ? Map.of()
                        : Json.parse(response.body().getBytes(UTF_8)));
    }

    public int status(String line) throws Exception {
        return call(line).statusCode();
    }
}
