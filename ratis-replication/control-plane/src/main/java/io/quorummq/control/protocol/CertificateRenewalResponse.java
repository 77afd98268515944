/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/**
 * A node's response to either step of a certificate renewal.
 *
 * @param key in the first step, the node's new public key in X.509 encoding
 * @param until in the second step, the expiration time of the new certificate
 */
public record CertificateRenewalResponse(String key, String until) {
    private static final String KEY = "publicKey";
    private static final String UNTIL = "validUntil";

    /** Creates the response of a node that is waiting for a certificate for the given public key. */
    public static CertificateRenewalResponse key(byte[] encoded) {
        return new CertificateRenewalResponse(Base64.getEncoder().encodeToString(encoded), "");
    }

    /** Creates the response of a node that has installed its new certificate. */
    public static CertificateRenewalResponse until(Instant end) {
        return new CertificateRenewalResponse("", end.toString());
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static CertificateRenewalResponse parse(byte[] bytes) {
        var members = Json.of(Json.parse(bytes));
        return new CertificateRenewalResponse(members.text(KEY), members.text(UNTIL));
    }

    public byte[] bytes() {
        return Json.bytes(Map.of(KEY, key, UNTIL, until));
    }

    /**
     * Returns the new public key.
     *
     * @throws IllegalArgumentException if the response contains no valid public key
     */
    public PublicKey publicKey() {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(key)));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "the node's certificate renewal response contains an invalid public key: " + e.getMessage(), e);
        }
    }
}
