/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.Limits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the query and the JSON body of a request to the parameters of an action. Only names and types are checked
 * here; the action checks the values.
 */
final class ActionParameters {
    /** The value with which the actions remove an attribute. */
    private static final String NONE = "none";

    private final Map<String, String> values = new HashMap<>();
    private final Map<String, String> restNames = new HashMap<>();
    private Schema querySchema = Schema.NONE;
    private Schema bodySchema = Schema.NONE;

    Map<String, String> values() {
        return values;
    }

    /** Returns the name that the client knows for each parameter of the action, for error messages. */
    Map<String, String> restNames() {
        return restNames;
    }

    void put(String parameter, String value) {
        values.put(parameter, value);
    }

    void rename(String parameter, String restName) {
        restNames.put(parameter, restName);
    }

    /** Records where the fields belong, for the error about one that is given in the other part of the request. */
    void expect(Schema query, Schema body) {
        querySchema = query;
        bodySchema = body;
    }

    void addQuery(Schema schema, Map<String, List<String>> query) {
        rejectUnknown("query parameter", "", query.keySet(), schema.fields());
        for (var field : schema.fields()) {
            var given = query.get(field.name());
            if (given == null || field.type() == Field.Type.TEXTS) {
                add(field, given, field.name(), "");
            } else if (given.size() == 1) {
                rename(field.actionName(), field.name());
                put(field.actionName(), text(field, given.get(0), field.name()));
            } else {
                throw Problem.invalid(field.name(), given, "one value");
            }
        }
    }

    void addBody(Schema schema, Map<?, ?> members) {
        addMembers(schema.fields(), members, "", "");
    }

    /**
     * Adds the members of one object.
     *
     * @param path the prefix of the members in error messages
     * @param suffix the index that the parameters of a batch carry, with its dot
     */
    private void addMembers(List<Field> fields, Map<?, ?> members, String path, String suffix) {
        rejectUnknown("member", path, members.keySet(), fields);
        for (var field : fields) {
            var value = members.get(field.name());
            add(field, value, path + field.name(), suffix);
            if (value == null && field.presence() == Field.Presence.REMOVABLE && members.containsKey(field.name())) {
                put(field.actionName(), NONE);
            }
        }
    }

    private void add(Field field, @Nullable Object value, String path, String suffix) {
        var parameter = field.actionName() + suffix;
        rename(parameter, path);
        restNames.putIfAbsent(field.actionName(), field.name());
        if (value == null) {
            if (field.presence() == Field.Presence.REQUIRED) {
                throw ProblemType.INVALID_REQUEST.because("A required value is missing (" + path + ")");
            }
            return;
        }
        switch (field.type()) {
            case TEXT -> put(parameter, text(field, cast(String.class, field, value, path), path));
            case INTEGER -> put(parameter, wholeNumber(field, value, path));
            case NUMBER ->
                put(
                        parameter,
                        cast(JsonBody.NumberLiteral.class, field, value, path).text());
            case FLAG -> put(parameter, cast(Boolean.class, field, value, path) ? "1" : "0");
            case FREE_OBJECT -> put(parameter, JsonBody.format(cast(Map.class, field, value, path), path));
            case OBJECT -> {
                Map<?, ?> members = cast(Map.class, field, value, path);
                addMembers(field.members(), members, path + ".", suffix);
                if (field.presence() == Field.Presence.REMOVABLE
                        && members.values().stream().allMatch(Objects::isNull)) {
                    put(parameter, NONE);
                }
            }
            case TEXTS, OBJECTS -> addElements(field, cast(List.class, field, value, path), path);
        }
    }

    private void addElements(Field field, List<?> elements, String path) {
        // To an action, an empty list of ids would select all messages.
        if (elements.isEmpty() && field.presence() != Field.Presence.MAY_BE_EMPTY) {
            throw Problem.invalid(path, "[]", "at least one element");
        }
        if (elements.size() > Limits.NATIVE_BATCH_MESSAGES) {
            throw ProblemType.INVALID_REQUEST.because("A list has too many elements (" + path + "=" + elements.size()
                    + ", allowed: at most " + Limits.NATIVE_BATCH_MESSAGES + ")");
        }
        for (var i = 0; i < elements.size(); i++) {
            var element = path + "[" + i + "]";
            if (field.type() == Field.Type.OBJECTS) {
                addMembers(field.members(), cast(Map.class, field, elements.get(i), element), element + ".", "." + i);
            } else {
                rename(field.actionName() + "." + i, element);
                put(
                        field.actionName() + "." + i,
                        text(field, cast(String.class, field, elements.get(i), element), element));
            }
        }
    }

    /** Rejects the texts to which the actions give another meaning: an empty one is absent, and "none" removes. */
    private static String text(Field field, String value, String path) {
        if (value.isEmpty()) {
            throw Problem.invalid(path, value, "a value that is not empty");
        }
        if (field.presence() == Field.Presence.REMOVABLE && value.equalsIgnoreCase(NONE)) {
            throw Problem.invalid(path, value, "any other text, or null to remove the attribute");
        }
        var chosen = field.choices().isEmpty() ? value : field.choices().get(value);
        if (chosen == null) {
            throw Problem.invalid(path, value, String.join(", ", field.choices().keySet()));
        }
        return chosen;
    }

    private static String wholeNumber(Field field, Object value, String path) {
        if (value instanceof JsonBody.NumberLiteral number && number.isWhole()) {
            return number.text();
        }
        throw wrongType(field, value, path);
    }

    private static <T> T cast(Class<T> type, Field field, Object value, String path) {
        if (!type.isInstance(value)) {
            throw wrongType(field, value, path);
        }
        return type.cast(value);
    }

    private static Problem wrongType(Field field, Object value, String path) {
        return Problem.invalid(
                path,
                value instanceof String ? "\"" + value + "\"" : value,
                field.type().description());
    }

    private void rejectUnknown(String kind, String path, Set<?> given, List<Field> fields) {
        for (var name : given) {
            if (fields.stream().noneMatch(field -> field.name().equals(name))) {
                var unknown = Problem.unknown(
                        kind, path + name, fields.stream().map(Field::name).toList());
                var isQuery = querySchema.has(path + name);
                throw isQuery || bodySchema.has(path + name)
                        ? unknown.type()
                                .because(unknown.detail() + ". It must be given as "
                                        + (isQuery ? "a query parameter" : "a member of the JSON body"))
                        : unknown;
            }
        }
    }
}
