/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.jspecify.annotations.Nullable;

/**
 * Applies the host and port options of the command line to the acceptors of a plain Artemis configuration file, which
 * has no placeholders for them. Acceptors get the given host and any explicitly set ports; all other ports are shifted
 * by the port offset.
 */
public final class AcceptorOverrides {
    private static final int PORT_MAX = 65_535;

    private final UnaryOperator<@Nullable String> properties;

    /**
     * Creates an instance that reads the overrides from the given properties.
     *
     * @param properties returns the value of a system property, or null if it is unset
     */
    public AcceptorOverrides(UnaryOperator<@Nullable String> properties) {
        this.properties = properties;
    }

    static AcceptorOverrides ofThisProcess() {
        return new AcceptorOverrides(System::getProperty);
    }

    public void applyTo(Configuration artemis) {
        var moved = List.copyOf(artemis.getAcceptorConfigurations()).stream()
                .filter(acceptor -> acceptor.getParams().containsKey(TransportConstants.PORT_PROP_NAME))
                .toList();
        var offset = number("quorummq.acceptors.offset", 0);
        for (var acceptor : moved) {
            var params = acceptor.getParams();
            var host = properties.apply("quorummq.host");
            if (host != null) {
                params.put(TransportConstants.HOST_PROP_NAME, host);
            }
            var port = Integer.parseInt(String.valueOf(params.get(TransportConstants.PORT_PROP_NAME)));
            params.put(TransportConstants.PORT_PROP_NAME, port == 0 ? 0 : offsetPort(acceptor, port, offset));
        }
        assignPort(moved, "quorummq.core.port", words -> words.isEmpty() || words.contains("CORE"));
        assignPort(moved, "quorummq.amqp.port", List.of("AMQP")::equals);
        // Rebuild the set, because changing an acceptor's parameters changes its hash code.
        artemis.setAcceptorConfigurations(new LinkedHashSet<>(List.copyOf(artemis.getAcceptorConfigurations())));
    }

    private static int offsetPort(TransportConfiguration acceptor, int port, int offset) {
        var moved = port + offset;
        if (moved < 1 || moved > PORT_MAX) {
            throw new ConfigurationException("--port-offset " + offset + " moves acceptor '" + acceptor.getName()
                    + "' to port " + moved + "; allowed: 1 to " + PORT_MAX);
        }
        return moved;
    }

    /** Assigns the port in the given property, if it is set, to the first acceptor whose protocols match. */
    private void assignPort(List<TransportConfiguration> acceptors, String property, Predicate<List<String>> speaks) {
        if (properties.apply(property) == null) {
            return;
        }
        var acceptor = acceptors.stream()
                .filter(candidate -> speaks.test(AcceptorProtocols.listedProtocols(candidate)))
                .findFirst()
                .orElseThrow(() -> new ConfigurationException(
                        property + " is set, but broker.xml has no matching acceptor; use --port-offset instead"));
        acceptor.getParams().put(TransportConstants.PORT_PROP_NAME, number(property, 0));
    }

    private int number(String property, int usual) {
        var value = properties.apply(property);
        try {
            return value == null ? usual : Integer.parseInt(value.strip());
        } catch (NumberFormatException e) {
            throw new ConfigurationException(property + " is '" + value + "'; allowed: an integer", e);
        }
    }
}
