/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The hash functions that every Java runtime has, without their checked exceptions. */
public final class Digests {
    private Digests() {}

    /** Returns the hash of the concatenated parts. */
    public static byte[] sha256(byte[]... parts) {
        var digest = named("SHA-256");
        for (var part : parts) {
            digest.update(part);
        }
        return digest.digest();
    }

    public static String sha256Hex(byte[] bytes) {
        return HexFormat.of().formatHex(sha256(bytes));
    }

    /** Only for the checksums that a protocol prescribes. */
    public static String md5Hex(byte[] bytes) {
        return HexFormat.of().formatHex(named("MD5").digest(bytes));
    }

    public static MessageDigest named(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime does not support " + algorithm, e);
        }
    }

    /** Returns the HMAC of the concatenated parts. */
    public static byte[] hmac(String algorithm, byte[] key, byte[]... parts) {
        try {
            var mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            for (var part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support " + algorithm, e);
        }
    }
}
