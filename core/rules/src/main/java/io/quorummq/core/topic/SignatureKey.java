/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;

/**
 * The key with which the push requests of a subscription are signed.
 *
 * @param text the key as it was given
 * @param isEncoded whether the key is the Base64 data after {@code whsec_}, as in Standard Webhooks, rather than
 *     the text itself. This is stored with the subscription, because a key with that prefix that was set below feature
 *     level 4 signs with its text.
 */
public record SignatureKey(String text, boolean isEncoded) {
    private static final String PREFIX = "whsec_";

    /** Creates a key, which is treated as encoded if it has the form of a Standard Webhooks secret. */
    public static SignatureKey of(String text) {
        try {
            return new SignatureKey(text, text.startsWith(PREFIX) && decode(text).length > 0);
        } catch (IllegalArgumentException notBase64) {
            return new SignatureKey(text, false);
        }
    }

    private static byte[] decode(String text) {
        return Base64.getDecoder().decode(text.substring(PREFIX.length()));
    }

    /** Returns the key bytes for the HMAC. */
    public byte[] bytes() {
        return isEncoded ? decode(text) : text.getBytes(UTF_8);
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "SignatureKey[isEncoded=" + isEncoded + "]";
    }
}
