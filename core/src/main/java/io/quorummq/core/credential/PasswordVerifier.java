/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Verifies passwords against stored keys and caches successful hash checks. Artemis verifies the password for each
 * message, and hashing deliberately takes milliseconds.
 */
public final class PasswordVerifier {
    private static final int PROVED_MAX = 10_000;
    private static final int KEY_BYTES = 32;

    private final SecretKeySpec processKey;
    /** Maps each stored hash to a keyed digest of the password that was verified against it. */
    private final ConcurrentMap<String, byte[]> proved = new ConcurrentHashMap<>();

    public PasswordVerifier(SecureRandom random) {
        var bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        processKey = new SecretKeySpec(bytes, "HmacSHA256");
    }

    /**
     * Returns whether the password matches the key. The comparison takes the same time for all passwords of the same
     * length.
     */
    public boolean matches(String key, String password) {
        return HashedKey.isHashed(key)
                ? matchesHash(key, password)
                : MessageDigest.isEqual(key.getBytes(UTF_8), password.getBytes(UTF_8));
    }

    private boolean matchesHash(String key, String password) {
        var digest = digest(password);
        var known = proved.get(key);
        if (known != null && MessageDigest.isEqual(known, digest)) {
            return true;
        }
        if (!HashedKey.of(key).filter(hash -> hash.matches(password)).isPresent()) {
            return false;
        }
        if (proved.size() >= PROVED_MAX) {
            proved.clear();
        }
        proved.put(key, digest);
        return true;
    }

    private byte[] digest(String password) {
        try {
            var mac = Mac.getInstance(processKey.getAlgorithm());
            mac.init(processKey);
            return mac.doFinal(password.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support HmacSHA256", e);
        }
    }
}
