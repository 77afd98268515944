/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;

/**
 * A node's response to either step of a certificate renewal.
 *
 * @param key in the first step, the node's new public key in X.509 encoding
 * @param until in the second step, the expiration time of the new certificate
 */
public record CertificateRenewalResponse(
        @JsonProperty("publicKey") String key,
        @JsonProperty("validUntil") String until) {

    /** Creates the response of a node that is waiting for a certificate for the given public key. */
    public static CertificateRenewalResponse key(byte[] encoded) {
        return new CertificateRenewalResponse(Base64.getEncoder().encodeToString(encoded), "");
    }

    /** Creates the response of a node that has installed its new certificate. */
    public static CertificateRenewalResponse until(Instant end) {
        return new CertificateRenewalResponse("", end.toString());
    }

    /**
     * Returns the new public key.
     *
     * @throws ClusterException if the response contains no valid public key
     */
    public PublicKey decodeKey() {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(key)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new ClusterException(
                    "the node's certificate renewal response contains an invalid public key: " + e.getMessage(),
                    false,
                    e);
        }
    }
}
