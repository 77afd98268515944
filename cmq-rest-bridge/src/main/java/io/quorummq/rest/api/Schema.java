/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The query parameters of an operation, or the members of a JSON object. */
record Schema(List<Field> fields) {
    static final Schema NONE = of();

    static Schema of(Field... fields) {
        return new Schema(List.of(fields));
    }

    Schema and(Field... more) {
        return and(of(more));
    }

    Schema and(Schema more) {
        return new Schema(Stream.concat(fields.stream(), more.fields.stream()).toList());
    }

    /**
     * Converts a body that a client has read with GET to the members of this schema, and returns any other body unchanged.
     * Such a body has all required members of the resource. It describes the whole resource, so a limit that it omits
     * becomes null.
     */
    Map<String, @Nullable Object> writablePart(Map<String, Object> body, Schema resource) {
        var isWhole = !resource.fields.isEmpty()
                && resource.fields.stream()
                        .filter(field -> field.presence() == Field.Presence.REQUIRED)
                        .allMatch(field -> body.containsKey(field.name()));
        if (!isWhole) {
            return Collections.unmodifiableMap(body);
        }
        var members = new LinkedHashMap<String, @Nullable Object>(body);
        for (var field : resource.fields) {
            if (!has(field.name())) {
                members.remove(field.name());
            } else if (field.presence() == Field.Presence.REMOVABLE) {
                members.putIfAbsent(field.name(), null);
            }
        }
        return members;
    }

    boolean has(String name) {
        return fields.stream().anyMatch(field -> field.name().equals(name));
    }

    /** Converts the members of an action's response to those of this schema, and omits all others. */
    Map<String, Object> select(Map<?, ?> response) {
        var members = new LinkedHashMap<String, Object>();
        for (var field : fields) {
            var value = response.get(field.actionName());
            // The actions report a missing text as an empty one.
            if (value != null && (!"".equals(value) || field.presence() == Field.Presence.REQUIRED)) {
                members.put(field.name(), convert(field, value));
            }
        }
        return members;
    }

    private static Object convert(Field field, Object value) {
        return switch (field.type()) {
            case INTEGER, NUMBER, TEXTS, FREE_OBJECT -> value;
            case FLAG -> ((Number) value).intValue() != 0;
            case TEXT -> field.choices().isEmpty() ? value : choiceFor(field, value.toString());
            case OBJECT -> new Schema(field.members()).select((Map<?, ?>) value);
            case OBJECTS ->
                ((List<?>) value)
                        .stream()
                                .map(element -> new Schema(field.members()).select((Map<?, ?>) element))
                                .toList();
        };
    }

    private static String choiceFor(Field field, String actionValue) {
        return field.choices().entrySet().stream()
                .filter(choice -> choice.getValue().equals(actionValue))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(actionValue);
    }

    /** Returns the same fields, of which all but one may be absent. */
    Schema requiringOnly(String name) {
        return new Schema(fields.stream()
                .map(field -> field.name().equals(name) || field.presence() != Field.Presence.REQUIRED
                        ? field
                        : new Field(
                                field.name(),
                                field.actionName(),
                                field.type(),
                                Field.Presence.OPTIONAL,
                                field.members(),
                                field.choices()))
                .toList());
    }
}
