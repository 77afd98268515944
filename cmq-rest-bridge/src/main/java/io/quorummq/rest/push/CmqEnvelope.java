/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.Subscription;
import io.quorummq.rest.json.JsonValues;
import java.util.LinkedHashMap;
import java.util.Map;

/** Builds a push request body in CMQ's JSON format, which contains the message body and its origin. */
final class CmqEnvelope {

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
        var members = new LinkedHashMap<String, Object>();
        members.put("TopicOwner", topicOwner);
        members.put("topicName", subscription.topic().value());
        members.put("subscriptionName", subscription.name().value());
        members.put("msgId", message.id().toString());
        members.put("msgBody", wellFormed(body.text()));
        if (body.isBase64()) {
            members.put("msgBodyEncoding", "base64");
        }
        members.put("publishTime", message.published().getEpochSecond());
        members.putAll(metadata);
        return JsonValues.bytes(members);
    }

    /** Replaces unpaired surrogates, which a JMS text can contain but JSON cannot. */
    static String wellFormed(String text) {
        return text.chars().anyMatch(c -> Character.isSurrogate((char) c))
                ? new String(text.getBytes(UTF_8), UTF_8)
                : text;
    }
}
