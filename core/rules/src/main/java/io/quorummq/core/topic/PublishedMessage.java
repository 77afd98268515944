/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.NewMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * A message that a CMQ caller publishes to a topic.
 *
 * @param isBase64 whether the body is the Base64 encoding of a binary body instead of text
 */
public record PublishedMessage(
        String body, boolean isBase64, Tags tags, Optional<RoutingKey> routingKey, MessageMetadata metadata) {
    /** Creates a text message without metadata. */
    public PublishedMessage(String body, Tags tags, Optional<RoutingKey> routingKey) {
        this(body, false, tags, routingKey, MessageMetadata.NONE);
    }

    /** Returns the size that the limits apply to, which is the number of bytes in the body and the metadata. */
    public int size() {
        return MessageSize.ofBody(body, isBase64) + metadata.size();
    }

    /** Returns the message without its tags and routing key. */
    public NewMessage content() {
        return new NewMessage(body, isBase64, Duration.ZERO, metadata);
    }

    PublishedMessage with(MessageMetadata other) {
        return new PublishedMessage(body, isBase64, tags, routingKey, other);
    }
}
