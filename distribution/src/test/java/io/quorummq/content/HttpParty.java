/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqRefusal;
import io.quorummq.config.Port;
import io.quorummq.model.RestClient;
import io.quorummq.queues.TestNode;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Uses the REST API or the CMQ API, and forwards every member that a send accepts. */
final class HttpParty implements Link {
    private static final List<String> SENT =
            List.of(("body bodyEncoding correlationId groupId priority replyTo replyToType type contentType"
                            + " properties propertyTypes traceparent tracestate")
                    .split(" "));
    private static final Map<String, String> CMQ_NAMES = Map.of(
            "body",
            "msgBody",
            "bodyEncoding",
            "msgBodyEncoding",
            "type",
            "msgType",
            "producerMessageId",
            "producerMsgId");
    private static final int NO_MESSAGE = 7000;

    private final RestClient rest;
    private final @Nullable CmqClient cmq;
    private Map<String, Object> received = Map.of();

    HttpParty(TestNode node, boolean isCmq) {
        rest = restOf(node);
        cmq = isCmq ? node.cmq() : null;
    }

    static RestClient restOf(TestNode node) {
        return new RestClient(URI.create("http://127.0.0.1:" + node.port(Port.CMQ)), TestNode.CREDENTIAL);
    }

    @Override
    public void send(String name, Specimen specimen) throws Exception {
        var content = specimen.content();
        var properties = content.properties();
        var request = new HashMap<String, Object>();
        if (properties.get(RoundTrips.DUPLICATE_ID) instanceof String id && id.startsWith(Journey.OWN_ID)) {
            request.put("deduplicationId", properties.remove(RoundTrips.DUPLICATE_ID));
        }
        if (specimen.delayMillis() > 0) {
            request.put("delaySeconds", 1);
        }
        var message = new HashMap<String, Object>();
        message.put("body", UTF_8.decode(((ByteBuffer) content.body()).duplicate()) + "");
        message.put("properties", properties);
        message.put("priority", content.parts().get("priority"));
        message.compute("groupId", (key, none) -> content.text("group-id"));
        if (content.parts().get(Content.TTL) instanceof Integer millis) {
            message.put("ttlSeconds", millis / 1000);
        }
        send(name, message, request);
    }

    @Override
    public Map<String, Object> shown() throws Exception {
        var shown = new HashMap<>(received);
        shown.keySet().removeAll(List.of("body", "msgBody", "properties", "propertyTypes"));
        ((Map<?, ?>) received.get("properties")).forEach((name, value) -> shown.put((String) name, value));
        return shown;
    }

    @Override
    public void forward(String name) throws Exception {
        var message = new HashMap<>(received);
        message.keySet().retainAll(SENT);
        send(name, message, new HashMap<>());
    }

    private void send(String name, Map<String, Object> message, Map<String, Object> request) throws Exception {
        var isTopic = Party.isTopic(name);
        if (cmq == null) {
            request.put("messages", List.of(message));
            rest.call(
                    "POST",
                    isTopic ? "/topics/" + name + "/batch-publish" : "/queues/" + name + "/batch-send",
                    request);
            return;
        }
        request.putAll(message);
        var parameters = new HashMap<>(Map.of(isTopic ? "topicName" : "queueName", name));
        request.forEach((member, value) -> parameters.put(
                CMQ_NAMES.getOrDefault(member, member),
                value instanceof Map<?, ?> object ? JsonValues.ascii(object) : value.toString()));
        cmq.callAndWait(isTopic ? "PublishMessage" : "SendMessage", parameters);
    }

    @Override
    public List<Content> poll(String queue) throws Exception {
        var message = cmq == null ? receiveOverRest(queue) : receiveOverCmq(queue);
        if (message.isEmpty()) {
            return List.of();
        }
        received = message;
        var content = new Content()
                .withBody(message.get("body"))
                .put(RoundTrips.ID, message.get("producerMessageId"))
                .put("group-id", message.get("groupId"))
                .put(RoundTrips.EXPIRES, message.containsKey("expireTime"))
                .put(RoundTrips.INHERITED + "dead-letter source", message.get("deadLetterSourceQueue"));
        ((Map<?, ?>) message.getOrDefault("properties", Map.of()))
                .forEach((name, value) -> content.putProperty((String) name, value));
        return List.of(content);
    }

    private Map<String, Object> receiveOverRest(String queue) throws Exception {
        var path = "/queues/" + queue;
        for (var message : rest.call("POST", path + "/receive?waitSeconds=1&visibilityTimeout=3600")
                .rows("messages")) {
            rest.call("DELETE", path + "/leases/" + message.text("receiptHandle"));
            return message.members();
        }
        return Map.of();
    }

    private Map<String, Object> receiveOverCmq(String queue) {
        try {
            var message = new HashMap<>(
                    cmq.callAndWait("ReceiveMessage", Map.of("queueName", queue, "pollingWaitSeconds", "1"))
                            .members());
            cmq.deleteMessage(queue, message.get("receiptHandle").toString()).join();
            CMQ_NAMES.forEach((name, own) -> message.compute(name, (key, none) -> message.get(own)));
            return message;
        } catch (CompletionException e) {
            if (e.getCause() instanceof CmqRefusal refusal && refusal.code() == NO_MESSAGE) {
                return Map.of();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        if (cmq != null) {
            cmq.close();
        }
    }
}
