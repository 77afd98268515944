/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalAccount;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.tenant.TenantName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** External logins without a cache that know the user alice of tenant a, whose password is also her token. */
public final class FakeDirectory implements ExternalLogins {
    public static final Credential ALICE = ExternalAccount.of("alice", new TenantName("a"), Set.of("writers"));
    public static final String PASSWORD = "wonder";

    private final Credentials builtIn;
    private final List<Pending> pending = new CopyOnWriteArrayList<>();
    private volatile boolean isFrozen;

    public FakeDirectory(Credentials builtIn) {
        this.builtIn = builtIn;
    }

    /** Returns the built-in credentials, with this directory for their external logins. */
    public Credentials credentials() {
        return new Credentials() {
            @Override
            public Optional<Credential> find(String secretId) {
                return builtIn.find(secretId);
            }

            @Override
            public ExternalLogins externalLogins() {
                return FakeDirectory.this;
            }
        };
    }

    /** Makes further logins wait. */
    public void freeze() {
        isFrozen = true;
    }

    /** Verifies the waiting logins in the order of their arrival. */
    public void thaw() {
        release().forEach(login -> login.result().complete(verify(login.request())));
    }

    /** Ends the waiting logins without a verdict. Further logins are verified again. */
    public void timeOut() {
        release().forEach(login -> login.result().complete(new LoginResult.Unavailable("timed out")));
    }

    private List<Pending> release() {
        isFrozen = false;
        var released = List.copyOf(pending);
        pending.clear();
        return released;
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    public boolean needsPasswords() {
        return true;
    }

    @Override
    public boolean handles(LoginRequest request) {
        var user = request.user();
        return request.password() != null && (user == null || builtIn.find(user).isEmpty());
    }

    @Override
    public CompletableFuture<LoginResult> logIn(LoginRequest request, String from) {
        if (!isFrozen) {
            return CompletableFuture.completedFuture(verify(request));
        }
        var login = new Pending(request, new CompletableFuture<>());
        pending.add(login);
        return login.result();
    }

    @Override
    public LoginResult renew(LoginRequest request, LoginResult.Accepted last, String from) {
        return verify(request);
    }

    private LoginResult verify(LoginRequest request) {
        var isAlice = request.user() == null || "alice".equals(request.user());
        return isAlice && PASSWORD.equals(request.password())
                ? new LoginResult.Accepted(ALICE, Instant.EPOCH, Instant.MAX)
                : new LoginResult.Rejected("the login is wrong");
    }

    private record Pending(LoginRequest request, CompletableFuture<LoginResult> result) {}
}
