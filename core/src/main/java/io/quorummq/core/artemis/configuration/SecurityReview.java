/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.gateway.RedirectAddress;
import io.quorummq.core.artemis.gateway.TrustedProxies;
import io.quorummq.core.file.PropertiesFile.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.amqpBrokerConnectivity.AMQPBrokerConnectConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.settings.impl.HierarchicalObjectRepository;

/** Finds the transport options and permissions of a configuration that do not work as written, each with its file and line. */
public final class SecurityReview {
    private static final List<String> PERMISSIONS = List.of(
            Role.SEND_PERMISSION,
            Role.CONSUME_PERMISSION,
            Role.BROWSE_PERMISSION,
            Role.CREATE_ADDRESS_PERMISSION,
            Role.DELETE_ADDRESS_PERMISSION,
            Role.CREATE_DURABLE_QUEUE_PERMISSION,
            Role.DELETE_DURABLE_QUEUE_PERMISSION,
            Role.CREATE_NONDURABLE_QUEUE_PERMISSION,
            Role.DELETE_NONDURABLE_QUEUE_PERMISSION,
            Role.MANAGE_PERMISSION,
            Role.VIEW_PERMISSION,
            Role.EDIT_PERMISSION);

    private static final List<String> DEPRECATED_PERMISSIONS = List.of("createTempQueue", "deleteTempQueue");

    static final List<String> MATCHING_SETTINGS = List.of("security-setting", "address-setting");

    private static final Pattern PADDED = Pattern.compile("^\\p{IsWhite_Space}|\\p{IsWhite_Space}$");

    private final BrokerXml xml;
    private final List<Entry> properties;
    private final List<ConfigFinding> findings = new ArrayList<>();

    private SecurityReview(BrokerXml xml, BrokerProperties properties) {
        this.xml = xml;
        this.properties = properties.applied();
    }

    /**
     * Reviews the configuration. This opens the acceptors' key stores but no ports.
     *
     * @param artemis the configuration that was read from the two files
     */
    public static List<ConfigFinding> of(Configuration artemis, BrokerXml xml, BrokerProperties properties) {
        var review = new SecurityReview(xml, properties);
        artemis.getAcceptorConfigurations().forEach(review::acceptor);
        artemis.getConnectorConfigurations()
                .forEach((name, connector) -> review.tlsOptions(new Transport(Kind.CONNECTOR, name), connector));
        artemis.getAMQPConnection().forEach(review::brokerConnection);
        review.permissions();
        review.matches(artemis);
        return List.copyOf(review.findings);
    }

    private void acceptor(TransportConfiguration acceptor) {
        var transport = new Transport(Kind.ACCEPTOR, String.valueOf(acceptor.getName()));
        tlsOptions(transport, acceptor);
        proxyOptions(transport, acceptor);
        redirectOption(transport, acceptor);
        UnsupportedOption.findIn(
                acceptor, (option, text) -> findings.add(ConfigFinding.warning(describe(transport, option, text))));
        var probe = AcceptorProbe.of(acceptor);
        probe.failure()
                .ifPresent(failure -> findings.add(ConfigFinding.error(
                        place(transport, TransportConstants.KEYSTORE_PATH_PROP_NAME) + ": " + failure)));
        probe.defect()
                .ifPresent(defect -> findings.add(ConfigFinding.warning(
                        describe(transport, TransportConstants.KEYSTORE_PATH_PROP_NAME, defect))));
        var options = acceptor.getCombinedParams();
        for (var option : List.of("securityDomain", "saslLoginConfigScope")) {
            if (options.containsKey(option)) {
                var effect = option.equals("securityDomain") ? " applies only to external logins" : " has no effect";
                findings.add(ConfigFinding.warning(describe(
                        transport, option, option + effect + ": every credential can log in on every acceptor")));
            }
        }
    }

    private void redirectOption(Transport transport, TransportConfiguration acceptor) {
        var option = RedirectAddress.OPTION;
        try {
            if (RedirectAddress.of(acceptor).isPresent() && !AcceptorProtocols.serves(acceptor, "AMQP")) {
                findings.add(
                        ConfigFinding.warning(describe(transport, option, option + " has no effect without AMQP")));
            }
        } catch (ConfigurationException e) {
            findings.add(ConfigFinding.error(place(transport, option) + ": " + e.getMessage()));
        }
    }

