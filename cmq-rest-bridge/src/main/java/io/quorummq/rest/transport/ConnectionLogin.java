/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import org.eclipse.jetty.util.Attributes;
import org.jspecify.annotations.Nullable;

/**
 * The login that last succeeded on one HTTP connection. Repeating it is not a guess, however short the key is. Any other
 * attempt erases it, so a client that shares a proxy's connection cannot test keys against it.
 */
public final class ConnectionLogin {
    private static final String ATTRIBUTE = ConnectionLogin.class.getName();

    private @Nullable Long fingerprint;

    public static ConnectionLogin of(Attributes connection) {
        if (connection.getAttribute(ATTRIBUTE) instanceof ConnectionLogin known) {
            return known;
        }
        var created = new ConnectionLogin();
        connection.setAttribute(ATTRIBUTE, created);
        return created;
    }

    /** Starts an attempt, and returns whether it repeats the previous one, which succeeded. The key must still be verified. */
    public synchronized boolean begin(String user, String key) {
        var previous = fingerprint;
        fingerprint = null;
        return previous != null && previous == RecentLogins.fingerprint("", user, key);
    }

    public synchronized void succeeded(String user, String key) {
        fingerprint = RecentLogins.fingerprint("", user, key);
    }
}
