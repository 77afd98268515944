/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqException;
import io.quorummq.rest.json.JsonValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A JSON object of a request. Its getters reject a member of the wrong type, and take null for a missing member. */
record SqsInput(Map<?, ?> members) {
    static SqsInput parse(byte[] json) {
        try {
            return new SqsInput(JsonValues.parse(json));
        } catch (CmqException notJson) {
            throw SqsError.SERIALIZATION.because("body", json.length + " bytes", "one JSON object");
        }
    }

    Optional<String> text(String name) {
        return member(name, String.class, "a string");
    }

    /** Returns a text that must not be empty. */
    String required(String name) {
        return text(name).filter(text -> !text.isEmpty()).orElseThrow(() -> missing(name));
    }

    static CmqException missing(String name) {
        return SqsError.MISSING_PARAMETER.explained("The request must contain the parameter " + name);
    }

    Optional<Integer> within(String name, int min, int max) {
        return member(name, Number.class, "a whole number").map(number -> {
            if (number.doubleValue() < min || number.doubleValue() > max) {
                throw SqsError.INVALID_PARAMETER_VALUE.because(name, number, min + " to " + max);
            }
            return number.intValue();
        });
    }

    List<String> texts(String name) {
        return elements(name, String.class, "a list of strings").toList();
    }

    List<SqsInput> objects(String name) {
        return elements(name, Map.class, "a list of objects").map(SqsInput::new).toList();
    }

    /** Returns an object, which is empty if it is missing. */
    SqsInput object(String name) {
        return new SqsInput(member(name, Map.class, "an object").orElse(Map.of()));
    }

    List<String> names() {
        return members.isEmpty()
                ? List.of()
                : members.keySet().stream().map(String::valueOf).toList();
    }

    /** Returns the members, which must all be strings. */
    Map<String, String> asTexts() {
        var texts = new LinkedHashMap<String, String>();
        names().forEach(name -> texts.put(name, text(name).orElseThrow(() -> missing(name))));
        return texts;
    }

    private <T> Stream<T> elements(String name, Class<T> type, String description) {
        List<?> list = member(name, List.class, description).orElse(List.of());
        return list.stream().map(element -> cast(name, element, type, description));
    }

    private <T> Optional<T> member(String name, Class<T> type, String description) {
        return Optional.ofNullable(members.get(name)).map(value -> cast(name, value, type, description));
    }

    private static <T> T cast(String name, Object value, Class<T> type, String description) {
        if (!type.isInstance(value)) {
            throw SqsError.SERIALIZATION.because(name, value, description);
        }
        return type.cast(value);
    }
}
