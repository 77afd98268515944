/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import io.quorummq.core.credential.LoginRequest;

/** The source of external users, such as the login modules of a JAAS configuration. */
public interface Directory {
    /** Authenticates a client. The call may block, runs on several threads at once, and is interrupted on a timeout. */
    DirectoryUser authenticate(LoginRequest request) throws DirectoryException;

    /** Returns whether any login needs a password or a token. */
    boolean needsPasswords();

    /** Returns whether a login module for bearer tokens is in use. */
    default boolean acceptsTokens() {
        return false;
    }
}
