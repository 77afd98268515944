/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Verifies passwords against stored keys. Hashing deliberately takes milliseconds, and every HTTP request is a login, so
 * the results are cached. Once a hash has matched, no password is hashed for it again, whether it is right or wrong.
 */
public final class PasswordVerifier {
    private static final int PROVED_MAX = 2 * CredentialLines.CREDENTIALS_MAX;
    private static final int WRONG_MAX = 10_000;
    private static final int SALT_BYTES = 16;

    private final byte[] processSalt = new byte[SALT_BYTES];

    /** Maps each stored hash to a fast digest of its password. */
    private final Map<String, byte[]> proved = new ConcurrentHashMap<>();

    /** Lets a client repeat an outdated password at no cost. */
    private final Set<WrongPassword> wrong = ConcurrentHashMap.newKeySet();

    /** What is known about a password without hashing it. */
    private enum Verdict {
        RIGHT,
        WRONG,
        UNKNOWN
    }

    private record WrongPassword(String stored, long digest) {
        WrongPassword(String stored, byte[] digest) {
            this(stored, ByteBuffer.wrap(digest).getLong());
        }
    }

    public PasswordVerifier(SecureRandom random) {
        random.nextBytes(processSalt);
    }

    /** Returns the stored key that the password matches. */
    public Optional<String> matchingKey(List<String> keys, String password) {
        for (var stored : keys) {
            if (verdict(stored, password) == Verdict.RIGHT) {
                return Optional.of(stored);
            }
        }
        for (var stored : keys) {
            var verdict = verdict(stored, password);
            if (verdict == Verdict.RIGHT || (verdict == Verdict.UNKNOWN && hash(stored, password))) {
                return Optional.of(stored);
            }
        }
        return Optional.empty();
    }

    /** Returns whether {@link #matchingKey} would have to hash the password. */
    public boolean needsHashing(List<String> keys, String password) {
        var verdicts = keys.stream().map(stored -> verdict(stored, password)).toList();
        return verdicts.contains(Verdict.UNKNOWN) && !verdicts.contains(Verdict.RIGHT);
    }

    private Verdict verdict(String stored, String password) {
        var known = proved.get(stored);
        if (known != null) {
            return MessageDigest.isEqual(known, digest(password)) ? Verdict.RIGHT : Verdict.WRONG;
        }
        if (StoredKeys.isPlaintext(stored)) {
            return StoredKeys.matches(stored, password) ? Verdict.RIGHT : Verdict.WRONG;
        }
        return wrong.contains(new WrongPassword(stored, digest(password))) ? Verdict.WRONG : Verdict.UNKNOWN;
    }

    private boolean hash(String stored, String password) {
        if (StoredKeys.matches(stored, password)) {
            if (proved.size() >= PROVED_MAX) {
                proved.clear();
            }
            proved.put(stored, digest(password));
            return true;
        }
        if (wrong.size() >= WRONG_MAX) {
            wrong.clear();
        }
        wrong.add(new WrongPassword(stored, digest(password)));
        return false;
    }

    private byte[] digest(String password) {
        return Digests.sha256(processSalt, password.getBytes(UTF_8));
    }
}
