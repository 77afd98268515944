/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Uses the REST API, through which scenarios also manage their destinations. */
public record RestClient(URI endpoint, Credential login) implements Client {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    public void send(Destination to, Outgoing message) throws Exception {
        send(to, List.of(message));
    }

    /** A batch is a transaction, and one invalid message rolls it back. */
    @Override
    public void sendInTransaction(Destination to, List<Outgoing> messages, Outgoing decoy) throws Exception {
        assertThatThrownBy(() -> send(to, List.of(decoy, new Outgoing(decoy.scenario(), 0, 0))))
                .isInstanceOf(RejectedException.class);
        send(to, messages);
    }

    private void send(Destination to, List<Outgoing> messages) throws Exception {
        var first = messages.get(0);
        var request = new HashMap<String, Object>();
        request.put("messages", messages.stream().map(RestClient::members).toList());
        first.duplicateId().ifPresent(id -> request.put("deduplicationId", id));
        if (!first.delay().isZero()) {
            request.put("delaySeconds", first.delay().toSeconds());
        }
        call("POST", to.path() + (to.isTopic() ? "/batch-publish" : "/batch-send"), request);
    }

    private static Map<String, Object> members(Outgoing message) {
        var members = new HashMap<String, Object>(Map.of("body", message.body(), "properties", message.properties()));
        if (message.isBinary()) {
            members.put(
                    "body", Base64.getEncoder().encodeToString(message.body().getBytes(UTF_8)));
            members.put("bodyEncoding", "base64");
        }
        message.group().ifPresent(group -> members.put("groupId", group));
        if (!message.timeToLive().isZero()) {
            members.put("ttlSeconds", message.timeToLive().toSeconds());
        }
        return members;
    }

    @Override
    public List<Received> receive(Destination from, int count, Outcome outcome, Duration wait) throws Exception {
        return receive(
                from,
                count,
                wait,
                outcome == Outcome.ACKNOWLEDGE ? "DELETE" : "POST",
                outcome == Outcome.ACKNOWLEDGE ? "" : "/dead-letter");
    }

    /** Receives messages, and ends the lease of each with a request that has the given method and end of its path. */
    List<Received> receive(Destination from, int count, Duration wait, String method, String operation)
            throws Exception {
        var received = new ArrayList<Received>();
        var deadline = Instant.now().plus(wait);
        while (received.size() < count && Instant.now().isBefore(deadline)) {
            for (var message : call("POST", from.path() + "/receive?waitSeconds=5&visibilityTimeout=600")
                    .rows("messages")) {
                received.add(Received.of(message.text("body"), message.object("properties")::get));
                var lease = from.path() + "/leases/" + message.text("receiptHandle");
                try {
                    call(method, lease + operation);
                } catch (RejectedException e) {
                    call("POST", lease + "/release");
                    throw e;
                }
                deadline = Instant.now().plus(wait);
            }
        }
        return received;
    }

    boolean exists(Destination queue) throws Exception {
        try {
            call("GET", queue.path());
            return true;
        } catch (RejectedException notFound) {
            return false;
        }
    }

    /** Returns the number of messages that a queue has in all states. */
    long count(Destination queue) throws Exception {
        return count(queue.path());
    }

    public long count(String path) throws Exception {
        var attributes = call("GET", path);
        return Stream.of("visibleMessages", "leasedMessages", "delayedMessages")
                .mapToLong(attributes::number)
                .sum();
    }

    public ResponseRow call(String method, String path) throws Exception {
        return call(method, path, "");
    }

    public ResponseRow call(String method, String path, Map<String, ?> members) throws Exception {
        return call(method, path, new String(JsonValues.bytes(members), UTF_8));
    }

    public ResponseRow call(String method, String path, String json) throws Exception {
        var basic = Base64.getEncoder().encodeToString((login.secretId() + ":" + login.secretKey()).getBytes(UTF_8));
        var request = HttpRequest.newBuilder(endpoint.resolve("/api/v1" + path))
                .header("Authorization", "Basic " + basic)
                .timeout(PATIENCE)
                .method(method, BodyPublishers.ofString(json))
                .build();
        var response = await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .until(() -> HTTP.send(request, BodyHandlers.ofByteArray()), any -> !isTransient(any));
        if (response.statusCode() >= 300) {
            var problem = method + " " + path + ": " + new String(response.body(), UTF_8);
            assertThat(response.statusCode()).as(problem).isNotIn(500, 504);
            throw new RejectedException(problem);
        }
        return new ResponseRow(response.body().length == 0 ? Map.of() : JsonValues.parseResponse(response.body()));
    }

    /** Returns whether the same request may succeed later, and nothing was changed. */
    private static boolean isTransient(HttpResponse<byte[]> response) {
        var status = response.statusCode();
        return status == 429
                || status == 503
                || (status == 400 && new String(response.body(), UTF_8).contains("running moves"));
    }
}
