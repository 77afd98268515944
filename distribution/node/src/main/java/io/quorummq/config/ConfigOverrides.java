/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.ClusterConfiguration;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The command-line and environment settings that override the defaults in {@code broker.xml}. In increasing order of
 * precedence, they are the port offset, environment variables ({@code QUORUMMQ_CMQ_PORT} sets
 * {@code quorummq.cmq.port}), the port options, and {@code -D}.
 */
public record ConfigOverrides(PortSettings ports, Map<String, String> environment, Map<String, String> properties) {
    private static final String PREFIX = "QUORUMMQ_";
    /**
     * Environment variables that are not configuration overrides. In particular, secrets must not become system
     * properties.
     */
    private static final Set<String> OTHERS = Set.of(
            "QUORUMMQ_SECRET_ID",
            "QUORUMMQ_SECRET_KEY",
            "QUORUMMQ_HOME",
            "QUORUMMQ_INSTALLATION",
            "QUORUMMQ_JAVA_OPTS",
            "QUORUMMQ_DEBUG");

    private static final String ANY_FREE = "0";
    /**
     * The property that shifts the acceptor ports of a configuration migrated from Artemis, which has no port
     * placeholders.
     */
    private static final String OFFSET = "quorummq.acceptors.offset";

    /** Makes defensive copies of the maps. */
    public ConfigOverrides {
        environment = Map.copyOf(environment);
        properties = Map.copyOf(properties);
    }

    /** Returns the system properties to set before the instance's {@code broker.xml} is read. */
    public Map<String, String> systemProperties(InstanceDirectory home) {
        var result = explicitProperties();
        var placeholders = PortPlaceholders.of(home);
        var usual = defaultPorts(home, placeholders);
        if (ports.offset() != 0) {
            if (placeholders.hasPlainAcceptors()) {
                result.put(OFFSET, Integer.toString(ports.offset()));
            }
            usual.forEach((port, number) ->
                    result.computeIfAbsent(port.property(), property -> Integer.toString(ports.number(port, number))));
        }
        try (var free = new FreePortAllocator()) {
            for (var port : Port.values()) {
                var number = result.getOrDefault(port.property(), String.valueOf(usual.get(port)));
                if (ANY_FREE.equals(number)) {
                    requireMovable(port, usual);
                    result.put(port.property(), Integer.toString(free.next()));
                }
            }
        }
        return result;
    }

    /** Returns the configured number of a port; 0 means that a free port is chosen at each start. */
    public int port(InstanceDirectory home, Port port) {
        var number = explicitProperties()
                .getOrDefault(
                        port.property(),
                        String.valueOf(
                                defaultPorts(home, PortPlaceholders.of(home)).get(port)));
        try {
            return Integer.parseInt(number);
        } catch (NumberFormatException e) {
            throw new ConfigurationException(port.property() + "=" + number + " is not a valid port number", e);
        }
    }

    private Map<String, String> explicitProperties() {
        var result = new HashMap<String, String>();
        environment.forEach((name, value) -> {
            if (name.startsWith(PREFIX) && !OTHERS.contains(name)) {
                // Strip the line endings that an environment file from another operating system leaves in the value.
                result.put(name.toLowerCase(Locale.ROOT).replace('_', '.'), value.strip());
            }
        });
        ports.named().forEach((port, number) -> result.put(port.property(), Integer.toString(number)));
        result.putAll(properties);
        return result;
    }

    /**
     * Returns the default ports of the instance. The peer port is omitted in a multi-node cluster: the other nodes
     * connect to the port in their own configuration, so it cannot change automatically.
     */
    private static Map<Port, Integer> defaultPorts(InstanceDirectory home, PortPlaceholders placeholders) {
        var usual = placeholders.defaults();
        if (!Files.exists(home.cluster())) {
            return usual;
        }
        var cluster = ClusterConfiguration.read(home.cluster());
        if (cluster.others().isEmpty()) {
            usual.put(Port.RAFT, cluster.own().port());
        } else {
            usual.remove(Port.RAFT);
        }
        return usual;
    }

    private static void requireMovable(Port port, Map<Port, Integer> usual) {
        if (port == Port.RAFT && !usual.containsKey(port)) {
            throw new ConfigurationException(
                    port.option() + " 0: the other nodes connect to the port listed in their etc/cluster.properties;"
                            + " allowed: 1 to 65535");
        }
    }
}
