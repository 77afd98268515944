/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The SCRAM-SHA-256 verifier of a key. It can verify a password and a SCRAM exchange, but nobody can log in or sign with
 * it. Both keys are in Base64.
 *
 * <p>It is stored in the syntax of a {@link HashedKey}, with a marker before the salt. Earlier releases take that for a hash
 * that no password matches, whereas they would accept a text of any other form as the password itself.
 */
public record KeyVerifier(Salt salt, String storedKey, String serverKey) {
    private static final HexFormat HEX = HexFormat.of();
    private static final String PREFIX = "ENC(";
    private static final String MARKER = HEX.formatHex("SCRAM-SHA-256".getBytes(US_ASCII));
    private static final Pattern FORM = Pattern.compile(
            Pattern.quote(PREFIX) + "([1-9]\\d{3,4}):" + MARKER + "([0-9a-f]{32}):([0-9a-f]{64})([0-9a-f]{64})\\)");
    private static final String HMAC = "HmacSHA256";
    private static final int HASH_BITS = 256;

    /**
     * The inputs of a verifier other than the key. Both keys of a credential share them, because a SCRAM server announces
     * them before it knows which key the client has.
     *
     * @param value in Base64
     */
    public record Salt(int iterations, String value) {
        private static final int ITERATIONS = 4096;
        private static final int BYTES = 16;

        public static Salt generate(SecureRandom random) {
            var bytes = new byte[BYTES];
            random.nextBytes(bytes);
            return of(bytes);
        }

        /** Creates a salt from the first 16 of these bytes. */
        public static Salt of(byte[] bytes) {
            return new Salt(ITERATIONS, encode(Arrays.copyOf(bytes, BYTES)));
        }
    }

    /** Parses a stored key, or returns an empty result if it is not a verifier. */
    public static Optional<KeyVerifier> of(String stored) {
        if (!stored.startsWith(PREFIX)) {
            return Optional.empty();
        }
        var form = FORM.matcher(stored);
        return form.matches()
                ? Optional.of(new KeyVerifier(
                        new Salt(Integer.parseInt(form.group(1)), fromHex(form.group(2))),
                        fromHex(form.group(3)),
                        fromHex(form.group(4))))
                : Optional.empty();
    }

    /** Computes the verifier of a key, which deliberately takes milliseconds. */
    public static KeyVerifier derive(String key, Salt salt) {
        try {
            var spec = new PBEKeySpec(
                    key.toCharArray(), Base64.getDecoder().decode(salt.value()), salt.iterations(), HASH_BITS);
            var salted = SecretKeyFactory.getInstance("PBKDF2With" + HMAC).generateSecret(spec);
            var mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(salted.getEncoded(), HMAC));
            var clientKey = mac.doFinal("Client Key".getBytes(US_ASCII));
            return new KeyVerifier(
                    salt,
                    encode(MessageDigest.getInstance("SHA-256").digest(clientKey)),
                    encode(mac.doFinal("Server Key".getBytes(US_ASCII))));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support PBKDF2With" + HMAC, e);
        }
    }

    /** Returns whether this is the verifier of the password. It takes as long as {@link #derive}. */
    public boolean matches(String password) {
        return MessageDigest.isEqual(
                storedKey.getBytes(US_ASCII), derive(password, salt).storedKey.getBytes(US_ASCII));
    }

    /** Returns the stored form. */
    public String text() {
        return PREFIX + salt.iterations() + ":" + MARKER + toHex(salt.value()) + ":" + toHex(storedKey)
                + toHex(serverKey) + ")";
    }

    /** Omits the hashes, with which a key could be guessed offline. */
    @Override
    public String toString() {
        return "KeyVerifier";
    }

    private static String fromHex(String hex) {
        return encode(HEX.parseHex(hex));
    }

    private static String toHex(String base64) {
        return HEX.formatHex(Base64.getDecoder().decode(base64));
    }

    private static String encode(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
