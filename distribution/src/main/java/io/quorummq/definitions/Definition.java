/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.json.Json;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.core.topic.WebhookUrls;
import io.quorummq.rest.api.AttributeSchemas;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one queue, topic, subscription, user or tenant, as exported to or imported from a definitions file. The
 * constructor throws {@link IllegalArgumentException} for invalid members.
 *
 * @param line the line on which the definition begins in its file; 0 if it was read from a node
 */
record Definition(DefinitionSection section, int line, Map<String, Object> members) {
    /** The value that denotes the absence of a limit, policy, queue or key. */
    static final String NONE = "none";

    private static final Set<String> LISTS = Set.of("filterTag", "bindingKey", "roles");
    private static final Set<String> DECIMALS =
            Set.of(QueueAttribute.RETRY_MULTIPLIER.parameter(), QueueAttribute.RETRY_JITTER.parameter());
    private static final Set<String> FLAGS = Stream.concat(
                    Stream.of("nonDestructive", "exclusive", "ordered", "includeMetadata", "signed", "spread"),
                    Stream.of(QueueAttribute.values())
                            .filter(attribute -> attribute.isFlag() && attribute != QueueAttribute.TRANSACTION)
                            .map(QueueAttribute::parameter))
            .collect(Collectors.toSet());

    Definition {
        var allowed = section.members();
        var checked = new LinkedHashMap<String, Object>();
        members.forEach((given, value) -> {
            var name = AttributeSchemas.cmqName(given);
            if (!allowed.contains(name)) {
                throw new IllegalArgumentException("a " + section.noun() + " has no member '" + given + "'; allowed: "
                        + String.join(", ", allowed));
            }
            if (checked.put(name, checked(name, inCmqForm(name, normalizeNumbers(value)))) != null) {
                throw new IllegalArgumentException(name + " is given twice");
            }
        });
        for (var key : section.keys()) {
            if (!(checked.get(key) instanceof String)) {
                throw new IllegalArgumentException("a " + section.noun() + " requires a string as its " + key);
            }
        }
        members = Collections.unmodifiableMap(checked);
    }

    /** Creates a definition from the relevant members of a node's response. */
    static Definition of(DefinitionSection section, Map<String, ?> answer) {
        var members = new LinkedHashMap<String, Object>();
        for (var name : section.members()) {
            var value = answer.get(name);
            if (value != null && !"".equals(value)) {
                members.put(name, value);
            }
        }
        return new Definition(section, 0, members);
    }

    /**
     * Converts whole floating-point numbers to integers, because some programs write every number with a decimal point.
     */
    private static @Nullable Object normalizeNumbers(@Nullable Object value) {
        if (value instanceof Map<?, ?> object) {
            var members = new LinkedHashMap<Object, @Nullable Object>(object);
            members.replaceAll((name, item) -> normalizeNumbers(item));
            return members;
        }
        return value instanceof Double number && number == Math.rint(number) ? (Object) number.longValue() : value;
    }

    /** Converts a value that is written as in the REST API. */
    private static @Nullable Object inCmqForm(String name, @Nullable Object value) {
        if (value instanceof Map<?, ?> policy && name.equals(DefinitionSection.POLICY)) {
            var members = new LinkedHashMap<Object, @Nullable Object>(policy);
            Map.of("queue", QueueImportPlanner.DEAD_LETTER_QUEUE, "maxAgeSeconds", "maxTimeToLive")
                    .forEach((rest, cmq) -> {
                        if (members.containsKey(rest)) {
                            members.put(cmq, members.remove(rest));
                        }
                    });
            var isByAge = members.containsKey("maxTimeToLive");
            if (isByAge || members.containsKey("maxReceiveCount")) {
                members.putIfAbsent("policy", isByAge ? 1L : 0L);
            }
            return members;
        }
        return value instanceof String text ? AttributeSchemas.cmqValue(name, text) : value;
    }

