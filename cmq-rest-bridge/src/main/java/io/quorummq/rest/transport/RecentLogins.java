/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import io.quorummq.core.memory.BoundedMap;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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
    private final Map<Long, Instant> successes = BoundedMap.fifo(ENTRIES_MAX);

    private final Map<Long, Misses> misses = BoundedMap.fifo(ENTRIES_MAX);

    public RecentLogins(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the value that stands for a login in this table, from which its key cannot be read. */
    public static long fingerprint(String address, String user, String key) {
        var text = address + " " + user.length() + " " + user + key;
        return ByteBuffer.wrap(Digests.sha256(text.getBytes(UTF_8))).getLong();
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
        misses.remove(client);
        misses.put(client, new Misses(count.since(), count.keys() + 1));
        return false;
    }

    private boolean contains(long fingerprint) {
        var success = successes.get(fingerprint);
        return success != null
                && Duration.between(success, clock.instant()).abs().compareTo(LIFETIME) < 0;
    }

    public synchronized void add(long fingerprint) {
        successes.remove(fingerprint);
        successes.put(fingerprint, clock.instant());
    }

    public synchronized void remove(long fingerprint) {
        successes.remove(fingerprint);
    }

    private record Misses(Instant since, long keys) {}
}
