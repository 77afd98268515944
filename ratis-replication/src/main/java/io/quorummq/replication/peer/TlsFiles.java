/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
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
 * A node's certificate, its key, and the authority that all nodes of the cluster trust, as PEM files of one directory. When they are
 * replaced, the next connection is made with the new ones.
 */
public record TlsFiles(Path directory) {
    /** The certificates of the authorities; several while one replaces the other. */
    public static final String AUTHORITY = "ca.crt";

    /** The node's certificate, with the host of its address among the subject's alternative names. */
    public static final String CERTIFICATE = "node.crt";

    /** The node's key: PKCS#8, not encrypted. */
    public static final String KEY = "node.key";

    /** By the kind of key; others are not tried before they are used. */
    private static final Map<String, String> SIGNATURES = Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA");

    private static final Pattern KEY_PEM =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");

    /** The files of a directory, if the node has a certificate there: then TLS is in force, and the others must be there too. */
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

    /** Both sides show their certificates, and the JDK's TLS alone is used: it runs on every platform. */
    GrpcTlsConfig config() throws IOException {
        var files = new RenewedTls(this, System::nanoTime);
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(new RenewedKeys(() -> files.now().key()))
                .setTrustManager(new RefusalsTold(() -> files.now().trust()))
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

    /** When a node with these files is not let in any more. */
    public Instant validUntil() throws IOException {
        return read().validUntil();
    }

    /** What the files say now; refuses a key that is not that of the certificate. */
    TlsIdentity read() throws IOException {
        var chain = certificates(CERTIFICATE);
        var authorities = certificates(AUTHORITY);
        return new TlsIdentity(keyManager(chain), trustManager(authorities), chain[0], List.of(authorities));
    }

    private X509ExtendedKeyManager keyManager(X509Certificate[] chain) throws IOException {
        try {
            var key = key(chain[0]);
            requirePair(key, chain[0]);
            var store = emptyStore();
            // an alias of its own, by which a connection under way finds the key it began with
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

    private static void requirePair(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        var algorithm = SIGNATURES.get(key.getAlgorithm());
        if (algorithm == null) {
            return;
        }
        var signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(certificate.getSignature());
        var signed = signer.sign();
        signer.initVerify(certificate.getPublicKey());
        signer.update(certificate.getSignature());
        if (!signer.verify(signed)) {
            throw new GeneralSecurityException("the key does not match the certificate");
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

    /** It never leaves the memory: one of another kind would encrypt the key, which takes longer than all else here. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private X509Certificate[] certificates(String name) throws IOException {
        var file = directory.resolve(name);
        var bytes = Files.readAllBytes(file);
        try {
            var found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(plain(bytes)));
            if (found.isEmpty()) {
                throw new IOException(file + " holds no certificate");
            }
            return found.toArray(new X509Certificate[0]);
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " is not a certificate in PEM: " + e.getMessage(), e);
        }
    }

    /** A certificate may also be binary, which is no text. */
    private static byte[] plain(byte[] certificates) {
        try {
            return TextFile.decode(certificates).getBytes(UTF_8);
        } catch (CharacterCodingException binary) {
            return certificates;
        }
    }

    private PrivateKey key(X509Certificate certificate) throws IOException, GeneralSecurityException {
        var file = directory.resolve(KEY);
        var pem = KEY_PEM.matcher(TextFile.read(file));
        if (!pem.find()) {
            throw new IOException(file + " is not an unencrypted key in PKCS#8 PEM (BEGIN PRIVATE KEY)");
        }
        var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
        return KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm()).generatePrivate(encoded);
    }
}
