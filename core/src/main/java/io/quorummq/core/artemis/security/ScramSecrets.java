/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credentials;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.activemq.artemis.spi.core.security.scram.SCRAM;
import org.apache.activemq.artemis.spi.core.security.scram.ScramException;
import org.apache.activemq.artemis.spi.core.security.scram.ScramUtils;
import org.apache.activemq.artemis.spi.core.security.scram.UserData;

/**
 * Caches the server-side SCRAM-SHA-256 secrets of each credential, which are derived from the stored key at the first
 * login.
 *
 * <p>Derivation deliberately takes milliseconds, so the result is cached for as long as the credential is unchanged.
 * Salts are stable for the life of the process. An unknown user also gets a salt, along with data that matches no
 * password, so that the exchange does not reveal which users exist. That data is cheap to compute, so unknown users
 * cannot keep the server busy.
 */
final class ScramSecrets {
    private static final int ITERATIONS = 4096;
    private static final int KEY_BYTES = 32;

    private final Credentials credentials;
    private final byte[] processKey = new byte[KEY_BYTES];
    private final ConcurrentMap<String, List<ScramSecret>> derived = new ConcurrentHashMap<>();
    private volatile int sizeAfterSweep;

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
        var keys = credential.get().plaintextKeys();
        return derived.compute(
                user,
                (id, known) -> known != null
                                && known.stream().map(ScramSecret::key).toList().equals(keys)
                        ? known
                        : keys.stream()
                                .map(key -> new ScramSecret(key, derive(user, key)))
                                .toList());
    }

    private UserData derive(String user, String key) {
        try {
            var data = ScramUtils.byteArrayToStringData(ScramUtils.newPassword(
                    key,
                    pseudoRandom("salt", user),
                    ITERATIONS,
                    MessageDigest.getInstance(SCRAM.SHA256.getDigest()),
                    Mac.getInstance(SCRAM.SHA256.getHmac())));
            return new UserData(data.salt, data.iterations, data.serverKey, data.storedKey);
        } catch (GeneralSecurityException | ScramException e) {
            throw new IllegalStateException("cannot derive the SCRAM data of user " + user, e);
        }
    }

    /** Returns decoy SCRAM data that matches no key. */
    UserData decoyFor(String user) {
        var base64 = Base64.getEncoder();
        return new UserData(
                base64.encodeToString(pseudoRandom("salt", user)),
                ITERATIONS,
                base64.encodeToString(pseudoRandom("server key", user)),
                base64.encodeToString(pseudoRandom("stored key", user)));
    }

    private byte[] pseudoRandom(String purpose, String user) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(processKey, mac.getAlgorithm()));
            return mac.doFinal((purpose + '\0' + user).getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support HmacSHA256", e);
        }
    }
}
