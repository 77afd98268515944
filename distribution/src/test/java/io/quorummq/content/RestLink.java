/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.model.RestClient;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Receives over the REST API. */
record RestLink(RestClient client) implements Link {
    private static final Map<String, String> MEMBERS = Map.of(
            "correlation-id", "correlationId", "subject", "type", "group-id", "groupId", "content-type", "contentType");

    @Override
    public void send(String queue, Specimen message) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void forward(String queue) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<Content> poll(String queue) throws Exception {
        var path = "/queues/" + queue;
        var messages = client.call("POST", path + "/receive?maxMessages=16&waitSeconds=1&visibilityTimeout=3600")
                .rows("messages");
        if (!messages.isEmpty()) {
            var handles = messages.stream()
                    .map(message -> message.text("receiptHandle"))
                    .toList();
            client.call("POST", path + "/batch-delete", Map.of("receiptHandles", handles));
        }
        return messages.stream().map(RestLink::contentOf).toList();
    }

    private static Content contentOf(ResponseRow message) {
        var body = message.text("body");
        var isBase64 = "base64".equals(message.members().get("bodyEncoding"));
        var content = new Content()
                .withBody(ByteBuffer.wrap(isBase64 ? Base64.getDecoder().decode(body) : body.getBytes(UTF_8)));
        message.object("properties").forEach((name, value) -> content.putProperty(name, value.toString()));
        MEMBERS.forEach((field, member) -> content.put(field, message.members().get(member)));
        return content;
    }

    @Override
    public void close() {}
}
