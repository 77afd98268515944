/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the members of the responses that are mapped by hand. Jackson's own accessors would convert a value of any type. */
final class JsonMembers {
    private JsonMembers() {}

    static String text(JsonNode json, String name) {
        return require(json, name, JsonNode::isTextual, "a string").textValue();
    }

    static long number(JsonNode json, String name) {
        return require(json, name, JsonNode::isNumber, "a number").longValue();
    }

    private static JsonNode require(JsonNode json, String name, Predicate<JsonNode> hasType, String type) {
        return Optional.of(json.path(name))
                .filter(hasType)
                .orElseThrow(() ->
                        new IllegalArgumentException("the JSON member " + name + " is missing or is not " + type));
    }
}
