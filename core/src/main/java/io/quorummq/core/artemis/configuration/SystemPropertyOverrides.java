/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.apache.activemq.artemis.api.config.ActiveMQDefaultConfiguration.BROKER_PROPERTIES_SYSTEM_PROPERTY_NAME;

import java.util.List;
import org.apache.activemq.artemis.core.config.Configuration;

/**
 * Rejects system properties that Artemis would apply to its configuration when it starts. By then the node has already
 * checked the configuration and decided which permissions to enforce.
 */
public final class SystemPropertyOverrides {
    private SystemPropertyOverrides() {}

    /** One error for each such property of this process. Values are left out, because they may be passwords. */
    public static List<ConfigFinding> findings(Configuration artemis) {
        return System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.equals(BROKER_PROPERTIES_SYSTEM_PROPERTY_NAME)
                        || name.startsWith(artemis.getSystemPropertyPrefix()))
                .sorted()
                .map(name -> ConfigFinding.error("system property " + name
                        + ": its settings cannot be"
                        + " checked, and its permissions would not be enforced. Move the settings to"
                        + " etc/" + BrokerProperties.FILE + ", create the empty file etc/" + BrokerProperties.OPT_IN
                        + " and remove the system property"))
                .toList();
    }
}
