/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.tls.ServerKeys;
import io.quorummq.core.tls.TlsMaterial;
import io.quorummq.core.tls.TlsReloader;
import io.quorummq.core.tls.TlsSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/**
 * Gives each new HTTPS connection the newest usable version of a PKCS12 key store. Jetty's own reloading is not used,
 * because a broken file would leave it without any certificate.
 */
public final class HttpsTls {
    private final TlsReloader<SslContextFactory.Server> reloader;

    /**
     * Loads the key store.
     *
     * @param id the listener's identifier in metrics
     * @param name the listener's name in messages
     * @param endpoint an endpoint that uses the key store, for the error message
     * @param clients if present, clients are asked for a certificate, but may connect without one
     * @throws EndpointException if the key store or the trust store cannot be loaded
     */
    public HttpsTls(
            String id,
            String name,
            ListenEndpoint endpoint,
            Path keyStore,
            String password,
            @Nullable ClientTrustStore clients) {
        reloader = new TlsReloader<>(new KeyStoreFile(id, name, keyStore, password, clients));
        if (reloader.current().isEmpty()) {
            throw new EndpointException(endpoint, reloader.failure().orElseThrow());
        }
    }

    /** Returns the verified certificate chain of the request's client, which is empty if it presented none. */
    public static List<X509Certificate> clientCertificates(Request request) {
        var session =
                request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
        var chain = session == null ? null : session.peerCertificates();
        return chain == null ? List.of() : List.of(chain);
    }

    /** Creates the factory for one connector. */
    public SslContextFactory.Server newContextFactory() {
        var factory = new SslContextFactory.Server() {
            @Override
            public SSLEngine newSSLEngine() {
                return current().newSSLEngine();
            }

            @Override
            public SSLEngine newSSLEngine(String host, int port) {
                return current().newSSLEngine(host, port);
            }
        };
        // Jetty would otherwise build a default context when it starts the factory.
        factory.setSslContext(current().getSslContext());
        return factory;
    }

    private SslContextFactory.Server current() {
        return reloader.current().orElseThrow();
    }

    /** Returns the object that must be checked periodically for a changed file. */
    public TlsReloader<?> reloader() {
        return reloader;
    }

    private record KeyStoreFile(
            String id,
            String name,
            Path file,
            String password,
            @Nullable ClientTrustStore clients) implements TlsSource<SslContextFactory.Server> {
        @Override
        public List<Path> files() {
            return clients == null ? List.of(file) : List.of(file, clients.file());
        }

        @Override
        public TlsMaterial<SslContextFactory.Server> load() {
            var factory = new SslContextFactory.Server();
            factory.setKeyStoreType("PKCS12");
            if (clients != null) {
                factory.setTrustStore(authorities(clients));
                factory.setWantClientAuth(true);
            }
            try {
                factory.setKeyStorePath(file.toString());
                factory.setKeyStorePassword(password);
                factory.start();
                var keys = ServerKeys.in(factory.getKeyStore(), null, factory.getKeyStorePassword());
                return new TlsMaterial<>(
                        factory, keys.certificates(), keys.defect().map(this::describe));
            } catch (Exception e) {
                throw new ConfigurationException(
                        describe(Objects.toString(e.getMessage(), "the file is corrupt or has a different format")), e);
            }
        }

        private static KeyStore authorities(ClientTrustStore clients) {
            try (var in = Files.newInputStream(clients.file())) {
                var store = KeyStore.getInstance("PKCS12");
                store.load(in, clients.password().toCharArray());
                if (store.size() == 0) {
                    throw new ConfigurationException("trust store " + clients
                            + ": it has no trusted certificate; add one with 'keytool -importcert'");
                }
                return store;
            } catch (IOException e) {
                throw new ConfigurationException("trust store " + clients + ": " + FileFailure.text(e), e);
            } catch (GeneralSecurityException e) {
                throw new ConfigurationException("trust store " + clients + ": " + e.getMessage(), e);
            }
        }

        private String describe(String reason) {
            return "key store " + file + ": " + reason;
        }

        /** Omits the password. */
        @Override
        public String toString() {
            return file.toString();
        }
    }
}
