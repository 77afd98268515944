/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.rest.action.MetadataMembers;
import io.quorummq.rest.header.MessageHeaders;
import io.quorummq.rest.header.PercentEncoding;
import io.quorummq.rest.header.TraceHeaders;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** The headers and body that are posted to an endpoint for one message, in the subscription's content format. */
final class PushRequest {
    /**
     * The limit for the URL and the headers that producers control. A request with larger headers would be rejected at
     * every attempt, because the HTTP client and many servers accept only 8 KB.
     */
    private static final int HEADER_BYTES_MAX = 7 << 10;

    /** The same limit for requests with metadata. It also leaves room for the headers that proxies add. */
    private static final int HEADER_BYTES_WITH_METADATA_MAX = 5 << 10;

    private final Map<String, String> headers = new LinkedHashMap<>();
    private final String contentType;
    private final byte[] body;
    private int headerBytesLeft;

    private PushRequest(SubscriptionTarget.HttpTarget target, String contentType, byte[] body) {
        this.contentType = contentType;
        this.body = body;
        this.headerBytesLeft = (target.includeMetadata() ? HEADER_BYTES_WITH_METADATA_MAX : HEADER_BYTES_MAX)
                - target.uri().toASCIIString().length();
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
        var metadata = new LinkedHashMap<String, Object>();
        if (target.includeMetadata()) {
            MetadataMembers.add(message.metadata().get(), subscription.topic().tenant(), metadata);
        }
        var request = switch (target.format()) {
            case JSON ->
                cmq(target, message, "text/plain", CmqEnvelope.of(message, body, metadata, subscription, topicOwner));
            case SIMPLIFIED -> cmq(target, message, rawContentType(target, body, metadata), bytes(body));
            case CLOUDEVENTS_BINARY -> binary(target, CloudEvent.of(message, body, metadata, subscription));
            case CLOUDEVENTS_STRUCTURED ->
                new PushRequest(
                        target,
                        CloudEvent.MEDIA_TYPE,
                        CloudEvent.of(message, body, metadata, subscription).json());
        };
        var isRaw = target.format() == ContentFormat.SIMPLIFIED || target.format() == ContentFormat.CLOUDEVENTS_BINARY;
        if (isRaw) {
            request.addMetadata(metadata);
        } else {
            request.headers.putAll(TraceHeaders.of(metadata));
        }
        target.signatureKey().ifPresent(key -> {
            request.headers.putAll(PushSignature.headers(key, message.id().toString(), now, request.body));
            if (isRaw && target.includeMetadata()) {
                request.headers.put(
                        PushSignature.OF_METADATA, PushSignature.ofMetadata(key, request.contentType, request.headers));
            }
        });
        return request;
    }

    private static String rawContentType(
            SubscriptionTarget.HttpTarget target, PushMessage.Body body, Map<String, Object> metadata) {
        return MessageHeaders.mediaType(metadata)
                .map(type -> MessageHeaders.asSent(type, body.isBase64()))
                .orElse(target.includeMetadata() && body.isBase64() ? "application/octet-stream" : "text/plain");
    }

    private static PushRequest cmq(
            SubscriptionTarget.HttpTarget target, PushMessage message, String contentType, byte[] body) {
        var request = new PushRequest(target, contentType, body);
        request.headers.put("x-cmq-request-id", message.id() + "-" + message.attempt());
        request.headers.put("x-cmq-message-id", message.id().toString());
        request.addIfItFits("x-cmq-message-tag", String.join(", ", message.tags()));
        return request;
    }

    private static PushRequest binary(SubscriptionTarget.HttpTarget target, CloudEvent event) {
        var request = new PushRequest(target, event.dataType(), event.data());
        event.attributes().forEach((name, value) -> {
            if (CloudEvent.FROM_PRODUCER.contains(name)) {
                request.addIfItFits("ce-" + name, PercentEncoding.encode(value));
            } else {
                request.headers.put("ce-" + name, PercentEncoding.encode(value));
            }
        });
        return request;
    }

    /** Adds a header whose value JMS and AMQP producers can make arbitrarily long, or lists it as omitted. */
    private void addIfItFits(String name, String value) {
        var bytes = value.getBytes(UTF_8).length;
        if (value.isEmpty() || bytes <= headerBytesLeft) {
            headers.put(name, value);
            headerBytesLeft -= bytes;
        } else {
            addOmitted(name);
        }
    }

    private void addMetadata(Map<String, Object> metadata) {
        MessageHeaders.of(metadata, headerBytesLeft).forEach((name, value) -> {
            if (name.equals(MessageHeaders.OMITTED)) {
                addOmitted(value);
            } else if (!name.equals(MessageHeaders.CONTENT_TYPE)) { // The client sets it together with the body.
                headers.put(name, value);
            }
        });
    }

    private void addOmitted(String names) {
        headers.merge(MessageHeaders.OMITTED, names, (earlier, later) -> earlier + "," + later);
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
