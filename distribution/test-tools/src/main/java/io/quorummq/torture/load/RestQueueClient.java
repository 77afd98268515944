/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.endpoints.ClusterEndpoints;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Uses one queue through the REST API, and switches to the next node after a failure. Not thread-safe. */
final class RestQueueClient {
    static final int BATCH_MAX = 16;
    private static final Duration CALL_MAX = Duration.ofSeconds(15);
    private static final int EXISTS = 409;

    private final HttpClient http;
    private final List<URI> nodes;
    private final String authorization;
    private final String queue;
    private int current;

    RestQueueClient(HttpClient http, ClusterEndpoints access, String queue, int firstNode) {
        var login = access.credential().secretId() + ":" + access.credential().secretKey();
        this.http = http;
        this.nodes = access.cmq();
        this.authorization = "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
        this.queue = queue;
        this.current = firstNode % nodes.size();
    }

    /** Creates the queue unless it exists. */
    void create() throws IOException, InterruptedException {
        call("PUT", "", "{}");
    }

    void send(String body) throws IOException, InterruptedException {
        call("POST", "/messages", body);
    }

    List<Delivery> receive() throws IOException, InterruptedException {
        var query = "?waitSeconds=0&maxMessages=" + BATCH_MAX + "&visibilityTimeout=" + LoadQueues.LEASE.toSeconds();
        return JsonCodec.parse(call("POST", "/receive" + query, ""), Deliveries.class)
                .messages();
    }

    void delete(List<String> receiptHandles) throws IOException, InterruptedException {
        if (!receiptHandles.isEmpty()) {
            call("POST", "/batch-delete", JsonCodec.text(Map.of("receiptHandles", receiptHandles)));
        }
    }

    boolean isEmpty() throws IOException, InterruptedException {
        var counts = JsonCodec.parse(call("GET", "", ""), Counts.class);
        return counts.visibleMessages() + counts.leasedMessages() == 0
                && !counts.counting().orElse(false);
    }

    private String call(String method, String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(nodes.get(current).resolve("/api/v1/queues/" + queue + path))
                .timeout(CALL_MAX)
                .header("Authorization", authorization)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() / 100 == 2 || (response.statusCode() == EXISTS && method.equals("PUT"))) {
                return response.body();
            }
            throw new IOException(
                    "status " + response.statusCode() + ": " + response.body().strip());
        } catch (IOException e) {
            current = (current + 1) % nodes.size();
            throw e;
        }
    }

    record Delivery(String id, String body, String receiptHandle, int receiveCount) {}

    record Deliveries(List<Delivery> messages) {}

    record Counts(long visibleMessages, long leasedMessages, Optional<Boolean> counting) {}
}
