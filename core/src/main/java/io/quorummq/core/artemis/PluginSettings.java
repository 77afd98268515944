/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import java.util.Map;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.utils.XMLUtil;

/**
 * Base class for a {@code <broker-plugin>} element in {@code broker.xml} that only carries settings. QuorumMQ reads the
 * settings and wires up the components itself, including on nodes where no engine runs; the engine never invokes the
 * plugin. Subclasses must be public and have a public no-argument constructor.
 */
public abstract class PluginSettings implements ActiveMQServerPlugin {
    private Map<String, String> properties = Map.of();

    @Override
    public final void init(Map<String, String> values) {
        properties = Map.copyOf(values);
    }

    public final Map<String, String> properties() {
        return properties;
    }

    /**
     * Returns the default properties, which apply when the file has no such element. They match the element in a newly
     * created instance directory, including its placeholders.
     */
    protected Map<String, String> defaults() {
        return Map.of();
    }

    /**
     * Returns whether this element marks a file as QuorumMQ's own, whose acceptors take their ports from placeholders. An
     * element that only turns on a feature does not, so adding it to a migrated file moves no acceptor.
     */
    public boolean marksOwnFile() {
        return true;
    }

    public final Map<String, String> resolvedDefaults() {
        return defaults().entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, property -> XMLUtil.replaceSystemPropsInString(property.getValue())));
    }
}
