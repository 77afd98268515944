/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What is compared of a message, whichever protocol delivers it.
 *
 * @param body the beginning, length and hash of the body
 */
record Received(String body, Map<String, String> properties) {
    static Received of(String body, Function<String, @Nullable Object> property) {
        var properties = new TreeMap<String, String>();
        for (var name : List.of("number", "color")) {
            Optional.ofNullable(property.apply(name)).ifPresent(value -> properties.put(name, value.toString()));
        }
        var beginning = body.substring(0, Math.min(4, body.length()));
        return new Received("%s/%d/%x".formatted(beginning, body.length(), body.hashCode()), properties);
    }

    @Override
    public String toString() {
        return body + properties.values();
    }
}
