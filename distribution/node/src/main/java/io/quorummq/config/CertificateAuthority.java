/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemObjectGenerator;

/**
 * The cluster's certificate authority (CA), which signs the certificates that nodes use to authenticate to each other.
 * Its private key is stored in only one instance directory, from which new nodes can be added.
 */
public final class CertificateAuthority {
    private static final Duration AUTHORITY_LIFE = Duration.ofDays(3652);
    private static final Duration NODE_LIFE = Duration.ofDays(730);
    /** Certificates are backdated by this amount, because the clocks of other machines may be behind. */
    private static final Duration CLOCKS_APART_MAX = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;
    private static final String CERTIFICATE = "ca.crt";
    private static final String KEY = "ca.key";
    private static final String SIGNATURE = "SHA256withECDSA";

    private final X509CertificateHolder certificate;
    private final String trusted;
    private final PrivateKey key;
    private final InstantSource clock;
    private final SecureRandom random;

    private CertificateAuthority(
            X509CertificateHolder certificate,
            String trusted,
            PrivateKey key,
            InstantSource clock,
            SecureRandom random) {
        this.certificate = certificate;
        this.trusted = trusted;
        this.key = key;
        this.clock = clock;
        this.random = random;
    }

    /** Creates a new CA that is valid for ten years. */
    static CertificateAuthority create(UUID clusterId, InstantSource clock, SecureRandom random) {
        var pair = newPair(random);
        var certificate = selfSignedCertificate(
                name("QuorumMQ cluster " + clusterId), pair.getPublic(), pair.getPrivate(), clock, random);
        return new CertificateAuthority(certificate, pem(certificate), pair.getPrivate(), clock, random);
    }

    /** A key, its certificate and that of its CA, in PEM format. */
    public record Issued(String authority, String certificate, String key) {}

    /** Issues a certificate that is valid for ten years, from a CA whose key is then discarded. */
    public static Issued issueShared(UUID id, String name, InstantSource clock, SecureRandom random) {
        var authority = create(id, clock, random);
        var pair = newPair(random);
        return new Issued(
                authority.trusted,
                authority.certify(name, name, pair.getPublic(), AUTHORITY_LIFE),
                pem(pkcs8(pair.getPrivate())));
    }

