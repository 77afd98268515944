/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.gateway.TrustedProxies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.config.ActiveMQDefaultConfiguration;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.server.impl.LegacyLDAPSecuritySettingPlugin;

/** Tells code outside the engine which parties a configuration trusts without a credential. */
public final class TrustSettings {
    private final Configuration artemis;

    /**
     * An endpoint of another broker that bridges, federation or mirroring can connect to.
     *
     * @param isVerified whether the connection uses TLS and checks both the certificate and the host name
     */
    public record Connector(String name, String host, boolean isVerified) {}

    public TrustSettings(BrokerConfiguration configuration) {
        artemis = configuration.artemis();
    }

    /** Returns whether Artemis' cluster user has a configured password instead of a random one. */
    public boolean hasClusterPassword() {
        return !ActiveMQDefaultConfiguration.getDefaultClusterPassword().equals(artemis.getClusterPassword());
    }

    /** Returns the names of the acceptors that accept a header of the PROXY protocol from every source. */
    public List<String> acceptorsTrustingEveryProxy() {
        return artemis.getAcceptorConfigurations().stream()
                .filter(acceptor -> TrustedProxies.of(acceptor)
                        .filter(TrustedProxies::includeEverySource)
                        .isPresent())
                .map(TransportConfiguration::getName)
                .toList();
    }

    /** Returns the URLs of the LDAP servers that supply permissions, unless their plugin forces TLS for any URL. */
    public List<String> permissionServerUrls() {
        return artemis.getSecuritySettingPlugins().stream()
                .filter(LegacyLDAPSecuritySettingPlugin.class::isInstance)
                .map(LegacyLDAPSecuritySettingPlugin.class::cast)
                .filter(plugin -> !"ssl".equals(plugin.getConnectionProtocol()))
                .map(LegacyLDAPSecuritySettingPlugin::getConnectionURL)
                .toList();
    }

    /**
     * Returns the connectors and the endpoints of the AMQP broker connections.
     *
     * @throws ConfigurationException if the URI of a broker connection is malformed
     */
    public List<Connector> connectors() {
        var connectors = new ArrayList<Connector>();
        artemis.getConnectorConfigurations().forEach((name, transport) -> connectors.add(connector(name, transport)));
        for (var connection : artemis.getAMQPConnection()) {
            var name = String.valueOf(connection.getName());
            try {
                connection
                        .getTransportConfigurations()
                        .forEach(transport -> connectors.add(connector(name, transport)));
            } catch (Exception e) {
                // The exception would show the URI, which may contain a password.
                throw new ConfigurationException("amqp-connection '" + name + "': the uri is missing or malformed");
            }
        }
        return connectors;
    }

    private static Connector connector(String name, TransportConfiguration transport) {
        var options = transport.getCombinedParams();
        return new Connector(
                name,
                String.valueOf(options.getOrDefault(TransportConstants.HOST_PROP_NAME, "localhost")),
                isTrue(options, TransportConstants.SSL_ENABLED_PROP_NAME, false)
                        && isTrue(options, "verifyHost", true)
                        && !isTrue(options, "trustAll", false));
    }

    private static boolean isTrue(Map<String, Object> options, String name, boolean usual) {
        return Boolean.parseBoolean(String.valueOf(options.getOrDefault(name, usual)));
    }
}
