/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import io.quorummq.core.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A parsed CMQ response: the envelope fields, and all other fields by name as strings, numbers, booleans, lists or
 * maps.
 */
public record CmqReply(int code, String message, String requestId, Map<String, Object> members) {
    private static final Set<String> ENVELOPE = Set.of("code", "message", "requestId", "codeDesc", "clientRequestId");

    /** Throws {@link IllegalArgumentException} unless the bytes are a JSON object with a numeric {@code code}. */
    static CmqReply parse(byte[] bytes) {
        var members = Json.parse(bytes);
        if (!(members.get("code") instanceof Integer code) || code < 0) {
            throw new IllegalArgumentException("the response has no numeric code");
        }
        var message = text(members, "message");
        var requestId = text(members, "requestId");
        members.entrySet().removeIf(member -> member.getValue() == null || ENVELOPE.contains(member.getKey()));
        return new CmqReply(code, message, requestId, Collections.unmodifiableMap(members));
    }

    /** Returns a field as a string, or an empty string if the response has no such field. */
    public String text(String name) {
        return text(members, name);
    }

    /** Returns an integer field, or 0 if the response has no such field. */
    public long number(String name) {
        return number(members, name);
    }

    /** Returns the objects in a list field, or an empty list if the response has no such field. */
    public List<Map<String, Object>> objects(String name) {
        return objects(members, name);
    }

    @SuppressWarnings("unchecked") // The parser only creates maps with string keys.
    static List<Map<String, Object>> objects(Map<String, Object> members, String name) {
        var objects = new ArrayList<Map<String, Object>>();
        if (members.get(name) instanceof List<?> items) {
            for (var item : items) {
                if (item instanceof Map<?, ?> object) {
                    objects.add((Map<String, Object>) object);
                }
            }
        }
        return objects;
    }

    static long number(Map<String, Object> members, String name) {
        return members.get(name) instanceof Number number ? number.longValue() : 0;
    }

    static String text(Map<String, Object> members, String name) {
        var value = members.get(name);
        return value == null ? "" : value.toString();
    }
}
