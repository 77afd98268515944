/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A {@code <broker-plugin>} element that names a user's class.
 *
 * @param repeatedKeys the keys that the element has more than once, of which the settings hold the last value
 * @param isArtemis whether it is an Artemis plugin, which Artemis itself creates and calls
 */
public record PluginDeclaration(
        String className, Map<String, String> settings, List<String> repeatedKeys, boolean isArtemis) {
    /** Copies the settings. */
    public PluginDeclaration {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        repeatedKeys = List.copyOf(repeatedKeys);
    }
}
