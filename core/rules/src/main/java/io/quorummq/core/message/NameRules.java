/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import io.quorummq.core.CmqError;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The rules for the names of queues and topics. A <em>CMQ name</em> follows CMQ's own grammar and is matched ignoring
 * case. Every other valid name, such as {@code com.acme.orders}, is an <em>extended name</em> and is matched exactly.
 */
public final class NameRules {
    /** The maximum length of a name, in UTF-16 code units. */
    public static final int LENGTH_MAX = 1000;

    /** Describes the CMQ names for error messages. */
    public static final String CMQ_RULE = "a letter followed by up to 63 letters, digits, hyphens and underscores";

    private static final int CMQ_LENGTH_MAX = 64;
    private static final int UUID_LENGTH = 36;

    /** The character that a decoder substitutes for bytes that are invalid in its charset. */
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    /**
     * Matches a UUID or an OpenWire temporary name. Artemis allows any prefix in the latter, but it is restricted here
     * because the name is used as an address-settings match, which is a pattern.
     */
    private static final Pattern GENERATED =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|ID:[\\w.-]{1,300}:\\d+:\\d+");

    private NameRules() {}

    /** Returns whether the name has a form that clients generate for temporary queues and topics. */
    public static boolean isGenerated(String name) {
        return (name.length() == UUID_LENGTH || name.startsWith("ID:"))
                && GENERATED.matcher(name).matches();
    }

    /** Returns whether the name is a letter followed by up to 63 letters, digits, hyphens and underscores, in ASCII. */
    public static boolean isCmqName(String name) {
        if (name.isEmpty() || name.length() > CMQ_LENGTH_MAX || !isLetter(name.charAt(0))) {
            return false;
        }
        for (var i = 1; i < name.length(); i++) {
            var c = name.charAt(i);
            if (!isLetter(c) && (c < '0' || c > '9') && c != '-' && c != '_') {
                return false;
            }
        }
        return true;
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    /** Returns whether the name is a CMQ name or an extended name. */
    public static boolean isValid(String name) {
        return violatedRule(name).isEmpty();
    }

    /** Rejects an invalid name with the given error, which states the rule that the name violates. */
    public static void requireValid(String name, CmqError error, String parameter) {
        var rule = violatedRule(name);
        if (rule.isPresent()) {
            throw error.because(parameter, name, rule.get());
        }
    }

    private static Optional<String> violatedRule(String name) {
        if (isCmqName(name)) {
            return Optional.empty();
        }
        if (name.isEmpty() || name.length() > LENGTH_MAX) {
            return Optional.of("1 to " + LENGTH_MAX + " characters");
        }
        // Artemis would read these as a pattern or as ADDRESS::QUEUE, which would select other queues.
        if (name.indexOf('*') >= 0 || name.indexOf('#') >= 0 || name.contains("::")) {
            return Optional.of("a name without *, # and ::");
        }
        if (name.codePoints().anyMatch(NameRules::isForbidden)) {
            return Optional.of("valid Unicode without control characters and line breaks");
        }
        return name.strip().length() == name.length()
                ? Optional.empty()
                : Optional.of("a name that neither starts nor ends with a space");
    }

    /** Line breaks include Unicode's, because the wildcards of security settings do not match them. */
    private static boolean isForbidden(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL, Character.SURROGATE, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                true;
            default -> codePoint == REPLACEMENT_CHARACTER;
        };
    }

    /** Returns whether both names refer to the same queue or topic. */
    public static boolean match(String one, String other) {
        return one.equals(other) || (one.equalsIgnoreCase(other) && isCmqName(one) && isCmqName(other));
    }

    /**
     * Rejects a valid name that no new queue or topic may have.
     *
     * @param strict whether only CMQ's older rules apply, which do not allow underscores
     */
    public static void requireCreatable(String name, boolean strict, CmqError error, String parameter) {
        requireAllowed(name, strict, error, parameter);
        if (strict && name.indexOf('_') >= 0) {
            throw error.because(parameter, name, "letters, digits and hyphens");
        }
        if (name.indexOf(',') >= 0) {
            throw error.because(parameter, name, "a name without commas, which separate destinations in OpenWire");
        }
    }

    /** Rejects an extended name if names are strict. */
    public static void requireAllowed(String name, boolean strict, CmqError error, String parameter) {
        if (strict && !isCmqName(name)) {
            throw error.because(parameter, name);
        }
    }
}
