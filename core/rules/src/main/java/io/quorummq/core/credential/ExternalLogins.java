/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.concurrent.CompletableFuture;

/**
 * Authenticates users that have no built-in credential, such as those of an LDAP directory. All methods are thread-safe
 * and never block, so network threads may call them.
 */
public interface ExternalLogins {
    /** The logins of a node whose operator has not enabled them. */
    @SuppressWarnings("ClassInitializationDeadlock") // Nothing else refers to that class.
    ExternalLogins DISABLED = new DisabledLogins();

    boolean isEnabled();

    /** Returns whether a login module may need the password itself, which a client does not send with SCRAM. */
    boolean needsPasswords();

    /** Returns whether a login module for bearer tokens is in use. */
    default boolean acceptsTokens() {
        return false;
    }

    /**
     * Returns whether {@link #logIn} is responsible for the request. That is the case if external logins are enabled, the
     * request has a password or a certificate, and its user name is not that of a built-in credential.
     */
    boolean handles(LoginRequest request);

    /**
     * Verifies a login, or returns the cached result. The future never fails and completes within the configured timeout,
     * on a thread that must not be blocked. The caller logs a rejection.
     *
     * @param from the client's address, for the audit log
     */
    CompletableFuture<LoginResult> logIn(LoginRequest request, String from);

    /**
     * Returns the current state of an accepted login, and has it verified again in the background before it expires. The
     * holder of a connection calls this at least once per second, and ends the connection unless the login is accepted.
     */
    LoginResult renew(LoginRequest request, LoginResult.Accepted last, String from);
}
