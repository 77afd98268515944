/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.tls.ServerKeys;
import io.quorummq.core.tls.TlsMaterial;
import io.quorummq.core.tls.TlsReloader;
import io.quorummq.core.tls.TlsSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;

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
     * @throws EndpointException if the key store cannot be loaded
     */
    public HttpsTls(String id, String name, ListenEndpoint endpoint, Path keyStore, String password) {
        reloader = new TlsReloader<>(new KeyStoreFile(id, name, keyStore, password));
        if (reloader.current().isEmpty()) {
            throw new EndpointException(endpoint, reloader.failure().orElseThrow());
        }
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

    private record KeyStoreFile(String id, String name, Path file, String password)
            implements TlsSource<SslContextFactory.Server> {
        @Override
        public List<Path> files() {
            return List.of(file);
        }

        @Override
        public TlsMaterial<SslContextFactory.Server> load() {
            var factory = new SslContextFactory.Server();
            factory.setKeyStoreType("PKCS12");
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
