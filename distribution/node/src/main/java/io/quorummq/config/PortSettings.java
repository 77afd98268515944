/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import java.util.EnumMap;
import java.util.Map;

/**
 * The port options of a node, as given on the command line.
 *
 * @param offset added to the default of every port that is not set explicitly
 * @param named the explicitly set ports, which are used as given; 0 means any free port
 */
public record PortSettings(int offset, Map<Port, Integer> named) {
    /** The default ports, used when the command line has no port options. */
    public static final PortSettings USUAL = withOffset(0);

    private static final int PORT_MAX = 65535;

    /** Copies the map and rejects invalid port numbers. */
    public PortSettings {
        named = Map.copyOf(named);
        named.forEach((port, number) -> checked(port, number, port.option()));
    }

    /** Returns the default ports shifted by the given offset. */
    public static PortSettings withOffset(int offset) {
        return new PortSettings(offset, Map.of());
    }

    /** Returns the ports of an additional node on the same machine, each increased by the node's index. */
    PortSettings onNode(int index) {
        var higher = new EnumMap<Port, Integer>(Port.class);
        named.forEach((port, number) -> higher.put(port, number == 0 ? 0 : number + index));
        return new PortSettings(offset + index, higher);
    }

    /**
     * Returns the command-line options needed for an instance whose configuration has no port placeholders. The peer
     * port is omitted, because the configuration files always contain it.
     */
    public String optionsFor(InstanceDirectory home) {
        if (!PortPlaceholders.of(home).hasPlainAcceptors()) {
            return "";
        }
        var words = new StringBuilder(offset == 0 ? "" : " --port-offset " + offset);
        for (var port : Port.values()) {
            if (port != Port.RAFT && named.containsKey(port)) {
                words.append(' ').append(port.option()).append(' ').append(named.get(port));
            }
        }
        return words.toString();
    }

    /** Returns the effective number of a port with the given default. Fails if the offset moves it out of range. */
    int number(Port port, int usual) {
        var number = named.get(port);
        if (number != null || usual == 0) {
            return number == null ? 0 : number;
        }
        var moved = (long) usual + offset;
        if (moved < 1 || moved > PORT_MAX) {
            throw new ConfigurationException("--port-offset " + offset + " sets the " + port.title() + " port to "
                    + moved + "; allowed: 1 to " + PORT_MAX + ", or set this port with " + port.option());
        }
        return (int) moved;
    }

    /** Validates and returns a port number. */
    static int checked(Port port, long number, String source) {
        if (number < 0 || number > PORT_MAX) {
            throw new ConfigurationException(source + " sets the " + port.title() + " port to " + number
                    + "; allowed: 1 to " + PORT_MAX + ", or 0 for any free port");
        }
        return (int) number;
    }
}
