/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.PluginProperties;
import io.quorummq.rest.transport.ClientTrustStore;
import io.quorummq.rest.transport.HttpsTls;
import io.quorummq.rest.transport.ListenEndpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of the admin port, which serves health checks, metrics and the console. They are read from the properties of
 * {@link AdminPlugin}.
 *
 * @param https an optional second port with TLS
 * @param session how long a console login lasts
 * @param areMetricsPublic whether metrics are served without authentication
 */
public record AdminSettings(String host, int port, Optional<Https> https, Duration session, boolean areMetricsPublic) {
    private static final Duration USUAL_SESSION = Duration.ofHours(8);

    /** The settings that apply if {@code broker.xml} does not specify any. */
    public static final AdminSettings DEFAULT = new AdminSettings("127.0.0.1", 9090);

    /** Creates settings without TLS. */
    public AdminSettings(String host, int port) {
        this(host, port, Optional.empty(), USUAL_SESSION, true);
    }

    /** Parses the settings from plugin properties. Unknown keys and invalid ports are rejected. */
    public static AdminSettings of(Map<String, String> properties) {
        var read = new PluginProperties(AdminPlugin.class, properties);
        var host = read.text("host").orElse(DEFAULT.host);
        var settings = new AdminSettings(
                host,
                read.integer("port", DEFAULT.port, 1, 65_535),
                https(read, host),
                read.seconds(
                        "session-seconds",
                        USUAL_SESSION,
                        60,
                        Duration.ofDays(30).toSeconds()),
                read.isTrue("public-metrics", true));
        read.rejectUnknownKeys();
        return settings;
    }

    private static Optional<Https> https(PluginProperties read, String host) {
        var keyStore = read.text("key-store");
        var password = read.text("key-store-password");
        var clients = ClientTrustStore.of(read, AdminPlugin.class.getName());
        if (read.text("https-port").isEmpty()) {
            return Optional.empty();
        }
        if (keyStore.isEmpty() || password.isEmpty()) {
            throw new ConfigurationException(
                    "'https-port' needs 'key-store' and 'key-store-password' of " + AdminPlugin.class.getName());
        }
        var endpoint = new ListenEndpoint(true, host, read.integer("https-port", 0, 0, 65_535));
        return Optional.of(new Https(endpoint, Path.of(keyStore.get()), password.get(), clients));
    }

    /** A TLS port, the PKCS12 key store with its certificate, and the authorities of its clients' certificates. */
    public record Https(ListenEndpoint endpoint, Path keyStore, String password, Optional<ClientTrustStore> clients) {
        /** Loads the key store. Throws {@link io.quorummq.rest.transport.EndpointException} if it cannot be used. */
        public HttpsTls tls() {
            return new HttpsTls("admin", "the admin HTTPS port", endpoint, keyStore, password, clients.orElse(null));
        }

        /** Returns a description that omits the password. */
        @Override
        public String toString() {
            return "Https[" + endpoint + "]";
        }
    }
}
