/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.KeyVerifier.Salt;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The rules for the three forms in which a key is stored: plain text for a credential that signs, a {@link KeyVerifier} for
 * any other, and a {@link HashedKey} for a password that was imported as a hash.
 */
public final class StoredKeys {
    /** A change of the credentials hashes for about a second at most, because other changes wait for it. */
    private static final int BATCH_CREDENTIALS_MAX = 250;

    private StoredKeys() {}

    public static boolean isPlaintext(String stored) {
        return !HashedKey.isHashed(stored) && KeyVerifier.of(stored).isEmpty();
    }

    /** Returns whether the password is the stored key. This takes milliseconds unless that is plain text. */
    public static boolean matches(String stored, String password) {
        if (isPlaintext(stored)) {
            return MessageDigest.isEqual(stored.getBytes(UTF_8), password.getBytes(UTF_8));
        }
        // HMAC pads its key with zeros, so a hash would also match the password followed by any number of them.
        return !password.endsWith("\0")
                && KeyVerifier.of(stored)
                        .map(verifier -> verifier.matches(password))
                        .orElseGet(() -> HashedKey.of(stored).orElseThrow().matches(password));
    }

    /** Returns whether an administrator's key, in plain text or in its stored form, is among these. Not for logins. */
    public static boolean contain(List<String> stored, String key) {
        return stored.stream()
                .anyMatch(own -> MessageDigest.isEqual(own.getBytes(UTF_8), key.getBytes(UTF_8)) || matches(own, key));
    }

    /** Returns the salt of the newest verifier among the keys. */
    public static Optional<Salt> saltOf(List<String> stored) {
        return stored.stream()
                .flatMap(key -> KeyVerifier.of(key).stream())
                .map(KeyVerifier::salt)
                .findFirst();
    }

    /** Returns whether the credential has a key in plain text although it never signs. */
    public static boolean needVerifiers(Credential credential) {
        return !credential.canSign() && !credential.plaintextKeys().isEmpty();
    }

    /** Returns a change that applies {@link #withVerifiers} to a limited number of credentials. */
    public static UnaryOperator<Credential> batchOfVerifiers(SecureRandom random) {
        var left = new AtomicInteger(BATCH_CREDENTIALS_MAX);
        return credential -> needVerifiers(credential) && left.getAndDecrement() > 0
                ? withVerifiers(credential, random)
                : credential;
    }

    /** Returns the credential with verifiers in place of the keys that {@linkplain #needVerifiers need them}. */
    public static Credential withVerifiers(Credential credential, SecureRandom random) {
        if (!needVerifiers(credential)) {
            return credential;
        }
        var salt = saltOf(credential.keys()).orElseGet(() -> Salt.generate(random));
        var keys = credential.keys().stream()
                .map(key -> isPlaintext(key) ? KeyVerifier.derive(key, salt).text() : key)
                .distinct()
                .toList();
        return new Credential(
                credential.secretId(),
                keys.get(0),
                keys.size() > 1 ? keys.get(1) : null,
                credential.roles(),
                credential.tenant(),
                credential.target());
    }
}
