/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.concurrent.CompletableFuture;

/** Rejects every external login. */
final class DisabledLogins implements ExternalLogins {
    private static final LoginResult REJECTED = new LoginResult.Rejected("external logins are not enabled");

    @Override
    public boolean isEnabled() {
        return false;
    }

    @Override
    public boolean needsPasswords() {
        return false;
    }

    @Override
    public boolean handles(LoginRequest request) {
        return false;
    }

    @Override
    public CompletableFuture<LoginResult> logIn(LoginRequest request, String from) {
        return CompletableFuture.completedFuture(REJECTED);
    }

    @Override
    public LoginResult renew(LoginRequest request, LoginResult.Accepted last, String from) {
        return REJECTED;
    }
}
