/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication;

import io.quorummq.core.artemis.PluginSettings;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import java.util.HashMap;
import java.util.Map;

/** The broker plugin through which {@link ReplicationSettings} are configured in {@code broker.xml}. */
public final class ReplicationPlugin extends PluginSettings {
    /** The key for the number of shards of a new cluster. */
    public static final String INITIAL_SHARDS = "initial-shards";

    static final String RELAY_PORT = "relay-port";

    /**
     * Returns the properties of this plugin in the given configuration. The system property for the relay port also
     * applies to a file that was created without that key.
     */
    public static Map<String, String> propertiesIn(BrokerConfiguration configuration) {
        var plugin = new ReplicationPlugin();
        var properties = new HashMap<>(configuration.pluginSettings(plugin));
        properties.computeIfAbsent(RELAY_PORT, plugin.resolvedDefaults()::get);
        return properties;
    }

    @Override
    protected Map<String, String> defaults() {
        return Map.of(
                "port",
                "${quorummq.raft.port:}",
                RELAY_PORT,
                "${quorummq.relay.port:}",
                "election-timeout-millis",
                "${quorummq.raft.election.timeout.millis:500}",
                "checkpoint-interval-seconds",
                "${quorummq.raft.checkpoint.interval.seconds:60}");
    }
}
