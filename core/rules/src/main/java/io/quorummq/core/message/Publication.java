/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.util.List;
import java.util.Optional;

/**
 * How a stored message was published. Producers of messaging protocols can give any message tags and a routing key.
 *
 * @param topic the address of the topic, with the prefix of its tenant
 */
public record Publication(Optional<String> topic, Optional<String> routingKey, List<String> tags) {
    /** The string property in which every protocol carries the tags, separated by commas. */
    public static final String TAGS = "CMQ_TAGS";

    public static final String ROUTING_KEY = "CMQ_ROUTING_KEY";

    public static final Publication NONE = new Publication(Optional.empty(), Optional.empty(), List.of());

    public Publication {
        tags = List.copyOf(tags);
    }

    /** Splits the value of the property {@link #TAGS}. */
    public static List<String> tagsIn(String property) {
        return List.of(property.split(","));
    }
}
