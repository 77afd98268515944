/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.message.ReservedProperties;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a move changes in a message. */
public sealed interface MessageChange {
    /** The message becomes visible after this time, counted from now. */
    record Delay(Duration delay) implements MessageChange {}

    /**
     * The message gets a new body, new properties, or both.
     *
     * @param body null if the body stays
     * @param removed the names of the properties to remove
     */
    record Edit(@Nullable String body, boolean isBase64, Map<String, PropertyValue> properties, Set<String> removed)
            implements MessageChange {
        /** Rejects the names that the broker reserves. */
        public Edit {
            Stream.concat(properties.keySet().stream(), removed.stream())
                    .filter(ReservedProperties::contains)
                    .forEach(name -> {
                        throw CmqError.OUT_OF_RANGE.because(
                                "properties",
                                name,
                                "names without the reserved prefixes "
                                        + String.join(", ", ReservedProperties.PREFIXES));
                    });
        }

        /** Returns about how many bytes the edit can add to a message. */
        public long size() {
            return (body == null ? 0 : body.length())
                    + properties.entrySet().stream()
                            .mapToLong(property -> (long) property.getKey().length()
                                    + property.getValue().size())
                            .sum();
        }
    }
}
