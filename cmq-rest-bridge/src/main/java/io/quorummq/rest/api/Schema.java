/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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
            case INTEGER, TEXTS, FREE_OBJECT -> value;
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
}
