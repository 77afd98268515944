/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/**
 * What a node answers whose certificate is renewed.
 *
 * @param key first: its new public key, encoded as X.509 says
 * @param until then: when the new certificate ends
 */
public record CertificateAnswer(String key, String until) {
    private static final String KEY = "publicKey";
    private static final String UNTIL = "validUntil";

    /** The node waits for a certificate for this key. */
    public static CertificateAnswer key(byte[] encoded) {
        return new CertificateAnswer(Base64.getEncoder().encodeToString(encoded), "");
    }

    /** The node has its certificate. */
    public static CertificateAnswer until(Instant end) {
        return new CertificateAnswer("", end.toString());
    }

    /**
     * The answer in these bytes.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static CertificateAnswer parse(byte[] bytes) {
        var members = Json.of(Json.parse(bytes));
        return new CertificateAnswer(members.text(KEY), members.text(UNTIL));
    }

    public byte[] bytes() {
        return Json.bytes(Map.of(KEY, key, UNTIL, until));
    }

    /**
     * The new public key.
     *
     * @throws IllegalArgumentException if it is none
     */
    public PublicKey publicKey() {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(key)));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("invalid public key: " + e.getMessage(), e);
        }
    }
}
