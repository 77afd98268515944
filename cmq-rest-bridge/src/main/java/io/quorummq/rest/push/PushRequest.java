/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionTarget;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** The headers and body that are posted to an endpoint for one message, in the subscription's content format. */
final class PushRequest {
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final String contentType;
    private final byte[] body;

    private PushRequest(String contentType, byte[] body) {
        this.contentType = contentType;
        this.body = body;
    }

    /**
     * Builds the request for a message.
     *
     * @param topicOwner the ID of the credential that created the topic
     */
    static PushRequest of(
            PushMessage message,
            Subscription subscription,
            SubscriptionTarget.HttpTarget target,
            String topicOwner,
            Instant now) {
        var body = message.body().get();
        var request = switch (target.format()) {
            case JSON -> cmq(message, CmqEnvelope.of(message, body, subscription, topicOwner));
            case SIMPLIFIED -> cmq(message, bytes(body));
            case CLOUDEVENTS_BINARY -> binary(CloudEvent.of(message, body, subscription));
            case CLOUDEVENTS_STRUCTURED ->
                new PushRequest(
                        CloudEvent.MEDIA_TYPE,
                        CloudEvent.of(message, body, subscription).json());
        };
        target.signatureKey()
                .ifPresent(key -> request.headers.putAll(
                        PushSignature.headers(key, message.id().toString(), now, request.body)));
        return request;
    }

    private static PushRequest cmq(PushMessage message, byte[] body) {
        var request = new PushRequest("text/plain", body);
        request.headers.put("x-cmq-request-id", message.id() + "-" + message.attempt());
        request.headers.put("x-cmq-message-id", message.id().toString());
        request.headers.put("x-cmq-message-tag", String.join(", ", message.tags()));
        return request;
    }

    private static PushRequest binary(CloudEvent event) {
        var request = new PushRequest(event.dataType(), event.data());
        event.attributes().forEach((name, value) -> request.headers.put("ce-" + name, CloudEvent.headerValue(value)));
        return request;
    }

    /** Returns the body as it was published. */
    static byte[] bytes(PushMessage.Body body) {
        return body.isBase64()
                ? Base64.getDecoder().decode(body.text())
                : body.text().getBytes(UTF_8);
    }

    Map<String, String> headers() {
        return headers;
    }

    String contentType() {
        return contentType;
    }

    byte[] body() {
        return body;
    }
}
