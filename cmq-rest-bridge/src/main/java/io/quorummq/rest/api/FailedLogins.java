/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.credential.FailedLoginPacer;
import io.quorummq.rest.transport.RecentLogins;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits how fast keys can be guessed. Failures count against one user at one client address, so a client cannot lock
 * out other users or other addresses. Successful logins are not counted, because every request is a login.
 */
final class FailedLogins {
    static final Duration WINDOW = Duration.ofMinutes(1);
    static final int ENTRIES_MAX = 10_000;

    private static final int FAILURES_OF_USER_MAX = 5;
    private static final int FAILURES_OF_ADDRESS_MAX = 30;
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final int IPV6_NETWORK_BYTES = 8;

    /** The user name under which all failures of an address are counted. No credential has it. */
    private static final String ANY_USER = "";

    private final InstantSource clock;
    private final RecentLogins recent;

    /** In the order of creation, which is also the order of expiry. */
    private final Map<Client, Failures> failures = new LinkedHashMap<>();

    FailedLogins(InstantSource clock) {
        this.clock = clock;
        this.recent = new RecentLogins(clock);
    }

    /**
     * Returns the time after which the key may be verified, or an empty result if it is rejected unverified. After
     * several wrong keys, new keys take turns, however many connections send them. Repeating one wrong key is not
     * guessing, so a client with an outdated key does not delay those that share its address and user name.
     */
    synchronized Optional<Duration> reserveTurn(InetAddress address, String user, String key) {
        var client = Client.of(address, user);
        var known = failures.isEmpty() ? null : current(client);
        if (known == null || known.count < FAILURES_OF_USER_MAX) {
            return Optional.of(Duration.ZERO);
        }
        if (known.wrongKeys.contains(client.fingerprint(key))) {
            return Optional.empty();
        }
        if (known.wrongKeys.size() < FAILURES_OF_USER_MAX || recent.exempts(client.network(), user, key)) {
            return Optional.of(Duration.ZERO);
        }
        var now = clock.instant();
        var turn = (known.lastTurn.isAfter(now) ? known.lastTurn : now).plus(FailedLoginPacer.DELAY);
        if (turn.isAfter(now.plus(WAIT_MAX))) {
            return Optional.empty();
        }
        known.lastTurn = turn;
        return Optional.of(Duration.between(now, turn));
    }

    void succeeded(InetAddress address, String user, String key) {
        recent.add(Client.of(address, user).fingerprint(key));
    }

    /**
     * Counts a failed login, and returns whether the client had already reached a limit.
     *
     * @param exists whether the user exists; an address gets only a few entries for invented names
     */
    synchronized boolean failed(InetAddress address, String user, String key, boolean exists) {
        var client = Client.of(address, user);
        recent.remove(client.fingerprint(key));
        var isOverLimit = ++entry(Client.of(address, ANY_USER)).count > FAILURES_OF_ADDRESS_MAX;
        if (isOverLimit && !exists) {
            return true;
        }
        var ofUser = entry(client);
        if (ofUser.wrongKeys.size() < FAILURES_OF_USER_MAX) {
            ofUser.wrongKeys.add(client.fingerprint(key));
        }
        return ++ofUser.count > FAILURES_OF_USER_MAX || isOverLimit;
    }

    synchronized int size() {
        return failures.size();
    }

    private @Nullable Failures current(Client client) {
        var known = failures.get(client);
        // The absolute value also ends the window if the clock is set back.
        if (known != null
                && Duration.between(known.since, clock.instant()).abs().compareTo(WINDOW) >= 0) {
            failures.remove(client);
            return null;
        }
        return known;
    }

    /** A full table forgets its oldest entry. Rejecting new clients instead would let an attacker lock them out. */
    private Failures entry(Client client) {
        var known = current(client);
        if (known != null) {
            return known;
        }
        if (failures.size() >= ENTRIES_MAX) {
            failures.remove(failures.keySet().iterator().next());
        }
        var created = new Failures(clock.instant());
        failures.put(client, created);
        return created;
    }

    /** A user name at an IPv4 address or in an IPv6 network, since one machine can use a whole such network. */
    private record Client(String network, String user) {
        static Client of(InetAddress address, String user) {
            var bytes = address.getAddress();
            return new Client(HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES)), user);
        }

        long fingerprint(String key) {
            return RecentLogins.fingerprint(network, user, key);
        }
    }

    private static final class Failures {
        private final Instant since;
        private final Set<Long> wrongKeys = new HashSet<>(2);
        private long count;
        private Instant lastTurn = Instant.MIN;

        Failures(Instant since) {
            this.since = since;
        }
    }
}
