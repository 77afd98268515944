/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.Subscription;
import io.quorummq.rest.header.MessageHeaders;
import io.quorummq.rest.header.TraceHeaders;
import io.quorummq.rest.json.JsonValues;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A message in the CloudEvents 1.0 format, which serverless platforms accept as a function invocation.
 *
 * @param attributes the context attributes by name, excluding the data content type
 * @param metadata the header fields and properties of the message, as response members
 */
record CloudEvent(
        PushMessage.Body body, Map<String, String> attributes, Map<String, Object> metadata, String dataType) {
    static final String MEDIA_TYPE = "application/cloudevents+json; charset=utf-8";

    /** The attributes whose length the producer controls. */
    static final Set<String> FROM_PRODUCER = Set.of("tags", "routingkey", "tracestate");

    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]+[/+]json *(;.*)?");

    /** The last second of the year 9999, which is the limit of an RFC 3339 timestamp. */
    private static final long SECONDS_MAX = 253_402_300_799L;

    /** The members that become extension attributes, whose names may contain only lowercase letters and digits. */
    private static final List<String> EXTENSIONS = List.of(
            "correlationId",
            "replyTo",
            "replyToType",
            "msgType",
            "priority",
            "groupId",
            "producerMsgId",
            "properties",
            "propertyTypes",
            "omittedFields");

    static CloudEvent of(
            PushMessage message, PushMessage.Body body, Map<String, Object> metadata, Subscription subscription) {
        var attributes = new LinkedHashMap<String, String>();
        attributes.put("specversion", "1.0");
        attributes.put("id", message.id().toString());
        // The source is a URI reference, in which the topic is one path segment.
        attributes.put(
                "source",
                "/topics/"
                        + URLEncoder.encode(subscription.topic().value(), UTF_8).replace("+", "%20"));
        attributes.put("type", "io.quorummq.message");
        attributes.put("time", message.published().toString());
        attributes.put("subscription", subscription.name().value());
        if (!message.tags().isEmpty()) {
            attributes.put("tags", String.join(",", message.tags()));
        }
        message.routingKey().ifPresent(key -> attributes.put("routingkey", key));
        attributes.putAll(TraceHeaders.of(metadata));
        var dataType = MessageHeaders.mediaType(metadata)
                .map(type -> MessageHeaders.asSent(type, body.isBase64()))
                .orElseGet(() -> dataType(body));
        return new CloudEvent(body, attributes, metadata, dataType);
    }

    /** Returns the data content type, which lets a function receive a parsed object instead of a string. */
    private static String dataType(PushMessage.Body body) {
        if (body.isBase64()) {
            return "application/octet-stream";
        }
        // A number or other scalar is treated as plain text.
        var begin = body.text().stripLeading();
        return (begin.startsWith("{") || begin.startsWith("[")) && isJson(body.text())
                ? "application/json"
                : "text/plain; charset=UTF-8";
    }

    /** Returns whether the text is exactly one JSON value. */
    private static boolean isJson(String text) {
        try (var json = JSON.createParser(text)) {
            if (json.nextToken() == null) {
                return false;
            }
            json.skipChildren();
            return json.nextToken() == null;
        } catch (IOException notJson) {
            return false;
        }
    }

    byte[] data() {
        return PushRequest.bytes(body);
    }

    /** Returns the event in structured mode, as a single JSON object. */
    byte[] json() {
        var text = CmqEnvelope.wellFormed(body.text());
        var members = new LinkedHashMap<String, Object>(attributes);
        members.putAll(extensions());
        members.put("datacontenttype", dataType);
        if (body.isBase64()) {
            members.put("data_base64", text);
        } else if (!JSON_TYPE.matcher(dataType).matches()) {
            members.put("data", text);
        } else if (isJson(text)) {
            // The body becomes the last member as it is, with its own digits and spaces.
            var others = new String(JsonValues.bytes(members), UTF_8);
            return (others.substring(0, others.length() - 1) + ",\"data\":" + text + "}").getBytes(UTF_8);
        } else {
            // The producer declared the wrong type. As a string, the body would be mistaken for a JSON value.
            members.put("data_base64", data());
        }
        return JsonValues.bytes(members);
    }

    /** Returns the metadata as extension attributes. These cannot be objects, so the properties become JSON text. */
    private Map<String, Object> extensions() {
        var extensions = new LinkedHashMap<String, Object>();
        for (var member : EXTENSIONS) {
            var value = metadata.get(member);
            if (value != null) {
                extensions.put(
                        member.toLowerCase(Locale.ROOT),
                        value instanceof Map<?, ?> object ? JsonValues.ascii(object) : value);
            }
        }
        if (metadata.get("expireTime") instanceof Long seconds) {
            extensions.put(
                    "expirytime",
                    Instant.ofEpochSecond(Math.min(seconds, SECONDS_MAX)).toString());
        }
        return extensions;
    }
}
