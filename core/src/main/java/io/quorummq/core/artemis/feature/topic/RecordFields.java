/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import io.quorummq.core.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored JSON form of a topic or subscription, which maps field names to lists of strings. Readers ignore unknown
 * fields, and treat a missing field as the behavior from before that field was introduced.
 */
final class RecordFields {
    private static final JsonFactory JSON = new JsonFactory();

    private final Map<String, List<String>> texts = new LinkedHashMap<>();

    static RecordFields parse(String record) {
        var fields = new RecordFields();
        try {
            for (var field : Json.parse(JSON.createParser(record)).entrySet()) {
                List<?> values = field.getValue() instanceof List<?> list
                        ? list
                        : Stream.ofNullable(field.getValue()).toList();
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
        return Json.text(texts);
    }
}
