/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the logins that have recently succeeded, so that the failures of another client at the same address do not
 * lock them out. It only exempts a login from the limit on failures, and does not replace the check of its key.
 */
public final class RecentLogins {
    private static final Duration LIFETIME = Duration.ofMinutes(5);
    private static final int ENTRIES_MAX = 10_000;
    private static final Duration MISS_WINDOW = Duration.ofMinutes(1);
    private static final int MISSES_MAX = 100;

    /** The length of a generated key. */
    private static final int UNGUESSABLE_CHARACTERS = 32;

    private final InstantSource clock;

    /** In the order of their last success. */
    private final Map<Long, Instant> successes = new LinkedHashMap<>();

    private final Map<Long, Misses> misses = new LinkedHashMap<>();

    public RecentLogins(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the value that stands for a login in this table, from which its key cannot be read. */
    public static long fingerprint(String address, String user, String key) {
        try {
            var text = address + " " + user.length() + " " + user + key;
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime does not support SHA-256", e);
        }
    }

    /**
     * Returns whether the key has recently logged in from the address. The answer tells a guess from the right key, so
     * for a short key it is always no once the address has tried too many other keys for the user.
     */
    public synchronized boolean exempts(String address, String user, String key) {
        var now = clock.instant();
        var client = fingerprint(address, user, "");
        var known = misses.get(client);
        var count = known == null || Duration.between(known.since(), now).abs().compareTo(MISS_WINDOW) >= 0
                ? new Misses(now, 0)
                : known;
        if ((count.keys() < MISSES_MAX || key.length() >= UNGUESSABLE_CHARACTERS)
                && contains(fingerprint(address, user, key))) {
            return true;
        }
        if (misses.remove(client) == null && misses.size() >= ENTRIES_MAX) {
            misses.remove(misses.keySet().iterator().next());
        }
        misses.put(client, new Misses(count.since(), count.keys() + 1));
        return false;
    }

    private boolean contains(long fingerprint) {
        var success = successes.get(fingerprint);
        return success != null
                && Duration.between(success, clock.instant()).abs().compareTo(LIFETIME) < 0;
    }

    public synchronized void add(long fingerprint) {
        if (successes.remove(fingerprint) == null && successes.size() >= ENTRIES_MAX) {
            successes.remove(successes.keySet().iterator().next());
        }
        successes.put(fingerprint, clock.instant());
    }

    public synchronized void remove(long fingerprint) {
        successes.remove(fingerprint);
    }

    private record Misses(Instant since, long keys) {}
}
