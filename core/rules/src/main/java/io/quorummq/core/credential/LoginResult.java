/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.time.Instant;

/** The outcome of an external login. A reason is meant for the log, and must not be sent to the client. */
public sealed interface LoginResult {
    /**
     * The user has been verified and has at least one role.
     *
     * @param credential the {@linkplain Credential#isExternal external} credential
     * @param validUntil the end of the cache time or of the token's lifetime, on this node's wall clock
     */
    record Accepted(Credential credential, Instant verifiedAt, Instant validUntil) implements LoginResult {}

    /** The login is wrong, or its user has no role. Repeating it does not help. */
    record Rejected(String reason) implements LoginResult {}

    /** The login could not be verified, for example because the directory does not respond. It may be repeated. */
    record Unavailable(String reason) implements LoginResult {}
}
