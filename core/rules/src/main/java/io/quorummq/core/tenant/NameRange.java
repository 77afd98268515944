/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.LineSanitizer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of a tenant's queue and topic names. Names are relative to the tenant and are compared in lower case.
 *
 * @param from the first name in the range; the empty string precedes all names
 * @param to the first name after the range, or empty if the range has no end
 */
public record NameRange(String from, Optional<String> to) {
    private static final Pattern ESCAPED = Pattern.compile("%(\\p{XDigit}{4})");
    private static final int SHOWN_CHARACTERS_MAX = 256;

    /** Converts the bounds to lower case, and rejects a range without names with {@link IllegalArgumentException}. */
    public NameRange {
        from = lowerCase(from);
        to = to.map(NameRange::lowerCase);
        if (to.isPresent() && to.get().compareTo(from) <= 0) {
            throw new IllegalArgumentException("the end of the range is '" + shown(to.get())
                    + "'; allowed: a name that sorts after its start '" + shown(from) + "'");
        }
    }

    /** Returns the range of the names that begin with the prefix. */
    public static NameRange ofPrefix(String prefix) {
        var from = lowerCase(prefix);
        for (var index = from.length() - 1; index >= 0; index--) {
            for (var next = from.charAt(index) + 1; next <= Character.MAX_VALUE; next++) {
                if (Character.toLowerCase((char) next) == next) {
                    return new NameRange(from, Optional.of(from.substring(0, index) + (char) next));
                }
            }
        }
        return new NameRange(from, Optional.empty());
    }

    /** Returns the form in which a name is compared: in lower case, and without the queue of {@code address::queue}. */
    public static String keyOf(String name) {
        var separator = name.indexOf("::");
        return lowerCase(separator < 0 ? name : name.substring(0, separator));
    }

    /** Converts each character by itself, so that the result for a prefix is a prefix of the result for a name. */
    private static String lowerCase(String name) {
        var characters = name.toCharArray();
        for (var index = 0; index < characters.length; index++) {
            characters[index] = Character.toLowerCase(characters[index]);
        }
        return new String(characters);
    }

    public boolean contains(String name) {
        var key = keyOf(name);
        return from.compareTo(key) <= 0 && endsAfter(key);
    }

    private boolean endsAfter(String key) {
        return to.isEmpty() || key.compareTo(to.get()) < 0;
    }

    /** Returns whether a name is in both ranges. */
    public boolean overlaps(NameRange other) {
        return endsAfter(other.from) && other.endsAfter(from);
    }

    /** Returns whether every name of the other range is in this one. */
    public boolean encloses(NameRange other) {
        return from.compareTo(other.from) <= 0 && (to.isEmpty() || !other.endsAfter(to.get()));
    }

    /** Returns the stored form, such as {@code orders~ordert}. It has only letters, digits and {@code ._-%~}. */
    public String text() {
        return escape(from) + "~" + escape(to.orElse(""));
    }

    private static String escape(String name) {
        var text = new StringBuilder();
        for (var index = 0; index < name.length(); index++) {
            var c = name.charAt(index);
            if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-') {
                text.append(c);
            } else {
                text.append('%').append(HexFormat.of().toHexDigits(c));
            }
        }
        return text.toString();
    }

    /** Parses the form that {@link #text} returns, or throws {@link IllegalArgumentException}. */
    public static NameRange parse(String text) {
        var bounds = text.split("~", -1);
        if (bounds.length != 2) {
            throw new IllegalArgumentException("invalid range of names '" + shown(text) + "'");
        }
        return new NameRange(
                unescape(bounds[0]), bounds[1].isEmpty() ? Optional.empty() : Optional.of(unescape(bounds[1])));
    }

    private static String unescape(String text) {
        return ESCAPED.matcher(text)
                .replaceAll(escaped ->
                        Matcher.quoteReplacement(String.valueOf((char) HexFormat.fromHexDigits(escaped.group(1)))));
    }

    private static String shown(String name) {
        return LineSanitizer.of(name, SHOWN_CHARACTERS_MAX);
    }

    /** Describes the range for users, for example as {@code names with prefix orders}. */
    @Override
    public String toString() {
        if (from.isEmpty()) {
            return to.map(end -> "names before " + shown(end)).orElse("all names");
        }
        return equals(ofPrefix(from))
                ? "names with prefix " + shown(from)
                : "names from " + shown(from)
                        + to.map(end -> " to " + shown(end)).orElse(" onward");
    }
}
