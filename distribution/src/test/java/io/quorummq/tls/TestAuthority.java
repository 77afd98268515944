/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority that issues certificates for 127.0.0.1 in the formats that operators use. */
final class TestAuthority {
    static final String PASSWORD = "storeSecret";

    private final X500Name name;
    private final KeyPair keys = newKeys("EC");
    private final X509Certificate certificate;
    private int serial;

    TestAuthority(String name) throws Exception {
        this.name = new X500Name("CN=" + name);
        certificate = sign(this.name, keys, inDays(-1000), inDays(1000));
    }

    static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    Identity issue() throws Exception {
        return issue("EC", inDays(-100), inDays(365));
    }

    Identity issue(String algorithm, Instant from, Instant until) throws Exception {
        var holder = newKeys(algorithm);
        return new Identity(holder.getPrivate(), sign(new X500Name("CN=holder" + serial), holder, from, until));
    }

    byte[] certificatePem() throws IOException {
        return pem(certificate);
    }

    byte[] trustStore() throws Exception {
        return bytes(trusted(), PASSWORD);
    }

    byte[] revocationList(Identity... revoked) throws Exception {
        var list = new X509v2CRLBuilder(name, Date.from(inDays(-1))).setNextUpdate(Date.from(inDays(7)));
        for (var identity : revoked) {
            list.addCRLEntry(identity.certificate.getSerialNumber(), Date.from(inDays(-1)), CRLReason.keyCompromise);
        }
        return pem(list.build(signer()));
    }

    /** Returns the context of a client that trusts this authority and presents the given identity, if any. */
    SSLContext client(Identity... own) throws Exception {
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted());
        var keyManagers = KeyManagerFactory.getInstance("SunX509");
        keyManagers.init(own.length == 0 ? null : own[0].store("client"), PASSWORD.toCharArray());
        var context = SSLContext.getInstance("TLS");
        context.init(keyManagers.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** Returns the certificate that a port presents to a new client. */
    Certificate presentedAt(int port) throws Exception {
        try (var socket = connect(client(), port)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    static SSLSocket connect(SSLContext client, int port) throws IOException {
        var socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(60_000);
        socket.startHandshake();
        return socket;
    }

    private KeyStore trusted() throws Exception {
        var store = emptyStore();
        store.setCertificateEntry("authority", certificate);
        return store;
    }

    private X509Certificate sign(X500Name subject, KeyPair holder, Instant from, Instant until) throws Exception {
        var builder = new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.valueOf(++serial),
                        Date.from(from),
                        Date.from(until),
                        subject,
                        holder.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(subject.equals(name)))
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")));
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer()));
    }

    private ContentSigner signer() throws Exception {
        return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    }

    private static KeyPair newKeys(String algorithm) throws Exception {
        return KeyPairGenerator.getInstance(algorithm).generateKeyPair();
    }

    private static KeyStore emptyStore() throws Exception {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static byte[] bytes(KeyStore store, String password) throws Exception {
        var out = new ByteArrayOutputStream();
        store.store(out, password.toCharArray());
        return out.toByteArray();
    }

    private static byte[] pem(Object... objects) throws IOException {
        var text = new StringWriter();
        try (var writer = new JcaPEMWriter(text)) {
            for (var object : objects) {
                writer.writeObject(object);
            }
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** A private key and its certificate. */
    record Identity(PrivateKey key, X509Certificate certificate) {
        byte[] keyStore() throws Exception {
            return keyStore("server", PASSWORD);
        }

        byte[] keyStore(String alias, String storePassword) throws Exception {
            return bytes(store(alias), storePassword);
        }

        byte[] keyPem() throws IOException {
            return pem(new JcaPKCS8Generator(key, null));
        }

        byte[] certificatePem() throws IOException {
            return pem(certificate);
        }

        byte[] keyAndCertificatePem() throws IOException {
            return pem(new JcaPKCS8Generator(key, null), certificate);
        }

        private KeyStore store(String alias) throws Exception {
            var store = emptyStore();
            store.setKeyEntry(alias, key, PASSWORD.toCharArray(), new Certificate[] {certificate});
            return store;
        }
    }
}
