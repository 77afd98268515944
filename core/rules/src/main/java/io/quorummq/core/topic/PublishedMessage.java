/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.NewMessage;
import java.time.Duration;
import java.util.Optional;

/** A message that an HTTP caller publishes to a topic. */
public record PublishedMessage(NewMessage content, Tags tags, Optional<RoutingKey> routingKey) {
    /** Creates a text message without metadata. */
    public PublishedMessage(String body, Tags tags, Optional<RoutingKey> routingKey) {
        this(new NewMessage(body, Duration.ZERO), tags, routingKey);
    }

    /** Returns the size that the limits apply to, which is the number of bytes in the body and the metadata. */
    public int size() {
        return content.size();
    }

    int labelBytes() {
        return tags.values().stream().mapToInt(MessageSize::ofText).sum()
                + routingKey.map(key -> MessageSize.ofText(key.value())).orElse(0);
    }

    PublishedMessage with(NewMessage other) {
        return new PublishedMessage(other, tags, routingKey);
    }
}
