/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.Subscription;
import io.quorummq.rest.json.JsonValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Builds a push request body in CMQ's JSON format, which contains the message body and its origin. */
final class CmqEnvelope {
    private static final JsonFactory JSON = new JsonFactory();

    private CmqEnvelope() {}

    /**
     * Returns the envelope of a message.
     *
     * @param metadata the members to append, which are the same as in the response to a receive
     */
    static byte[] of(
            PushMessage message,
            PushMessage.Body body,
            Map<String, Object> metadata,
            Subscription subscription,
            String topicOwner) {
        try (var bytes = new ByteArrayBuilder(body.text().length() + 256);
                var json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("TopicOwner", topicOwner);
            json.writeStringField("topicName", subscription.topic().value());
            json.writeStringField("subscriptionName", subscription.name().value());
            json.writeStringField("msgId", message.id().toString());
            json.writeStringField("msgBody", wellFormed(body.text()));
            if (body.isBase64()) {
                json.writeStringField("msgBodyEncoding", "base64");
            }
            json.writeNumberField("publishTime", message.published().getEpochSecond());
            JsonValues.writeMembers(metadata, json);
            json.writeEndObject();
            json.flush();
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "failed to serialize message " + message.id() + " as JSON"
                            + " for a push request; this is an internal error",
                    e);
        }
    }

    /** Replaces unpaired surrogates, which a JMS text can contain but JSON cannot. */
    static String wellFormed(String text) {
        return text.chars().anyMatch(c -> Character.isSurrogate((char) c))
                ? new String(text.getBytes(UTF_8), UTF_8)
                : text;
    }
}
