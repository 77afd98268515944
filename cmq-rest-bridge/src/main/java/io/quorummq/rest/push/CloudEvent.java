/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.Subscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A message in the CloudEvents 1.0 format, which serverless platforms accept as a function invocation.
 *
 * @param attributes the context attributes by name, excluding the data content type
 */
record CloudEvent(PushMessage.Body body, Map<String, String> attributes, String dataType) {
    static final String MEDIA_TYPE = "application/cloudevents+json; charset=UTF-8";

    private static final JsonFactory JSON = new JsonFactory();
    private static final String DATA_IS_JSON = "application/json";

    static CloudEvent of(PushMessage message, PushMessage.Body body, Subscription subscription) {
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
        return new CloudEvent(body, attributes, dataType(body));
    }

    /** Returns the data content type, which lets a function receive a parsed object instead of a string. */
    private static String dataType(PushMessage.Body body) {
        if (body.isBase64()) {
            return "application/octet-stream";
        }
        return isJson(body.text()) ? DATA_IS_JSON : "text/plain; charset=UTF-8";
    }

    /**
     * Returns whether the text is exactly one JSON object or array. A number or other scalar is treated as plain text.
     */
    private static boolean isJson(String text) {
        var begin = text.stripLeading();
        if (!begin.startsWith("{") && !begin.startsWith("[")) {
            return false;
        }
        try (var json = JSON.createParser(text)) {
            json.nextToken();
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
        try (var bytes = new ByteArrayBuilder(text.length() + 512);
                var json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            for (var attribute : attributes.entrySet()) {
                json.writeStringField(attribute.getKey(), attribute.getValue());
            }
            json.writeStringField("datacontenttype", dataType);
            json.writeFieldName(body.isBase64() ? "data_base64" : "data");
            if (dataType.equals(DATA_IS_JSON)) {
                json.writeRawValue(text);
            } else {
                json.writeString(text);
            }
            json.writeEndObject();
            json.flush();
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "failed to serialize event " + attributes.get("id") + " as JSON"
                            + " for a push request; this is an internal error",
                    e);
        }
    }

    /**
     * Encodes an attribute as a header value according to the HTTP binding: characters other than visible ASCII are
     * percent-encoded as UTF-8.
     */
    static String headerValue(String value) {
        var encoded = new StringBuilder();
        for (var octet : value.getBytes(UTF_8)) {
            if (octet > ' ' && octet < 0x7f && octet != '"' && octet != '%') {
                encoded.append((char) octet);
            } else {
                encoded.append(String.format(Locale.ROOT, "%%%02X", octet));
            }
        }
        return encoded.toString();
    }
}
