/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.file.TextFile;
import io.quorummq.core.tls.ServerKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * A node's certificate, its private key, and the certificate authority that all nodes of the cluster trust, as PEM
 * files in one directory. When the files are replaced, the next connection uses the new ones.
 */
public record TlsFiles(Path directory) {
    /** The file with the CA certificates. It holds several while one CA is being replaced by another. */
    public static final String AUTHORITY = "ca.crt";

    /**
     * The file with the node's certificate, whose subject alternative names must include the host of the node's
     * endpoint.
     */
    public static final String CERTIFICATE = "node.crt";

    /** The file with the node's private key, in unencrypted PKCS#8. */
    public static final String KEY = "node.key";

    private static final Pattern KEY_PEM =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");

    /**
     * Returns the TLS files in a directory if it contains a node certificate. In that case TLS is enabled, and the
     * other files must exist too.
     */
    public static Optional<TlsFiles> in(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(CERTIFICATE))) {
            return Optional.empty();
        }
        for (var name : List.of(AUTHORITY, KEY)) {
            if (!Files.isReadable(directory.resolve(name))) {
                throw new IOException(directory.resolve(CERTIFICATE) + " exists, which enables TLS between nodes, but "
                        + directory.resolve(name) + " is missing or not readable");
            }
        }
        return Optional.of(new TlsFiles(directory));
    }

    /**
     * Returns a configuration for mutual TLS. Only the JDK's TLS provider is used, because it runs on every platform.
     */
    GrpcTlsConfig config() throws IOException {
        var files = new TlsIdentityReloader(this, System::nanoTime);
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(new ReloadingKeyManager(() -> files.current().key()))
                .setTrustManager(new LoggingTrustManager(() -> files.current().trust()))
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .setProtocols("TLSv1.3", "TLSv1.2")
                .build();
    }

    SslContext forServer() throws IOException {
        return GrpcUtil.buildSslContextForServer(config());
    }

    SslContext forClient() throws IOException {
        return GrpcUtil.buildSslContextForClient(config());
    }

    /** Returns the time after which other nodes reject a node that uses these files. */
    public Instant validUntil() throws IOException {
        return read().validUntil();
    }

    /** Reads the current files. Throws if the key does not match the certificate. */
    TlsIdentity read() throws IOException {
        var chain = certificates(CERTIFICATE);
        var authorities = certificates(AUTHORITY);
        return new TlsIdentity(keyManager(chain), trustManager(authorities), chain[0], List.of(authorities));
    }

    private X509ExtendedKeyManager keyManager(X509Certificate[] chain) throws IOException {
        try {
            var key = key(chain[0]);
            if (!ServerKeys.isPair(key, chain[0].getPublicKey())) {
                throw new GeneralSecurityException("the key does not match the certificate");
            }
            var store = emptyStore();
            // Use a separate alias for each certificate, so that a handshake in progress finds the key with which it
            // started.
            store.setKeyEntry("node-" + chain[0].getSerialNumber(), key, new char[0], chain);
            var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(store, new char[0]);
            return (X509ExtendedKeyManager) managers.getKeyManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    directory.resolve(KEY) + " and " + directory.resolve(CERTIFICATE) + " cannot be used: "
                            + e.getMessage(),
                    e);
        }
    }

    private X509ExtendedTrustManager trustManager(X509Certificate[] authorities) throws IOException {
        try {
            var store = emptyStore();
            for (var i = 0; i < authorities.length; i++) {
                store.setCertificateEntry("authority-" + i, authorities[i]);
            }
            var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(store);
            return (X509ExtendedTrustManager) managers.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException(directory.resolve(AUTHORITY) + " cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Returns an empty JKS key store, which never leaves memory. Other store types would encrypt the key, which takes
     * longer than everything else in this class.
     */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private X509Certificate[] certificates(String name) throws IOException {
        var file = directory.resolve(name);
        var bytes = text(file).getBytes(UTF_8);
        try {
            var found = CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(bytes));
            if (found.isEmpty()) {
                throw new IOException(file + " holds no certificate");
            }
            return found.toArray(new X509Certificate[0]);
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " is not a certificate in PEM: " + e.getMessage(), e);
        }
    }

    private static String text(Path file) throws IOException {
        try {
            return TextFile.read(file).replace("\uFEFF", ""); // Joined files have a mark each.
        } catch (CharacterCodingException e) {
            throw new IOException(file + " is not in PEM format: " + e.getMessage(), e);
        }
    }

    private PrivateKey key(X509Certificate certificate) throws IOException, GeneralSecurityException {
        var file = directory.resolve(KEY);
        var pem = KEY_PEM.matcher(text(file));
        if (!pem.find()) {
            throw new IOException(file + " is not an unencrypted key in PKCS#8 PEM (BEGIN PRIVATE KEY)");
        }
        var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
        return KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm()).generatePrivate(encoded);
    }
}
