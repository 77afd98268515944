/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Reads the properties of one {@code <broker-plugin>} of {@code broker.xml} one by one, and remembers which keys there are. A blank
 * property counts as not set; what cannot be used is refused with a {@link ConfigurationException} that names it.
 */
public final class PluginProperties {
    private final String plugin;
    private final Map<String, String> values;
    private final TreeSet<String> known = new TreeSet<>();

    public PluginProperties(Class<?> plugin, Map<String, String> values) {
        this.plugin = plugin.getName();
        this.values = values;
    }

    public Optional<String> text(String key) {
        known.add(key);
        return Optional.ofNullable(values.get(key)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** What stands between the commas. */
    public List<String> list(String key) {
        return text(key).stream()
                .flatMap(value -> Arrays.stream(value.split(",", -1)))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    /** Both bounds are allowed. */
    public long number(String key, long usual, long min, long max) {
        var value = text(key);
        if (value.isEmpty()) {
            return usual;
        }
        var allowed = max == Long.MAX_VALUE ? "an integer of at least " + min : min + " to " + max;
        try {
            var number = Long.parseLong(value.get());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new ConfigurationException(refusal(key, value.get(), allowed), e);
        }
        throw new ConfigurationException(refusal(key, value.get(), allowed));
    }

    /** Both bounds are allowed. */
    public int integer(String key, int usual, int min, int max) {
        return (int) number(key, usual, min, max);
    }

    /** Both bounds are allowed. */
    public Duration seconds(String key, Duration usual, long min, long max) {
        return Duration.ofSeconds(number(key, usual.toSeconds(), min, max));
    }

    public boolean isTrue(String key, boolean usual) {
        var value = text(key).orElse(Boolean.toString(usual));
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new ConfigurationException(refusal(key, value, "true or false"));
        };
    }

    /** The one line that says what is wrong with a property and what would be right. */
    public String refusal(String key, String value, String allowed) {
        return "property '" + key + "' of " + plugin + " is '" + value + "'; allowed: " + allowed;
    }

    /** To be called when all keys were read: another one is a mistake in writing. */
    public void refuseUnknown() {
        for (var key : values.keySet()) {
            if (!known.contains(key)) {
                throw new ConfigurationException("unknown property '" + key + "' of " + plugin + "; allowed: " + known);
            }
        }
    }
}
