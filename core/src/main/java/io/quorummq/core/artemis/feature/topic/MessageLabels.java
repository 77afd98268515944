/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.message.Publication;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.RoutingKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;

/**
 * The tags and routing key by which subscriptions filter a message. Every protocol sees them as two string properties.
 */
public record MessageLabels(List<String> tags, Optional<String> routingKey) {
    /** Returns the labels of a message from any protocol. They do not necessarily satisfy CMQ's constraints. */
    public static MessageLabels of(Message message) {
        var tags = text(message, Publication.TAGS);
        return new MessageLabels(
                tags.map(Publication::tagsIn).orElse(List.of()), text(message, Publication.ROUTING_KEY));
    }

    /** Returns the label properties for a published message. */
    static Map<String, Object> properties(PublishedMessage message) {
        var properties = new LinkedHashMap<String, Object>();
        if (!message.tags().values().isEmpty()) {
            properties.put(Publication.TAGS, String.join(",", message.tags().values()));
        }
        message.routingKey().map(RoutingKey::value).ifPresent(key -> properties.put(Publication.ROUTING_KEY, key));
        return properties;
    }

    private static Optional<String> text(Message message, String property) {
        return Optional.ofNullable(message.getObjectProperty(property))
                .map(Object::toString)
                .filter(text -> !text.isEmpty());
    }
}
