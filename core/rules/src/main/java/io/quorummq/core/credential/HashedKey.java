/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * A key that is stored only as a hash, in Artemis' password format {@code ENC(iterations:salt:hash)}. It can verify a
 * password, but cannot be used for signing requests or for SCRAM.
 */
public final class HashedKey {
    private static final String PREFIX = "ENC(";
    private static final Pattern FORM =
            Pattern.compile("ENC\\((\\d{1,7}):([0-9A-Fa-f]{2,128}):([0-9A-Fa-f]{2,128})\\)");
    private static final HexFormat HEX = HexFormat.of();
    private static final int ITERATIONS = 1024;
    private static final int SALT_BYTES = 32;
    private static final int HASH_BYTES = 64;

    private final int iterations;
    private final byte[] salt;
    private final byte[] hash;

    private HashedKey(int iterations, byte[] salt, byte[] hash) {
        this.iterations = iterations;
        this.salt = salt;
        this.hash = hash;
    }

    /** Returns whether a stored key is a hash. */
    public static boolean isHashed(String key) {
        return key.startsWith(PREFIX) && of(key).isPresent();
    }

    /** Parses a stored key as a hash, or returns an empty result if it is plain text or a {@link KeyVerifier}. */
    public static Optional<HashedKey> of(String key) {
        var form = FORM.matcher(key);
        return form.matches()
                        && KeyVerifier.of(key).isEmpty()
                        && form.group(2).length() % 2 == 0
                        && form.group(3).length() % 2 == 0
                ? Optional.of(new HashedKey(
                        Math.max(1, Integer.parseInt(form.group(1))),
                        HEX.parseHex(form.group(2)),
                        HEX.parseHex(form.group(3))))
                : Optional.empty();
    }

    /** Hashes a password and returns the stored form of the hash. */
    public static String hashPassword(String password, SecureRandom random) {
        var salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return PREFIX + ITERATIONS + ":" + HEX.formatHex(salt) + ":"
                + HEX.formatHex(hash(password, salt, ITERATIONS, HASH_BYTES)) + ")";
    }

    /** Returns whether the password matches this hash. The time taken depends on the hash's iteration count. */
    public boolean matches(String password) {
        return MessageDigest.isEqual(hash, hash(password, salt, iterations, hash.length));
    }

    private static byte[] hash(String password, byte[] salt, int iterations, int bytes) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bytes * Byte.SIZE))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support PBKDF2WithHmacSHA1", e);
        }
    }
}
