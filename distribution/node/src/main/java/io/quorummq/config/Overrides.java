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
 * What the command line and the environment say against the defaults in {@code broker.xml}: later ones win of the port
 * offset, the environment ({@code QUORUMMQ_CMQ_PORT} is {@code quorummq.cmq.port}), the port options, and {@code -D}.
 */
public record Overrides(Ports ports, Map<String, String> environment, Map<String, String> properties) {
    private static final String PREFIX = "QUORUMMQ_";
    /** Variables that mean something else; secrets must not become system properties. */
    private static final Set<String> OTHERS = Set.of(
            "QUORUMMQ_SECRET_ID",
            "QUORUMMQ_SECRET_KEY",
            "QUORUMMQ_HOME",
            "QUORUMMQ_INSTALLATION",
            "QUORUMMQ_JAVA_OPTS",
            "QUORUMMQ_DEBUG");

    private static final String ANY_FREE = "0";
    /** Moves the acceptors of a file of Artemis, which have no placeholders. */
    private static final String OFFSET = "quorummq.acceptors.offset";

    /** Copies the maps. */
    public Overrides {
        environment = Map.copyOf(environment);
        properties = Map.copyOf(properties);
    }

    /** The system properties to set before this home's {@code broker.xml} is read. */
    public Map<String, String> systemProperties(Home home) {
        var result = named();
        var placeholders = PortPlaceholders.of(home);
        var usual = usual(home, placeholders);
        if (ports.offset() != 0) {
            if (placeholders.hasPlainAcceptors()) {
                result.put(OFFSET, Integer.toString(ports.offset()));
            }
            usual.forEach((port, number) ->
                    result.computeIfAbsent(port.property(), property -> Integer.toString(ports.number(port, number))));
        }
        try (var free = new FreePorts()) {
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

    /** Where a port of this home is; 0: anywhere, newly chosen at each start. */
    public int port(Home home, Port port) {
        var number = named().getOrDefault(
                        port.property(),
                        String.valueOf(usual(home, PortPlaceholders.of(home)).get(port)));
        try {
            return Integer.parseInt(number);
        } catch (NumberFormatException e) {
            throw new ConfigurationException(port.property() + "=" + number + " is not a valid port number", e);
        }
    }

    private Map<String, String> named() {
        var result = new HashMap<String, String>();
        environment.forEach((name, value) -> {
            if (name.startsWith(PREFIX) && !OTHERS.contains(name)) {
                // a file of variables from another system leaves its line ends
                result.put(name.toLowerCase(Locale.ROOT).replace('_', '.'), value.strip());
            }
        });
        ports.named().forEach((port, number) -> result.put(port.property(), Integer.toString(number)));
        result.putAll(properties);
        return result;
    }

    /** The others look for a node where their files say, so its port between nodes cannot move by itself. */
    private static Map<Port, Integer> usual(Home home, PortPlaceholders placeholders) {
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
