/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.hardening;

import io.quorummq.admin.AdminPlugin;
import io.quorummq.admin.AdminSettings;
import io.quorummq.config.HostName;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.TrialMode;
import io.quorummq.core.artemis.LoginPlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import io.quorummq.core.artemis.configuration.TrustSettings;
import io.quorummq.core.artemis.gateway.TrustedProxies;
import io.quorummq.core.artemis.login.JaasDomains;
import io.quorummq.core.artemis.login.LoginModuleEntry;
import io.quorummq.core.login.LoginSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.TlsFiles;
import io.quorummq.rest.CmqBridge;
import io.quorummq.rest.transport.ListenEndpoint;
import io.quorummq.rest.transport.RestSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what a configuration exposes to other machines. It resolves no host names and opens no connections. */
final class NetworkExposure {
    /** Loopback, and the address at which cloud machines obtain their credentials. */
    private static final List<String> SENSITIVE_ADDRESSES = List.of("127.0.0.1", "::1", "169.254.169.254");

    private static final Pattern PLAIN_URL =
            Pattern.compile("(?i)\\b(?:ldap|http)://(?:[^/\\s]*@)?(\\[[^]]*]|[^:/\\s]+)");

    private final InstanceDirectory home;
    private final BrokerConfiguration configuration;
    private final RestSettings rest;
    private final AdminSettings admin;

    NetworkExposure(InstanceDirectory home, BrokerConfiguration configuration) {
        this.home = home;
        this.configuration = configuration;
        rest = RestSettings.of(configuration.pluginSettings(new CmqBridge()), MemoryBudget.ofThisProcess());
        admin = AdminSettings.of(configuration.pluginSettings(new AdminPlugin()));
    }

    boolean acceptsRemoteClients() {
        return Stream.concat(
                        configuration.acceptors().stream().map(Acceptor::host),
                        rest.endpoints().stream().map(ListenEndpoint::host))
                .anyMatch(NetworkExposure::isRemote);
    }

    Stream<String> plainAcceptors() {
        return configuration.acceptors().stream()
                .filter(acceptor -> !acceptor.isTls() && isRemote(acceptor.host()))
                .map(acceptor -> describe(acceptor) + " has no TLS");
    }

    Stream<String> plainHttpEndpoints() {
        return rest.endpoints().stream()
                .filter(endpoint -> !endpoint.tls() && isRemote(endpoint.host()))
                .map(endpoint -> "CmqBridge listens on " + endpoint.host() + ":" + endpoint.port() + " without TLS");
    }

    Stream<String> plaintextRestLogins() {
        if (TrialMode.isEnabled()) {
            return Stream.of(TrialMode.VARIABLE + " is true");
        }
        return rest.restAllowsPlaintext() ? Stream.of("rest-allow-plaintext of CmqBridge is true") : Stream.empty();
    }

    Stream<String> nodesWithoutTls(ClusterConfiguration cluster) {
        var certificate = home.tls().resolve(TlsFiles.CERTIFICATE);
        var isOnNetwork = cluster.nodes().values().stream().anyMatch(node -> isRemote(node.host()));
        return isOnNetwork && !Files.exists(certificate) ? Stream.of(certificate + " is missing") : Stream.empty();
    }

    Stream<String> publicMetrics() {
        return admin.areMetricsPublic() && isRemote(admin.host())
                ? Stream.of("/metrics on " + admin.host() + ":" + admin.port() + " needs no login")
                : Stream.empty();
    }

    Stream<String> openWireAcceptors() {
        return configuration.acceptorsOf("OPENWIRE").stream()
                .filter(acceptor -> isRemote(acceptor.host()))
                .map(acceptor -> describe(acceptor) + " serves OpenWire");
    }

    Stream<String> unrestrictedProxies() {
        return new TrustSettings(configuration)
                .acceptorsTrustingEveryProxy().stream()
                        .map(name -> "acceptor '" + name + "' has every address in " + TrustedProxies.OPTION);
    }

    Stream<String> unverifiedBrokers() {
        return new TrustSettings(configuration)
                .connectors().stream()
                        .filter(connector -> !connector.isVerified() && isRemote(connector.host()))
                        .map(connector -> "the connection '" + connector.name() + "' to " + connector.host()
                                + " has no TLS or does not verify the certificate");
    }

    Stream<String> sensitivePushTargets() {
        return SENSITIVE_ADDRESSES.stream()
                .filter(literal -> rest.push().allowedNetworks().contains(address(literal)))
                .map(literal -> "push-allowed-networks of CmqBridge includes " + literal);
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(literal + " is not an IP address", e);
        }
    }

    Stream<String> plainDirectoryServers() {
        var ofPermissions = new TrustSettings(configuration)
                .permissionServerUrls().stream()
                        .flatMap(NetworkExposure::plainHostsIn)
                        .map(host -> "<security-setting-plugin>: " + host + " is reached without TLS");
        return Stream.concat(plainLoginServers(), ofPermissions);
    }

    private Stream<String> plainLoginServers() {
        var settings = LoginSettings.of(LoginPlugin.class, configuration.pluginSettings(new LoginPlugin()));
        return settings.isEnabled()
                ? new JaasDomains(configuration, home.directory())
                        .modules().stream().flatMap(NetworkExposure::plainServersOf)
                : Stream.empty();
    }

    private static Stream<String> plainServersOf(LoginModuleEntry module) {
        var options = module.entry().getOptions();
        if ("ssl".equals(options.get("connectionProtocol"))) {
            return Stream.empty();
        }
        return Stream.of("connectionURL", "provider")
                .flatMap(option -> plainHostsIn(Objects.toString(options.get(option), "")))
                .map(host -> module.describe(host + " is reached without TLS"));
    }

    private static Stream<String> plainHostsIn(String urls) {
        return PLAIN_URL.matcher(urls).results().map(url -> url.group(1)).filter(NetworkExposure::isRemote);
    }

    private static String describe(Acceptor acceptor) {
        return "acceptor '" + acceptor.name() + "' on " + acceptor.host() + ":" + acceptor.port();
    }

    private static boolean isRemote(String host) {
        return !new HostName(host.replace("[", "").replace("]", "")).isLoopback();
    }
}
