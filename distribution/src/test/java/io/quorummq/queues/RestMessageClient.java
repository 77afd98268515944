/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.queues.SharedTenantNode.User;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Exchanges messages in JSON over the REST API. */
final class RestMessageClient implements MessageClient {
    /** The members whose names differ from those of the CMQ API. */
    private static final Map<String, String> FROM_CMQ =
            Map.of("msgBody", "body", "msgBodyEncoding", "bodyEncoding", "msgType", "type");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String queues;
    private final String authorization;

    RestMessageClient(User user, int port) {
        this.queues = "http://127.0.0.1:" + port + "/api/v1/queues/";
        this.authorization =
                "Basic " + Base64.getEncoder().encodeToString((user.id + ":" + SharedTenantNode.KEY).getBytes(UTF_8));
    }

    void create(String queue) throws Exception {
        call("PUT", queue, new byte[0]);
    }

    @Override
    public void send(String queue, Map<String, Object> message) throws Exception {
        var members = new HashMap<String, Object>();
        CmqMessageClient.members(message)
                .forEach((name, value) -> members.put(FROM_CMQ.getOrDefault(name, name), value));
        call("POST", queue + "/batch-send", JsonValues.bytes(Map.of("messages", List.of(members))));
    }

    @Override
    public Map<String, Object> receive(String queue) throws Exception {
        var response = JsonValues.parseResponse(call("POST", queue + "/receive?waitSeconds=20", new byte[0]));
        var members = JsonValues.objects(response, "messages").get(0);
        call("DELETE", queue + "/leases/" + members.get("receiptHandle"), new byte[0]);
        FROM_CMQ.forEach((ofCmq, own) -> {
            if (members.containsKey(own)) {
                members.put(ofCmq, members.remove(own));
            }
        });
        return CmqMessageClient.fields(members);
    }

    private byte[] call(String method, String path, byte[] body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(queues + path))
                .header("Authorization", authorization)
                .method(method, BodyPublishers.ofByteArray(body));
        var response = http.send(request.build(), BodyHandlers.ofByteArray());
        assertThat(response.statusCode()).as(new String(response.body(), UTF_8)).isBetween(200, 204);
        return response.body();
    }
}