    private static Object checked(String name, @Nullable Object value) {
        if (value == null || "".equals(value)) {
            throw new IllegalArgumentException(name + " has no value: specify one, or omit the member");
        }
        if (FLAGS.contains(name)) {
            return switch (value.toString()) {
                case "1", "true" -> true;
                case "0", "false" -> false;
                default -> throw new IllegalArgumentException(name + "=" + value + ", allowed: true or false");
            };
        }
        if (LISTS.contains(name)) {
            if (value instanceof List<?> items
                    && items.stream().allMatch(item -> item instanceof String text && !text.isEmpty())) {
                return value;
            }
            throw new IllegalArgumentException(name + "=" + value + ", allowed: a list of strings");
        }
        if (value instanceof String
                || value instanceof Long
                || value instanceof Integer
                || (value instanceof Double && DECIMALS.contains(name))
                || ((name.equals(DefinitionSection.POLICY) || name.equals(QueueTags.PARAMETER))
                        && value instanceof Map)) {
            return value;
        }
        // Omit the value from the message, because it may be a secret key.
        throw new IllegalArgumentException(name + " must be a string or an integer");
    }

    /** Returns the name that identifies this definition within its section. */
    String name() {
        return section.keys().stream().map(this::text).collect(Collectors.joining("/"));
    }

    boolean has(String member) {
        return members.containsKey(member);
    }

    boolean is(String flag) {
        return text(flag).equals("1");
    }

    /** Returns a member's value in the form that the HTTP API expects, or an empty string if it is absent. */
    String text(String member) {
        var value = members.getOrDefault(member, "");
        if (value instanceof Map<?, ?> object) {
            var sorted = new TreeMap<String, Object>();
            object.forEach((name, item) -> sorted.put(name.toString(), item));
            return Json.text(sorted);
        }
        if (value instanceof Boolean flag) {
            return flag ? "1" : "0";
        }
        return value.toString();
    }

    List<String> texts(String list) {
        return members.get(list) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Returns a copy of this definition in which missing members are taken from the given map. */
    Definition withDefaults(Map<String, ?> others) {
        var all = new HashMap<String, Object>(others);
        all.putAll(members);
        return of(section, all);
    }

    /** Returns a copy of this definition with another value for one member. */
    Definition with(String member, Object value) {
        var all = new LinkedHashMap<>(members);
        all.put(member, value);
        return new Definition(section, line, all);
    }

    /** Returns the members of this definition that have a different value in the other one. */
    List<String> differences(Definition other) {
        return members.keySet().stream()
                .filter(member -> !text(member).equals(other.text(member)))
                .toList();
    }

    /** Fails if an immutable member differs from its value in the existing definition. */
    void requireSame(String member, Definition present) {
        if (has(member) && !text(member).equals(present.text(member))) {
            throw new IllegalArgumentException(member + "=" + members.get(member) + ", but the existing value is "
                    + present.members.getOrDefault(member, NONE) + " and cannot be changed");
        }
    }

    Map<String, String> parameters() {
        return parameters(members.keySet());
    }

    /** Returns this definition's name and the given members as request parameters. */
    Map<String, String> parameters(Collection<String> names) {
        var parameters = new HashMap<String, String>();
        section.keys().forEach(key -> parameters.put(key, text(key)));
        for (var name : names) {
            var number = 0;
            for (var item : texts(name)) {
                parameters.put(name + "." + ++number, item);
            }
            if (has(name) && !LISTS.contains(name)) {
                parameters.put(name, text(name));
            }
        }
        return parameters;
    }

    /** Formats the given members for display, omitting secrets. */
    String show(List<String> names) {
        return names.stream()
                .map(name -> name.equals("signatureKey") ? name : name + "=" + WebhookUrls.masked(text(name)))
                .collect(Collectors.joining(" "));
    }

    @Override
    public String toString() {
        return section.noun() + " " + name();
    }
}