    private void proxyOptions(Transport transport, TransportConfiguration acceptor) {
        var option = TrustedProxies.OPTION;
        try {
            if (TrustedProxies.of(acceptor).isEmpty()
                    && acceptor.getCombinedParams().containsKey(option)) {
                findings.add(ConfigFinding.error(
                        describe(transport, option, option + " has no effect without proxyProtocolEnabled=true")));
            }
        } catch (ConfigurationException e) {
            findings.add(ConfigFinding.error(place(transport, option) + ": " + e.getMessage()));
        }
    }

    private void brokerConnection(AMQPBrokerConnectConfiguration connection) {
        var transport = new Transport(Kind.BROKER_CONNECTION, String.valueOf(connection.getName()));
        try {
            connection.getTransportConfigurations().forEach(connector -> tlsOptions(transport, connector));
        } catch (Exception e) {
            // Do not report the exception: it would show the URI, which may contain a password.
            findings.add(ConfigFinding.error(describe(transport, "uri", "the uri is missing or malformed")));
        }
    }

    private void tlsOptions(Transport transport, TransportConfiguration configuration) {
        TlsOptions.mistakesIn(configuration)
                .forEach((option, text) -> findings.add(ConfigFinding.error(describe(transport, option, text))));
    }

    private void matches(Configuration artemis) {
        for (var kind : MATCHING_SETTINGS) {
            for (var setting : xml.elements(kind)) {
                paddedMatch(kind, setting.getAttribute("match"))
                        .ifPresent(
                                text -> findings.add(ConfigFinding.warning(SourceLocation.of(setting) + ": " + text)));
                invalidMatch(kind, setting.getAttribute("match"), artemis)
                        .ifPresent(text -> findings.add(ConfigFinding.error(SourceLocation.of(setting) + ": " + text)));
            }
        }
    }

    /** Describes the mistake if Artemis would not start with this match. */
    static Optional<String> invalidMatch(String kind, String match, Configuration artemis) {
        var literalMarkers =
                kind.equals("address-setting") && !match.isEmpty() ? artemis.getLiteralMatchMarkers() : null;
        try {
            new HierarchicalObjectRepository<String>(
                            artemis.getWildcardConfiguration(),
                            new HierarchicalObjectRepository.MatchModifier() {},
                            literalMarkers)
                    .addMatch(match, "");
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("match '" + match + "' is invalid: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    /** Returns a warning if the match begins or ends with a space, which Artemis takes as a part of the address. */
    static Optional<String> paddedMatch(String kind, String match) {
        return PADDED.matcher(match).find()
                ? Optional.of(kind + " match '" + match + "' begins or ends with a space, so it applies only to"
                        + " addresses that have this space")
                : Optional.empty();
    }

    private void permissions() {
        for (var permission : xml.elements("permission")) {
            unknownPermission(permission.getAttribute("type"))
                    .ifPresent(text -> findings.add(ConfigFinding.error(SourceLocation.of(permission) + ": " + text)));
        }
    }

    /** Describes the mistake if Artemis has no permission of this type. */
    static Optional<String> unknownPermission(String type) {
        return PERMISSIONS.contains(type) || DEPRECATED_PERMISSIONS.contains(type)
                ? Optional.empty()
                : Optional.of("unknown permission type '" + type + "' grants nothing; allowed: "
                        + String.join(", ", PERMISSIONS));
    }

    private String describe(Transport transport, String option, String text) {
        return place(transport, option) + ": " + transport.kind.element + " '" + transport.name + "': " + text;
    }

    /**
     * Returns the location of the property that sets the option, or else the location where the transport is defined.
     */
    private String place(Transport transport, String option) {
        return property(transport, "." + option)
                .or(() -> xml.elements(transport.kind.element).stream()
                        .filter(element -> element.getAttribute("name").equals(transport.name))
                        .findFirst()
                        .map(element -> SourceLocation.of(element).toString()))
                .or(() -> property(transport, ""))
                .orElse(xml.file().toString());
    }

    private Optional<String> property(Transport transport, String suffix) {
        var prefix = transport.kind.property + "." + transport.name + ".";
        return properties.stream()
                .filter(entry -> entry.name().replace("\"", "").startsWith(prefix)
                        && entry.name().endsWith(suffix))
                .reduce((earlier, later) -> later)
                .map(Entry::place);
    }

    private record Transport(Kind kind, String name) {}

    private enum Kind {
        ACCEPTOR("acceptor", "acceptorConfigurations"),
        CONNECTOR("connector", "connectorConfigurations"),
        BROKER_CONNECTION("amqp-connection", "AMQPConnections");

        private final String element;
        private final String property;

        Kind(String element, String property) {
            this.element = element;
            this.property = property;
        }
    }
}
