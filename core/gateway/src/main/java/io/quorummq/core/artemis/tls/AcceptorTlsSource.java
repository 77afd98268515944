/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tls;

import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.CRL_PATH_PROP_NAME;
import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.ENABLED_CIPHER_SUITES_PROP_NAME;
import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.KEYSTORE_PATH_PROP_NAME;
import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.SSL_AUTO_RELOAD_PROP_NAME;
import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.TRUSTSTORE_PATH_PROP_NAME;
import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.USE_DEFAULT_SSL_CONTEXT_PROP_NAME;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.tls.ServerKeys;
import io.quorummq.core.tls.TlsMaterial;
import io.quorummq.core.tls.TlsSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.remoting.impl.ssl.SSLSupport;
import org.apache.activemq.artemis.spi.core.remoting.ssl.OpenSSLContextFactoryProvider;
import org.apache.activemq.artemis.spi.core.remoting.ssl.SSLContextConfig;
import org.apache.activemq.artemis.spi.core.remoting.ssl.SSLContextFactoryProvider;
import org.apache.activemq.artemis.utils.ConfigurationHelper;
import org.apache.activemq.artemis.utils.PemConfigUtil;

/**
 * Loads the TLS files of an acceptor into a {@link NettyAcceptor} that is never started. Artemis thus interprets every
 * option itself, including masked passwords, PEM stores and the TLS provider.
 */
public final class AcceptorTlsSource implements TlsSource<NettyAcceptor> {
    /** The transport options that name a file. */
    public static final List<String> FILE_OPTIONS =
            List.of(KEYSTORE_PATH_PROP_NAME, TRUSTSTORE_PATH_PROP_NAME, CRL_PATH_PROP_NAME);

    private final String acceptorName;
    private final Map<String, Object> params;

    public AcceptorTlsSource(TransportConfiguration acceptor) {
        this.acceptorName = String.valueOf(acceptor.getName());
        this.params = new HashMap<>(acceptor.getParams());
        if (FILE_OPTIONS.stream().anyMatch(option -> storeType(option).startsWith("PEM"))) {
            PemKeyStores.install();
        }
    }

    @Override
    public String id() {
        return "acceptor/" + acceptorName;
    }

    @Override
    public String name() {
        return "acceptor '" + acceptorName + "'";
    }

    @Override
    public boolean allowsReload() {
        return ConfigurationHelper.getBooleanProperty(SSL_AUTO_RELOAD_PROP_NAME, true, params);
    }

    @Override
    public List<Path> files() {
        var files = new ArrayList<Path>();
        for (var option : FILE_OPTIONS) {
            location(option).flatMap(StoreLocations::localFile).ifPresent(file -> {
                files.add(file);
                if (PemConfigUtil.PEMCFG_STORE_TYPE.equals(storeType(option))) {
                    files.addAll(StoreLocations.pemSources(file));
                }
            });
        }
        return files;
    }

    @Override
    public TlsMaterial<NettyAcceptor> load() {
        var acceptor = newAcceptor();
        var config = acceptor.getSSLContextConfig();
        var certificates = new ArrayList<X509Certificate>();
        if (config == null
                || ConfigurationHelper.getBooleanProperty(USE_DEFAULT_SSL_CONTEXT_PROP_NAME, false, params)) {
            return new TlsMaterial<>(acceptor, certificates, Optional.empty());
        }
        var defect = inspect(KEYSTORE_PATH_PROP_NAME, () -> {
                    var keys = serverKeys(config);
                    certificates.addAll(keys.certificates());
                    return keys.defect().or(() -> cipherSuiteDefect(keys));
                })
                .or(() -> config.getTrustManagerFactoryPlugin() == null ? trustDefect(config) : Optional.empty());
        return new TlsMaterial<>(acceptor, certificates, defect);
    }

    private NettyAcceptor newAcceptor() {
        try {
            // The default factories cache nothing, but a user can install Artemis' caching ones.
            SSLContextFactoryProvider.getSSLContextFactory().clearSSLContexts();
            var openSsl = OpenSSLContextFactoryProvider.getOpenSSLContextFactory();
            if (openSsl != null) {
                openSsl.clearSslContexts();
            }
            return new NettyAcceptor(acceptorName, null, params, null, null, null, null, Map.of(), acceptorName, null);
        } catch (RuntimeException | LinkageError e) {
            throw new ConfigurationException(reason(e), e);
        }
    }

