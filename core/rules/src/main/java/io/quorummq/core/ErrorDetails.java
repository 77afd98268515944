/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A CMQ error with the parts of its explanation, from which the REST API builds its own text. Each part may be empty.
 *
 * @param text the complete text for CMQ clients, without the module code
 * @param parameter the name with which the explanation begins
 * @param finding what follows that name, such as {@code =17}, or else the whole explanation
 * @param rule the allowed values
 */
public record ErrorDetails(CmqError error, ErrorKind kind, String text, String parameter, String finding, String rule) {
    /** The JSON member in which a node sends the {@link #members} to another. */
    public static final String MEMBER = "errorDetails";

    /** Precedes the rule in a text. */
    public static final String ALLOWED = ", allowed: ";

    /** Reads what {@link #members} has returned. The result is empty if this version does not know the error. */
    public static Optional<ErrorDetails> of(String text, Map<?, ?> members) {
        return Stream.of(CmqError.values())
                .filter(error -> error.name().equals(members.get("error")))
                .findAny()
                .map(error -> new ErrorDetails(
                        error,
                        ErrorKind.named(Objects.toString(members.get("kind"), "")),
                        text,
                        Objects.toString(members.get("parameter"), ""),
                        Objects.toString(members.get("finding"), ""),
                        Objects.toString(members.get("rule"), "")));
    }

    /** Returns the details of an error of which only the text is known. */
    public static ErrorDetails ofText(CmqError error, String text) {
        return new ErrorDetails(error, ErrorKind.OTHER, text, "", text, "");
    }

    /** Returns what a node sends beside the text. */
    public Map<String, String> members() {
        return Map.of(
                "error", error.name(), "kind", kind.name(), "parameter", parameter, "finding", finding, "rule", rule);
    }

    /** Returns the text in the format that CMQ sends: {@code (moduleCode)text}, or nothing on success. */
    public String message() {
        return error == CmqError.SUCCESS ? "" : "(" + error.moduleCode() + ")" + text;
    }

    ErrorDetails withKind(ErrorKind other) {
        return new ErrorDetails(error, other, text, parameter, finding, rule);
    }
}
