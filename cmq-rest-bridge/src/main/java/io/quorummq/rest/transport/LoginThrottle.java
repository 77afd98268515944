/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import io.quorummq.core.credential.FailedLoginPacer;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits how fast keys can be guessed over HTTP. Failures count against one user at one client address, so a client
 * cannot lock out other users or other addresses. Over the limit, the console rejects further attempts ({@link #allows}).
 * The REST API, where every request is a login, makes them take turns ({@link #reserveTurn}). Each uses its own instance.
 */
public final class LoginThrottle {
    public static final Duration WINDOW = Duration.ofMinutes(1);
    public static final int ENTRIES_MAX = 10_000;
    private static final int ADDRESSES_MAX = 1000;

    private static final int FAILURES_OF_USER_MAX = 5;
    private static final int FAILURES_OF_ADDRESS_MAX = 30;
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final int IPV6_NETWORK_BYTES = 8;

    /** The entry that is shared by the addresses beyond {@link #ADDRESSES_MAX}. */
    private static final String OTHER_ADDRESSES = "";

    private final InstantSource clock;
    private final RecentLogins recent;

    /** In the order of creation, which is also the order of expiry. */
    private final Map<Client, Failures> failures = new LinkedHashMap<>();

    private int addresses;

    public LoginThrottle(InstantSource clock) {
        this.clock = clock;
        this.recent = new RecentLogins(clock);
    }

    /**
     * Returns whether a login attempt is allowed. The attempt counts as failed until it is {@linkplain #forgive forgiven},
     * so concurrent attempts are subject to the same limit as sequential ones.
     */
    public synchronized boolean allows(String address, String user) {
        while (!failures.isEmpty() && isExpired(failures.values().iterator().next())) {
            remove(oldest());
        }
        var ofAddress = new Client(address, null);
        return (addresses < ADDRESSES_MAX || failures.containsKey(ofAddress))
                && entry(ofAddress).count < FAILURES_OF_ADDRESS_MAX
                && allowsExisting(address, user);
    }

    /**
     * Applies only the per-user limit to an existing user whom {@link #allows} has rejected. Many users share an
     * address behind a proxy or a tunnel, and failures under other names must not lock them out.
     */
    public synchronized boolean allowsExisting(String address, String user) {
        var client = tracked(address, user);
        var ofUser = entry(client);
        if (ofUser.count >= FAILURES_OF_USER_MAX) {
            return false;
        }
        ofUser.count++;
        entry(client.anyUser()).count++;
        return true;
    }

    /** Stops counting an allowed attempt as failed. */
    public synchronized void forgive(String address, String user) {
        var client = tracked(address, user);
        var ofUser = current(client);
        if (ofUser != null && ofUser.count > 0) {
            if (--ofUser.count == 0) {
                remove(client);
            }
            var ofAddress = entry(client.anyUser());
            ofAddress.count = Math.max(0, ofAddress.count - 1);
        }
    }

    private Client tracked(String address, String user) {
        return new Client(failures.containsKey(new Client(address, null)) ? address : OTHER_ADDRESSES, user);
    }

    /**
     * Returns the time after which the key may be verified, or an empty result if it is rejected unverified. After
     * several wrong keys, new keys take turns, however many connections send them. Repeating one wrong key is not
     * guessing, so a client with an outdated key does not delay those that share its address and user name.
     */
    public synchronized Optional<Duration> reserveTurn(InetAddress address, String user, String key) {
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

    public void succeeded(InetAddress address, String user, String key) {
        recent.add(Client.of(address, user).fingerprint(key));
    }

    /**
     * Counts a failed login, and returns whether the client had already reached a limit.
     *
     * @param exists whether the user exists; an address gets only a few entries for invented names
     */
    public synchronized boolean failed(InetAddress address, String user, String key, boolean exists) {
        var client = Client.of(address, user);
        recent.remove(client.fingerprint(key));
        var isOverLimit = ++entryWithEviction(client.anyUser()).count > FAILURES_OF_ADDRESS_MAX;
        if (isOverLimit && !exists) {
            return true;
        }
        var ofUser = entryWithEviction(client);
        if (ofUser.wrongKeys.size() < FAILURES_OF_USER_MAX) {
            ofUser.wrongKeys.add(client.fingerprint(key));
        }
        return ++ofUser.count > FAILURES_OF_USER_MAX || isOverLimit;
    }

    public synchronized int size() {
        return failures.size();
    }

    private @Nullable Failures current(Client client) {
        var known = failures.get(client);
        if (known != null && isExpired(known)) {
            remove(client);
            return null;
        }
        return known;
    }

    /** The absolute value also ends the window if the clock is set back. */
    private boolean isExpired(Failures known) {
        return Duration.between(known.since, clock.instant()).abs().compareTo(WINDOW) >= 0;
    }

    private Failures entry(Client client) {
        var known = current(client);
        if (known == null) {
            known = new Failures(clock.instant());
            failures.put(client, known);
            addresses += client.user() == null ? 1 : 0;
        }
        return known;
    }

    /** A full table forgets its oldest entry. Rejecting new clients instead would let an attacker lock them out. */
    private Failures entryWithEviction(Client client) {
        var known = entry(client);
        if (failures.size() > ENTRIES_MAX) {
            remove(oldest());
        }
        return known;
    }

    private Client oldest() {
        return failures.keySet().iterator().next();
    }

    private void remove(Client client) {
        failures.remove(client);
        addresses -= client.user() == null ? 1 : 0;
    }

    /** A user name at an address, or all of them if it is null. */
    private record Client(String network, @Nullable String user) {
        /** Counts an IPv6 network as one address, since one machine can use a whole such network. */
        static Client of(InetAddress address, String user) {
            var bytes = address.getAddress();
            return new Client(HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES)), user);
        }

        Client anyUser() {
            return new Client(network, null);
        }

        long fingerprint(String key) {
            return RecentLogins.fingerprint(network, Objects.requireNonNull(user), key);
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
