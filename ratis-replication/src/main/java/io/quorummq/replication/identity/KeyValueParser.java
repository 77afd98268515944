/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.LineSanitizer;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * Parses the {@code key=value} lines of a file or a request. Each key is consumed once, and any key that was not
 * consumed is rejected at the end. Keys are case-insensitive. Errors are {@link ConfigurationException}s that name the
 * source, the key and the value.
 */
final class KeyValueParser {
    private static final String VERSION = "version";
    private static final int SHOWN_CHARACTERS_MAX = 60;

    private final String source;
    /** The values that have not been consumed yet, by lower-case key. */
    private final Map<String, Value> left;

    /** A key and its value, as they were written. */
    private record Value(String key, String text) {}

    private KeyValueParser(String source, Map<String, Value> values) {
        this.source = source;
        this.left = values;
    }

    static KeyValueParser parse(String source, String text) {
        var values = new LinkedHashMap<String, Value>();
        for (var line : text.split("\\R", -1)) {
            var stripped = line.strip();
            if (stripped.isEmpty() || stripped.startsWith("#")) {
                continue;
            }
            var equals = stripped.indexOf('=');
            if (equals < 1) {
                throw new ConfigurationException(source + ": '" + abbreviate(stripped)
                        + "' is neither of the form key=value nor a comment starting with #");
            }
            var key = stripped.substring(0, equals).strip();
            var value = new Value(key, stripped.substring(equals + 1).strip());
            if (values.put(key.toLowerCase(Locale.ROOT), value) != null) {
                throw new ConfigurationException(source + ": " + abbreviate(key) + " appears twice");
            }
        }
        return new KeyValueParser(source, values);
    }

    /** Formats the values as text, preceded by the comment unless it is empty. */
    static String text(String comment, Map<String, String> values) {
        var text = new StringBuilder();
        if (!comment.isEmpty()) {
            text.append("# ").append(comment).append('\n');
        }
        values.forEach(
                (key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }

    /** Returns a new map that contains only the version entry, with which every file begins. */
    static Map<String, String> ofVersion(int version) {
        var values = new LinkedHashMap<String, String>();
        values.put(VERSION, Integer.toString(version));
        return values;
    }

    /** Consumes the version, and rejects text that was written by a newer release. */
    KeyValueParser upToVersion(int known) {
        int version = take(VERSION, "an integer of at least 1", Integer::parseInt);
        if (version > known) {
            throw new ConfigurationException(source + " was written by a newer version of QuorumMQ: its format is "
                    + version + ", but this version supports formats up to " + known);
        }
        if (version < 1) {
            throw invalidValue(VERSION, Integer.toString(version), "an integer of at least 1");
        }
        return this;
    }

    String text(String key) {
        return take(key, "any non-empty text", value -> {
            if (value.isEmpty()) {
                throw new IllegalArgumentException("empty");
            }
            return value;
        });
    }

    String label(String key) {
        return take(key, NodeLabel.ALLOWED, NodeLabel::checked);
    }

    UUID uuid(String key) {
        return take(key, "a uuid", UUID::fromString);
    }

    /**
     * Consumes a required value. If the reader function throws an illegal argument exception, the value is rejected as
     * not allowed.
     */
    <T> T take(String key, String allowed, Function<String, T> reader) {
        var value = left.remove(key);
        if (value == null) {
            throw new ConfigurationException(source + ": " + key + " is missing; allowed: " + allowed);
        }
        try {
            return reader.apply(value.text());
        } catch (IllegalArgumentException e) {
            throw invalidValue(key, value.text(), allowed);
        }
    }

    /** Consumes all values whose keys consist of the prefix and a node label, in their original order. */
    <T> Map<String, T> byLabel(String prefix, String allowed, Function<String, T> reader) {
        left.forEach((key, value) -> {
            if (key.startsWith(prefix) && !NodeLabel.isAllowed(key.substring(prefix.length()))) {
                throw new ConfigurationException(source + ": " + abbreviate(value.key())
                        + " does not contain a valid node label; allowed after " + prefix + ": " + NodeLabel.ALLOWED);
            }
        });
        return all(prefix, allowed, reader);
    }

    /**
     * Consumes all values whose keys begin with the prefix. Returns them in their original order, keyed by the rest of
     * the key.
     */
    <T> Map<String, T> all(String prefix, String allowed, Function<String, T> reader) {
        var result = new LinkedHashMap<String, T>();
        for (var key :
                left.keySet().stream().filter(key -> key.startsWith(prefix)).toList()) {
            result.put(key.substring(prefix.length()), take(key, allowed, reader));
        }
        return result;
    }

    /** Rejects any key that has not been consumed. */
    void rejectUnknownKeys() {
        for (var value : left.values()) {
            throw new ConfigurationException(source + ": unknown key " + abbreviate(value.key()));
        }
    }

    private ConfigurationException invalidValue(String key, String value, String allowed) {
        return new ConfigurationException(source + ": " + key + "=" + abbreviate(value) + "; allowed: " + allowed);
    }

    private static String abbreviate(String text) {
        return LineSanitizer.of(text, SHOWN_CHARACTERS_MAX);
    }
}
