/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tls;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of inspecting a server's key store. The JDK loads a store without a usable key, and fails only the
 * handshakes.
 *
 * @param certificates the certificates that clients may be shown, without their issuers
 * @param defect the reason why handshakes would fail
 */
public record ServerKeys(List<X509Certificate> certificates, Optional<String> defect) {
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "DSA", "SHA256withDSA", "EdDSA", "EdDSA");

    /** Copies the list. */
    public ServerKeys {
        certificates = List.copyOf(certificates);
    }

    /**
     * Inspects a loaded key store.
     *
     * @param onlyAlias the entry that the server uses, or null if it may use any
     */
    public static ServerKeys in(KeyStore store, @Nullable String onlyAlias, @Nullable String keyPassword)
            throws GeneralSecurityException {
        var password = keyPassword == null ? null : keyPassword.toCharArray();
        var certificates = new ArrayList<X509Certificate>();
        var defect = Optional.<String>empty();
        for (var alias : onlyAlias == null ? Collections.list(store.aliases()) : List.of(onlyAlias)) {
            if (store.isKeyEntry(alias)
                    && store.getKey(alias, password) instanceof PrivateKey key
                    && store.getCertificate(alias) instanceof X509Certificate certificate) {
                certificates.add(certificate);
                if (!isPair(key, certificate.getPublicKey())) {
                    defect = Optional.of("the private key does not match the certificate");
                }
            }
        }
        if (certificates.isEmpty()) {
            defect = Optional.of("it has no private key with a certificate"
                    + (onlyAlias == null ? "" : " under the alias '" + onlyAlias + "'"));
        }
        return new ServerKeys(certificates, defect);
    }

    /** Returns whether the keys belong together. Keys of an unknown algorithm are assumed to. */
    public static boolean isPair(PrivateKey privateKey, PublicKey publicKey) throws GeneralSecurityException {
        if (privateKey instanceof RSAKey one && publicKey instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        var algorithm = SIGNATURES.get(publicKey.getAlgorithm());
        if (algorithm == null) {
            return true;
        }
        try {
            var signer = Signature.getInstance(algorithm);
            signer.initSign(privateKey);
            signer.update(publicKey.getEncoded());
            var verifier = Signature.getInstance(algorithm);
            verifier.initVerify(publicKey);
            verifier.update(publicKey.getEncoded());
            return verifier.verify(signer.sign());
        } catch (InvalidKeyException | SignatureException differentKinds) {
            return false;
        }
    }
}
