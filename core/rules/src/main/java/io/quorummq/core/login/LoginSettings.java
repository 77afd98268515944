/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import io.quorummq.core.PluginProperties;
import java.time.Duration;
import java.util.Map;

/**
 * The settings of external logins.
 *
 * @param cacheTime how long a verification stays valid
 * @param timeout how long a verification may take, including its wait for a thread
 * @param threads the number of concurrent verifications of each kind
 */
public record LoginSettings(boolean isEnabled, Duration cacheTime, Duration timeout, int threads, RoleMapping mapping) {
    public static final String ENABLED_KEY = "external-logins";

    /** Artemis closes a connection whose first frame is held back for 10 seconds. */
    private static final int TIMEOUT_SECONDS_MAX = 8;

    /**
     * Reads the properties of a {@code <broker-plugin>} element.
     *
     * @throws ConfigurationException if a property is unknown or invalid
     */
    public static LoginSettings of(Class<?> plugin, Map<String, String> values) {
        var properties = new PluginProperties(plugin, values);
        var settings = new LoginSettings(
                properties.isTrue(ENABLED_KEY, false),
                properties.seconds("cache-seconds", Duration.ofSeconds(60), 2, 3600),
                properties.seconds("timeout-seconds", Duration.ofSeconds(5), 1, TIMEOUT_SECONDS_MAX),
                properties.integer("threads", 8, 1, 256),
                RoleMapping.of(properties, values.keySet()));
        properties.rejectUnknownKeys();
        return settings;
    }
}
