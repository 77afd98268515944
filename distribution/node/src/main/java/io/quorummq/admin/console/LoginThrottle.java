/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the rate of failed logins to slow down key guessing. Failures are counted per client address, so that an
 * attacker cannot lock out a user who connects from another address.
 */
final class LoginThrottle {
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final int FAILURES_OF_USER_MAX = 5;
    private static final int FAILURES_OF_ADDRESS_MAX = 30;
    private static final int ADDRESSES_MAX = 1000;

    /** The shared entry for all addresses that do not fit into the table. */
    private static final String OTHER_ADDRESSES = "";

    private final InstantSource clock;
    private final Map<String, List<String>> failedUsersByAddress = new HashMap<>();
    private Instant windowEnd = Instant.MIN;

    LoginThrottle(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Returns whether a login attempt is allowed. The attempt counts as failed until {@link #succeeded} is called, so
     * concurrent attempts are subject to the same limit as sequential ones.
     */
    synchronized boolean allows(String address, String user) {
        var now = clock.instant();
        if (!now.isBefore(windowEnd) || now.plus(WINDOW).isBefore(windowEnd)) {
            failedUsersByAddress.clear();
            windowEnd = now.plus(WINDOW);
        }
        if (failedUsersByAddress.size() >= ADDRESSES_MAX && !failedUsersByAddress.containsKey(address)) {
            return false;
        }
        var failed = failedUsersByAddress.computeIfAbsent(address, first -> new ArrayList<>());
        if (failed.size() >= FAILURES_OF_ADDRESS_MAX || Collections.frequency(failed, user) >= FAILURES_OF_USER_MAX) {
            return false;
        }
        failed.add(user);
        return true;
    }

    /**
     * Applies only the per-user limit to an existing user whom {@link #allows} has rejected. Many users share an
     * address behind a proxy or a tunnel, and failures under other names must not lock them out.
     */
    synchronized boolean allowsExisting(String address, String user) {
        var failed = failedUsersByAddress.computeIfAbsent(tracked(address), first -> new ArrayList<>());
        if (Collections.frequency(failed, user) >= FAILURES_OF_USER_MAX) {
            return false;
        }
        failed.add(user);
        return true;
    }

    private String tracked(String address) {
        return failedUsersByAddress.containsKey(address) ? address : OTHER_ADDRESSES;
    }

    synchronized void succeeded(String address, String user) {
        var failed = failedUsersByAddress.get(tracked(address));
        if (failed != null) {
            failed.remove(user);
        }
    }
}
