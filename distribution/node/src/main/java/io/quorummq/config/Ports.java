/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import java.util.EnumMap;
import java.util.Map;

/**
 * The ports of a node as the command line gives them.
 *
 * @param offset added to every usual port that is not named
 * @param named taken as they are; 0 is any free one
 */
public record Ports(int offset, Map<Port, Integer> named) {
    /** Those of a command line that says nothing of ports. */
    public static final Ports USUAL = movedBy(0);

    private static final int PORT_MAX = 65535;

    /** Copies the map; refuses what is no port. */
    public Ports {
        named = Map.copyOf(named);
        named.forEach((port, number) -> checked(port, number, port.option()));
    }

    /** All usual ones, this much higher. */
    public static Ports movedBy(int offset) {
        return new Ports(offset, Map.of());
    }

    /** Those of a further node on the same machine: each this much higher. */
    Ports onNode(int index) {
        var higher = new EnumMap<Port, Integer>(Port.class);
        named.forEach((port, number) -> higher.put(port, number == 0 ? 0 : number + index));
        return new Ports(offset + index, higher);
    }

    /** What to add to the command line of a home whose files cannot say where its ports are; they do say it of the one between nodes. */
    public String optionsFor(Home home) {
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

    /** Where a port is that would be at the usual number; refuses an offset that leads nowhere. */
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

    /** Refuses what is no port. */
    static int checked(Port port, long number, String source) {
        if (number < 0 || number > PORT_MAX) {
            throw new ConfigurationException(source + " sets the " + port.title() + " port to " + number
                    + "; allowed: 1 to " + PORT_MAX + ", or 0 for any free port");
        }
        return (int) number;
    }
}
