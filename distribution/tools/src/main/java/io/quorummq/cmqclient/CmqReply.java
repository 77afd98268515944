/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorummq.core.json.JsonTreeReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A parsed CMQ response: the envelope fields, and all other fields by name as strings, numbers, booleans, lists or
 * maps.
 */
public record CmqReply(int code, String message, String requestId, Map<String, Object> members) {
    private static final JsonFactory JSON = new JsonFactory();
    private static final JsonTreeReader TREE =
            JsonTreeReader.omittingNulls(JsonParser::getNumberValue, JsonParser::getNumberValue);

    /**
     * Parses a JSON object. Throws {@code IOException} for any other input, and for an object without a numeric
     * {@code code}.
     */
    static CmqReply parse(byte[] bytes, int length) throws IOException {
        try (var json = JSON.createParser(bytes, 0, length)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("the response body is not a JSON object");
            }
            return envelope(json);
        }
    }

    private static CmqReply envelope(JsonParser json) throws IOException {
        int code = -1;
        var message = "";
        var requestId = "";
        var members = new LinkedHashMap<String, Object>();
        for (var name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            var token = json.nextToken();
            switch (name) {
                case "code" -> code = token == JsonToken.VALUE_NUMBER_INT ? json.getIntValue() : -1;
                case "message" -> message = String.valueOf(json.getText());
                case "requestId" -> requestId = String.valueOf(json.getText());
                case "codeDesc", "clientRequestId" -> json.skipChildren();
                default -> put(members, name, json);
            }
        }
        if (code < 0) {
            throw new IOException("the response has no numeric code");
        }
        return new CmqReply(code, message, requestId, Collections.unmodifiableMap(members));
    }

    private static void put(Map<String, Object> members, String name, JsonParser json) throws IOException {
        var value = TREE.value(json);
        if (value != null) {
            members.put(name, value);
        }
    }

    /** Returns a field as a string, or an empty string if the response has no such field. */
    public String text(String name) {
        var value = members.get(name);
        return value == null ? "" : value.toString();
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
