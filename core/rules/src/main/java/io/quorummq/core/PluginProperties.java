/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Reads the properties of a {@code <broker-plugin>} element in {@code broker.xml} and tracks which keys are known. A
 * blank property is treated as unset. An invalid value causes a {@link ConfigurationException} that names the property.
 */
public final class PluginProperties {
    private final String plugin;
    private final Map<String, String> values;
    private final TreeSet<String> known = new TreeSet<>();
    private final TreeSet<String> removed = new TreeSet<>();

    public PluginProperties(Class<?> plugin, Map<String, String> values) {
        this(plugin.getName(), values);
    }

    /** Reads the element with the given class name. */
    public PluginProperties(String plugin, Map<String, String> values) {
        this.plugin = plugin;
        this.values = values;
    }

    public Optional<String> text(String key) {
        known.add(key);
        return Optional.ofNullable(values.get(key)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** Returns the non-empty items of a comma-separated list. */
    public List<String> list(String key) {
        return text(key).stream()
                .flatMap(value -> Arrays.stream(value.split(",", -1)))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    /** Returns a long property, or the default if it is unset. Both bounds are inclusive. */
    public long number(String key, long usual, long min, long max) {
        return number(
                key, usual, min, max, max == Long.MAX_VALUE ? "an integer of at least " + min : min + " to " + max);
    }

    /** Works like {@link #integer}, but also accepts {@code none}, for which it returns {@link Integer#MAX_VALUE}. */
    public int limit(String key, int usual, int min, int max) {
        return text(key).filter("none"::equals).isPresent()
                ? Integer.MAX_VALUE
                : (int) number(key, usual, min, max, min + " to " + max + ", or none");
    }

    private long number(String key, long usual, long min, long max, String allowed) {
        var value = text(key);
        if (value.isEmpty()) {
            return usual;
        }
        try {
            var number = Long.parseLong(value.get());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new ConfigurationException(invalidValueMessage(key, value.get(), allowed), e);
        }
        throw new ConfigurationException(invalidValueMessage(key, value.get(), allowed));
    }

    /** Returns an int property, or the default if it is unset. Both bounds are inclusive. */
    public int integer(String key, int usual, int min, int max) {
        return (int) number(key, usual, min, max);
    }

    /** Returns a duration given in seconds, or the default if it is unset. Both bounds are inclusive. */
    public Duration seconds(String key, Duration usual, long min, long max) {
        return Duration.ofSeconds(number(key, usual.toSeconds(), min, max));
    }

    public boolean isTrue(String key, boolean usual) {
        var value = text(key).orElse(Boolean.toString(usual));
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new ConfigurationException(invalidValueMessage(key, value, "true or false"));
        };
    }

    /**
     * Accounts for a property that no longer exists. It is ignored if it has the value that now always applies.
     *
     * @param advice says what applies instead of the other value
     */
    public void removed(String key, String permanentValue, String advice) {
        var value = values.getOrDefault(key, "").strip();
        if (!value.isEmpty() && !value.equals(permanentValue)) {
            throw new ConfigurationException("property '" + key + "' of " + plugin + " is '" + value
                    + "', which is no longer supported: delete it. " + advice);
        }
        removed.add(key);
    }

    /** Returns a one-line error message that names the property, its invalid value and the allowed values. */
    public String invalidValueMessage(String key, String value, String allowed) {
        return "property '" + key + "' of " + plugin + " is '" + value + "'; allowed: " + allowed;
    }

    /**
     * Rejects any key that has not been read, because it is probably a typo. Call this after reading all known keys.
     */
    public void rejectUnknownKeys() {
        for (var key : values.keySet()) {
            if (!known.contains(key) && !removed.contains(key)) {
                throw new ConfigurationException("unknown property '" + key + "' of " + plugin + "; allowed: " + known);
            }
        }
    }
}
