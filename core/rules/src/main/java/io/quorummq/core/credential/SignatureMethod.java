/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/** The HMAC algorithm of an HTTP request's signature, as specified by its {@code SignatureMethod} parameter. */
public enum SignatureMethod {
    HMAC_SHA1("HmacSHA1"),
    HMAC_SHA256("HmacSHA256");

    private final String parameterValue;

    SignatureMethod(String parameterValue) {
        this.parameterValue = parameterValue;
    }

    /** Returns the method for a parameter value. Any value other than {@code HmacSHA256} selects SHA-1. */
    public static SignatureMethod named(@Nullable String parameterValue) {
        return HMAC_SHA256.parameterValue.equals(parameterValue) ? HMAC_SHA256 : HMAC_SHA1;
    }

    /** Returns the parameter value, which is also the algorithm's name in Java. */
    public String parameterValue() {
        return parameterValue;
    }

    /** Computes the HMAC of a text with a new {@link Mac} instance. */
    public byte[] mac(byte[] key, String text) {
        return Digests.hmac(parameterValue, key, text.getBytes(UTF_8));
    }
}
