/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority that issues key stores for tests. */
public final class TestAuthority {
    public static final String PASSWORD = "password";

    private final String name;
    private final KeyPair keys = newKeys();
    private final X509Certificate certificate;
    private int serial;

    public TestAuthority(String name) throws Exception {
        this.name = "CN=" + name;
        this.certificate = sign(this.name, keys, "127.0.0.1");
    }

    /** Returns a store with a new key and its chain, which also trusts this authority. */
    public KeyStore issue(String commonName, String ipAddress) throws Exception {
        var holder = newKeys();
        var store = trustStore();
        store.setKeyEntry("key", holder.getPrivate(), PASSWORD.toCharArray(), new Certificate[] {
            sign("CN=" + commonName, holder, ipAddress), certificate
        });
        return store;
    }

    public KeyStore issue(String commonName) throws Exception {
        return issue(commonName, "127.0.0.1");
    }

    public KeyStore trustStore() throws Exception {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("authority", certificate);
        return store;
    }

    /** Returns a context that trusts this authority and presents the key in the given store, if it has one. */
    public SSLContext context(KeyStore identity) throws Exception {
        var keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keyManagers.init(identity, PASSWORD.toCharArray());
        var trustManagers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustManagers.init(trustStore());
        var context = SSLContext.getInstance("TLS");
        context.init(keyManagers.getKeyManagers(), trustManagers.getTrustManagers(), null);
        return context;
    }

    public static Path write(KeyStore store, Path file) throws Exception {
        try (var out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        return file;
    }

    private X509Certificate sign(String subject, KeyPair holder, String ipAddress) throws Exception {
        var now = Instant.now();
        var builder = new JcaX509v3CertificateBuilder(
                        new X500Name(name),
                        BigInteger.valueOf(++serial),
                        Date.from(now.minus(Duration.ofDays(1))),
                        Date.from(now.plus(Duration.ofDays(365))),
                        new X500Name(subject),
                        holder.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(subject.equals(name)))
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.iPAddress, ipAddress)));
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }
}
