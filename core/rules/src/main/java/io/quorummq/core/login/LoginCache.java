/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.memory.BoundedMap;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The latest results of verifications, under keyed digests of their requests. It holds no password. Thread-safe. */
final class LoginCache {
    static final int ENTRIES_MAX = 10_000;

    /** Keeps a client that reconnects in a loop, and the two checks of one connection, away from the directory. */
    static final Duration FAILURE_TIME = Duration.ofSeconds(2);

    private static final int KEY_BYTES = 32;

    private final SecretKeySpec processKey;
    private final Map<String, LoginResult.Accepted> accepted = BoundedMap.fifo(ENTRIES_MAX);

    /** Separate, so that wrong passwords cannot displace valid logins. */
    private final Map<String, Failure> failures = BoundedMap.fifo(ENTRIES_MAX);

    LoginCache(SecureRandom random) {
        var bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        processKey = new SecretKeySpec(bytes, "HmacSHA256");
    }

    String keyOf(LoginRequest request) {
        try {
            var mac = Mac.getInstance(processKey.getAlgorithm());
            mac.init(processKey);
            add(request.domain(), mac);
            add(request.user(), mac);
            add(request.password(), mac);
            for (var certificate : request.certificates()) {
                mac.update(certificate.getEncoded());
            }
            return HexFormat.of().formatHex(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to compute the digest of " + request, e);
        }
    }

    /** Adds the characters themselves, because an encoder would map different invalid texts to the same bytes. */
    private static void add(@Nullable String field, Mac mac) {
        var text = Objects.toString(field, "");
        var bytes = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * text.length());
        bytes.putInt(text.length());
        bytes.asCharBuffer().put(text);
        mac.update(bytes.array());
    }

    /** Returns the accepted login, unless it has expired. */
    synchronized Optional<LoginResult.Accepted> accepted(String key, Instant now) {
        return Optional.ofNullable(accepted.get(key)).filter(login -> isValid(login, now));
    }

    /** Returns the result of a verification that has just failed. */
    synchronized Optional<LoginResult> failure(String key, Instant now) {
        return Optional.ofNullable(failures.get(key))
                .filter(failure -> now.isBefore(failure.time().plus(FAILURE_TIME)) && !isInFuture(failure.time(), now))
                .map(Failure::result);
    }

    /** Stores a result. An outage leaves an accepted login valid until it expires, whereas a rejection ends it. */
    synchronized void put(String key, LoginResult result, Instant now) {
        if (result instanceof LoginResult.Accepted login) {
            failures.remove(key);
            putAsNewest(accepted, key, login);
        } else {
            if (result instanceof LoginResult.Rejected) {
                accepted.remove(key);
            }
            putAsNewest(failures, key, new Failure(result, now));
        }
    }

    private static <V> void putAsNewest(Map<String, V> entries, String key, V value) {
        entries.remove(key);
        entries.put(key, value);
    }

    static boolean isValid(LoginResult.Accepted login, Instant now) {
        return now.isBefore(login.validUntil()) && !isInFuture(login.verifiedAt(), now);
    }

    /** Detects that the clock was set back by more than a small correction, which must not prolong an entry. */
    private static boolean isInFuture(Instant time, Instant now) {
        return time.isAfter(now.plus(FAILURE_TIME));
    }

    private record Failure(LoginResult result, Instant time) {}
}
