/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.KeyVerifier;
import io.quorummq.core.credential.StoredKeys;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.activemq.artemis.spi.core.security.scram.UserData;

/**
 * Provides the server-side SCRAM-SHA-256 secrets of each credential: its stored verifiers, or those derived from its
 * plaintext keys at the first login.
 *
 * <p>Derivation deliberately takes milliseconds, so the result is cached for as long as the credential is unchanged.
 * Salts are stable for the life of the process. An unknown user also gets a salt, along with data that matches no
 * password, so that the exchange does not reveal which users exist. That data is cheap to compute, so unknown users
 * cannot keep the server busy.
 */
final class ScramSecrets {
    private static final int KEY_BYTES = 32;

    private final Credentials credentials;
    private final byte[] processKey = new byte[KEY_BYTES];
    private final ConcurrentMap<String, Derived> derived = new ConcurrentHashMap<>();
    private volatile int sizeAfterSweep;

    private record Derived(List<String> keys, List<ScramSecret> secrets) {}

    ScramSecrets(Credentials credentials, SecureRandom random) {
        this.credentials = credentials;
        random.nextBytes(processKey);
    }

    Credentials credentials() {
        return credentials;
    }

    /**
     * Returns one secret for each of the user's keys that is usable for SCRAM, all with the same salt. Returns an empty
     * list for an unknown user.
     */
    List<ScramSecret> of(String user) {
        var credential = credentials.find(user);
        if (credential.isEmpty()) {
            derived.remove(user);
            return List.of();
        }
        if (derived.size() > 2 * sizeAfterSweep) {
            // A removed user need not ever try to log in again.
            derived.keySet().removeIf(id -> credentials.find(id).isEmpty());
            sizeAfterSweep = derived.size();
        }
        var keys = credential.get().keys();
        return derived.compute(
                        user, (id, known) -> known != null && known.keys().equals(keys) ? known : derive(user, keys))
                .secrets();
    }

    private Derived derive(String user, List<String> keys) {
        var salt = StoredKeys.saltOf(keys).orElseGet(() -> saltOf(user));
        var secrets = new ArrayList<ScramSecret>();
        for (var key : keys) {
            var verifier =
                    StoredKeys.isPlaintext(key) ? Optional.of(KeyVerifier.derive(key, salt)) : KeyVerifier.of(key);
            verifier.filter(one -> one.salt().equals(salt))
                    .ifPresent(one -> secrets.add(new ScramSecret(key, dataOf(one))));
        }
        return new Derived(keys, List.copyOf(secrets));
    }

    /** Returns decoy SCRAM data that matches no key. */
    UserData decoyFor(String user) {
        var base64 = Base64.getEncoder();
        return dataOf(new KeyVerifier(
                saltOf(user),
                base64.encodeToString(pseudoRandom("stored key", user)),
                base64.encodeToString(pseudoRandom("server key", user))));
    }

    private static UserData dataOf(KeyVerifier verifier) {
        var salt = verifier.salt();
        return new UserData(salt.value(), salt.iterations(), verifier.serverKey(), verifier.storedKey());
    }

    private KeyVerifier.Salt saltOf(String user) {
        return KeyVerifier.Salt.of(pseudoRandom("salt", user));
    }

    private byte[] pseudoRandom(String purpose, String user) {
        return Digests.hmac("HmacSHA256", processKey, (purpose + '\0' + user).getBytes(UTF_8));
    }
}