    /** Describes a failure. Artemis wraps a failure to load the TLS files in an exception that names only the port. */
    private String reason(Throwable thrown) {
        var cause = thrown.getCause();
        if (!(thrown instanceof IllegalStateException) || cause == null) {
            return message(thrown);
        }
        return "cannot load "
                + FILE_OPTIONS.stream()
                        .filter(params::containsKey)
                        .map(option -> option + " " + params.get(option))
                        .collect(Collectors.joining(" or "))
                + ": " + message(cause);
    }

    private static ServerKeys serverKeys(SSLContextConfig config) throws Exception {
        var store = SSLSupport.loadKeystore(
                config.getKeystoreProvider(),
                config.getKeystoreType(),
                config.getKeystorePath(),
                config.getKeystorePassword());
        var password = config.getKeyPassword() == null ? config.getKeystorePassword() : config.getKeyPassword();
        return ServerKeys.in(store, config.getKeystoreAlias(), password);
    }

    /** A cipher suite of TLS 1.2 works only with the type of key that its name contains. */
    private Optional<String> cipherSuiteDefect(ServerKeys keys) {
        var suites = params.get(ENABLED_CIPHER_SUITES_PROP_NAME);
        if (suites == null) {
            return Optional.empty();
        }
        var types = keys.certificates().stream()
                .map(certificate -> certificate.getPublicKey().getAlgorithm())
                .distinct()
                .toList();
        for (var suite : SSLSupport.parseCommaSeparatedListIntoArray(suites.toString())) {
            if (!suite.contains("_WITH_")
                    || types.stream().anyMatch(type -> type.startsWith("RSA") == suite.contains("_RSA_"))) {
                return Optional.empty();
            }
        }
        return Optional.of("none of the enabledCipherSuites works with a key of type " + String.join(" or ", types));
    }

    /** An empty trust store or revocation list loads, but then no client certificate is accepted. */
    private Optional<String> trustDefect(SSLContextConfig config) {
        if (location(TRUSTSTORE_PATH_PROP_NAME).isEmpty()) {
            return Optional.empty();
        }
        return inspect(TRUSTSTORE_PATH_PROP_NAME, () -> {
                    var store = SSLSupport.loadKeystore(
                            config.getTruststoreProvider(),
                            config.getTruststoreType(),
                            config.getTruststorePath(),
                            config.getTruststorePassword());
                    return store.size() == 0 ? Optional.of("it has no certificate") : Optional.empty();
                })
                .or(() -> location(CRL_PATH_PROP_NAME)
                        .flatMap(StoreLocations::localFile)
                        .flatMap(file -> inspect(CRL_PATH_PROP_NAME, () -> revocationListDefect(file))));
    }

    private static Optional<String> revocationListDefect(Path file) throws Exception {
        try (var in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCRLs(in).isEmpty()
                    ? Optional.of("it has no revocation list")
                    : Optional.empty();
        }
    }

    /** Returns the defect of the store that an option names. Artemis has loaded it, so a failure is only a defect. */
    private Optional<String> inspect(String option, Callable<Optional<String>> inspection) {
        if (location(option).isEmpty()) {
            return Optional.empty();
        }
        Optional<String> defect;
        try {
            defect = inspection.call();
        } catch (Exception e) {
            defect = Optional.of(message(e));
        }
        return defect.map(text -> "cannot use " + option + " " + params.get(option) + ": " + text);
    }

    private String storeType(String option) {
        return String.valueOf(params.get(option.replace("Path", "Type")));
    }

    private Optional<String> location(String option) {
        return Optional.ofNullable(params.get(option))
                .map(Object::toString)
                .filter(value -> !value.isEmpty() && !value.equalsIgnoreCase(SSLSupport.NONE));
    }

    private static String message(Throwable thrown) {
        return Objects.toString(thrown.getMessage(), "")
                .lines()
                .findFirst()
                .orElse("the file is corrupt or has a different format");
    }
}