    private static X509CertificateHolder selfSignedCertificate(
            X500Name name, PublicKey key, PrivateKey signing, InstantSource clock, SecureRandom random) {
        try {
            var builder = builder(name, name, key, AUTHORITY_LIFE, clock, random)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
            return sign(builder, signing);
        } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
            throw new IllegalStateException("this JVM cannot generate certificates: " + e, e);
        }
    }

    /** Loads the CA from a directory. Fails if the directory does not contain the CA's private key. */
    public static CertificateAuthority read(Path directory, InstantSource clock, SecureRandom random) {
        var certificate = readPem(directory.resolve(CERTIFICATE), X509CertificateHolder.class);
        var keyInfo = readPem(directory.resolve(KEY), PrivateKeyInfo.class);
        try {
            var signing = new JcaPEMKeyConverter().getPrivateKey(keyInfo);
            var trusted = new DurableFile(directory.resolve(CERTIFICATE)).read().orElseThrow();
            return new CertificateAuthority(certificate, trusted, signing, clock, random).renewIfExpiring();
        } catch (IOException e) {
            throw new ConfigurationException(directory.resolve(KEY) + " cannot be used as a private key: " + e, e);
        }
    }

    /** Writes the CA's private key to a directory, so that its instance can sign certificates for additional nodes. */
    void writeKey(Path directory) {
        new DurableFile(directory.resolve(KEY)).write(pem(pkcs8(key)));
    }

    /**
     * Returns this CA, with a new certificate for the same key if the current one would expire before a newly issued
     * node certificate. Both CA certificates are then trusted.
     */
    private CertificateAuthority renewIfExpiring() throws IOException {
        var end = certificate.getNotAfter().toInstant();
        if (end.isAfter(clock.instant().plus(NODE_LIFE))) {
            return this;
        }
        var known = new JcaPEMKeyConverter().getPublicKey(certificate.getSubjectPublicKeyInfo());
        var next = selfSignedCertificate(certificate.getSubject(), known, key, clock, random);
        return new CertificateAuthority(next, pem(next) + pem(certificate), key, clock, random);
    }

    /**
     * Writes a node's private key, its certificate, which is valid for two years, and the CA certificates with which it
     * verifies the other nodes.
     */
    public void issue(String label, String host, Path directory) {
        var pair = newPair(random);
        var signed = certify(label, host, pair.getPublic());
        new DurableFile(directory.resolve("node.key")).write(pem(pkcs8(pair.getPrivate())));
        new DurableFile(directory.resolve("node.crt")).write(signed);
        new DurableFile(directory.resolve(CERTIFICATE)).write(trusted);
    }

    /** Returns a certificate in PEM format for a public key that the node generated itself. */
    public String certify(String label, String host, PublicKey holder) {
        return certify(label, host, holder, NODE_LIFE);
    }

    private String certify(String label, String host, PublicKey holder, Duration life) {
        try {
            var extensions = new JcaX509ExtensionUtils();
            var builder = builder(certificate.getSubject(), name(label), holder, life, clock, random)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    }))
                    .addExtension(Extension.subjectAlternativeName, false, names(new HostName(host)))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            extensions.createAuthorityKeyIdentifier(certificate.getSubjectPublicKeyInfo()));
            return pem(sign(builder, key));
        } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
            throw new IllegalStateException("this JVM cannot generate certificates: " + e, e);
        }
    }

    /** Returns the CA certificates that nodes trust, in PEM format. */
    public String trustedCertificates() {
        return trusted;
    }

    private static GeneralNames names(HostName host) {
        var all = new LinkedHashSet<>(Set.of(host.text()));
        if (host.isLoopback()) {
            all.add("localhost");
            all.add("127.0.0.1");
            all.add("::1");
        }
        return new GeneralNames(all.stream()
                .map(name -> new GeneralName(
                        new HostName(name).isAddress() ? GeneralName.iPAddress : GeneralName.dNSName, name))
                .toArray(GeneralName[]::new));
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Duration life, InstantSource clock, SecureRandom random) {
        var now = clock.instant();
        return new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE),
                Date.from(now.minus(CLOCKS_APART_MAX)),
                Date.from(now.plus(life)),
                subject,
                key);
    }

    private static X509CertificateHolder sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws OperatorCreationException {
        return builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key));
    }

    private static KeyPair newPair(SecureRandom random) {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), random);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot generate key pairs: " + e, e);
        }
    }

    private static X500Name name(String common) {
        return new X500NameBuilder().addRDN(BCStyle.CN, common).build();
    }

    private static PemObject pkcs8(PrivateKey key) {
        return new PemObject("PRIVATE KEY", key.getEncoded());
    }

    private static String pem(Object what) {
        var text = new StringWriter();
        try (var writer = new JcaPEMWriter(text)) {
            if (what instanceof PemObjectGenerator generator) {
                writer.writeObject(generator);
            } else {
                writer.writeObject(what);
            }
        } catch (IOException e) {
            throw new IllegalStateException("failed to encode a certificate or key as PEM: " + e, e);
        }
        return text.toString();
    }

    private static <T> T readPem(Path file, Class<T> type) {
        var text = new DurableFile(file)
                .read()
                .orElseThrow(() -> new ConfigurationException(
                        file + " is missing: only the instance that has this file can issue certificates; run the"
                                + " command there"));
        try (var parser = new PEMParser(new StringReader(text))) {
            var read = parser.readObject();
            if (type.isInstance(read)) {
                return type.cast(read);
            }
            throw new ConfigurationException(file + " does not contain the expected certificate or key in PEM format");
        } catch (IOException e) {
            throw new ConfigurationException(file + " is not in PEM format: " + e.getMessage(), e);
        }
    }
}
