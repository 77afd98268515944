/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorummq.core.json.JsonTreeReader;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The stored JSON form of a topic or subscription, which maps field names to lists of strings. Readers ignore unknown
 * fields, and treat a missing field as the behavior from before that field was introduced.
 */
final class RecordFields {
    private static final JsonFactory JSON = new JsonFactory();
    private static final JsonTreeReader TREE = JsonTreeReader.omittingNulls(JsonParser::getText, JsonParser::getText);

    private final Map<String, List<String>> texts = new LinkedHashMap<>();

    static RecordFields parse(String record) {
        var fields = new RecordFields();
        try (var json = JSON.createParser(record)) {
            json.nextToken();
            for (var field : TREE.object(json).entrySet()) {
                List<?> values = field.getValue() instanceof List<?> list ? list : List.of(field.getValue());
                fields.texts.put(
                        field.getKey(), values.stream().map(String::valueOf).toList());
            }
            return fields;
        } catch (IOException e) {
            throw new IllegalStateException("failed to parse stored record of a topic or subscription", e);
        }
    }

    /** Returns one field of a record that may be unreadable. */
    static Optional<String> salvage(String record, String name) {
        try (var json = JSON.createParser(record)) {
            // Reading stops at the field, so a fault behind it does not matter.
            var isFound = false;
            for (var token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    isFound = json.getText().equals(name);
                } else if (isFound && token == JsonToken.VALUE_STRING) {
                    return Optional.of(json.getText());
                }
            }
            return Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    RecordFields put(String name, String value) {
        return put(name, List.of(value));
    }

    /** Adds a field, unless there are no values. */
    RecordFields put(String name, List<String> values) {
        if (!values.isEmpty()) {
            texts.put(name, values);
        }
        return this;
    }

    RecordFields put(String name, Instant time) {
        return put(name, Long.toString(time.toEpochMilli()));
    }

    List<String> all(String name) {
        return texts.getOrDefault(name, List.of());
    }

    Optional<String> find(String name) {
        return all(name).stream().findFirst();
    }

    String get(String name) {
        return find(name)
                .orElseThrow(() ->
                        new IllegalStateException("a stored record of a topic or subscription lacks '" + name + "'"));
    }

    Instant time(String name) {
        return Instant.ofEpochMilli(Long.parseLong(get(name)));
    }

    /** Returns the record in its stored JSON form. */
    @Override
    public String toString() {
        var text = new StringWriter();
        try (var json = JSON.createGenerator(text)) {
            json.writeStartObject();
            for (var field : texts.entrySet()) {
                json.writeArrayFieldStart(field.getKey());
                for (var value : field.getValue()) {
                    json.writeString(value);
                }
                json.writeEndArray();
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new IllegalStateException(e); // Cannot happen, because the output is in memory.
        }
        return text.toString();
    }
}
