/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.XmlFile;
import java.io.IOException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The placeholders in a {@code broker.xml} that take a port number from a system property, such as
 * {@code ${quorummq.cmq.port:8080}}.
 */
final class PortPlaceholders {
    private static final Set<Port> ACCEPTORS = EnumSet.of(Port.CORE, Port.AMQP);

    private final String text;

    private PortPlaceholders(String text) {
        this.text = text;
    }

    static PortPlaceholders of(String text) {
        return new PortPlaceholders(text);
    }

    /** Reads the placeholders from an instance's configuration file. */
    static PortPlaceholders of(InstanceDirectory home) {
        try {
            return of(XmlFile.read(home.brokerXml()));
        } catch (IOException e) {
            throw new ConfigurationException(home.brokerXml() + " cannot be read: " + FileFailure.text(e), e);
        }
    }

    /** Returns the ports that apply when no property is set. Acceptors with hard-coded ports are omitted, and so is a relay port that follows the peer port. */
    Map<Port, Integer> defaults() {
        var defaults = new EnumMap<Port, Integer>(Port.class);
        for (var port : Port.values()) {
            var found = placeholder(port).matcher(text);
            if (found.find()) {
                defaults.put(port, number(port, found.toMatchResult()));
            } else if (!ACCEPTORS.contains(port) && port != Port.RELAY) {
                defaults.put(port, port.defaultNumber());
            }
        }
        return defaults;
    }

    /** Returns whether the acceptors have no placeholders through which a port offset could be applied. */
    boolean hasPlainAcceptors() {
        return ACCEPTORS.stream()
                .noneMatch(port -> placeholder(port).matcher(text).find());
    }

    /** Returns the configuration text with the given ports as the placeholder defaults. */
    String with(PortSettings ports) {
        var moved = text;
        for (var port : Port.values()) {
            moved = placeholder(port)
                    .matcher(moved)
                    .replaceAll(
                            found -> "\\${" + port.property() + ":" + ports.number(port, number(port, found)) + "}");
        }
        var relay = ports.named().get(Port.RELAY);
        var unset = "${" + Port.RELAY.property() + ":";
        return relay == null ? moved : moved.replace(unset + "}", unset + relay + "}");
    }

    private static int number(Port port, MatchResult found) {
        return PortSettings.checked(port, Long.parseLong(found.group(1)), "${" + port.property() + "} in broker.xml");
    }

    private static Pattern placeholder(Port port) {
        return Pattern.compile("\\$\\{" + Pattern.quote(port.property()) + ":(\\d{1,9})\\}");
    }
}
