/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.util.List;

/**
 * A pattern that matches routing keys. {@code *} matches exactly one word, and {@code #} matches zero or more words.
 */
public final class BindingKey {
    private final String value;
    private final List<String> words;

    public BindingKey(String value) {
        this.value = value;
        this.words = RoutingKey.words(value);
    }

    /** Returns whether the routing key matches this pattern. An empty key has no words. */
    public boolean matches(String key) {
        var given = key.isEmpty() ? List.<String>of() : RoutingKey.words(key);
        // Element i is true if the pattern's words so far match the first i words of the key.
        var reached = new boolean[given.size() + 1];
        reached[0] = true;
        for (var word : words) {
            var next = new boolean[reached.length];
            var anyBefore = false;
            for (var i = 0; i < reached.length; i++) {
                anyBefore |= reached[i];
                next[i] = word.equals("#")
                        ? anyBefore
                        : i > 0 && reached[i - 1] && (word.equals("*") || word.equals(given.get(i - 1)));
            }
            reached = next;
        }
        return reached[given.size()];
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BindingKey key && key.value.equals(value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return value;
    }
}
