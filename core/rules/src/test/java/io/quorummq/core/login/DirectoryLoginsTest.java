/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.credential.LoginResult.Accepted;
import io.quorummq.core.credential.LoginResult.Rejected;
import io.quorummq.core.credential.LoginResult.Unavailable;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the cache, the limits and the timeouts of external logins. */
final class DirectoryLoginsTest {
    private static final LoginRequest ALICE = LoginRequest.ofPassword("alice", "right");
    private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");

    private final FakeDirectory directory = new FakeDirectory();
    private final LoginCounters counters = new LoginCounters();
    private volatile Instant now = NOON;
    private DirectoryLogins logins = newLogins(8);

    private DirectoryLogins newLogins(int timeoutSeconds) {
        return new DirectoryLogins(
                LoginSettings.of(getClass(), Map.of("threads", "1", "timeout-seconds", "" + timeoutSeconds)),
                directory,
                () -> new ConfiguredRoles(Set.of("shop"), false),
                id -> Optional.of(new Credential("app", "key")).filter(known -> id.equals("app")),
                () -> now,
                new SecureRandom(),
                counters);
    }

    @AfterEach
    void close() {
        directory.thaw.complete(null);
        logins.close();
    }

    private LoginResult logIn(LoginRequest request) {
        return logins.logIn(request, "test").join();
    }

    @Test
    void cachedLoginServesOnlyTheSamePassword() {
        assertThat(logIn(ALICE)).isInstanceOf(Accepted.class);
        assertThat(logIn(ALICE)).isInstanceOf(Accepted.class);
        assertThat(directory.calls).hasValue(1);
        assertThat(counters.cacheHits()).isEqualTo(1);

        assertThat(logIn(LoginRequest.ofPassword("alice", "wrong"))).isInstanceOf(Rejected.class);
        assertThat(logIn(LoginRequest.ofPassword("alicer", "ight"))).isInstanceOf(Rejected.class);
        assertThat(logIn(ALICE)).isInstanceOf(Accepted.class);
    }

    @Test
    void removedUserIsRejectedAfterHalfTheCacheTime() {
        var first = (Accepted) logIn(ALICE);
        directory.failure = new DirectoryException("removed", false);

        now = NOON.plusSeconds(31);

        await().until(() -> logins.renew(ALICE, first, "test") instanceof Rejected);
        assertThat(logIn(ALICE)).isEqualTo(new Rejected("removed"));
    }

    @Test
    void loginInUseIsRenewedBeforeItExpires() {
        var first = (Accepted) logIn(ALICE);

        now = NOON.plusSeconds(31);

        await().until(() -> logins.renew(ALICE, first, "test") instanceof Accepted renewed
                && renewed.validUntil().equals(NOON.plusSeconds(91)));
    }

    @Test
    void outageIsBridgedUntilTheCacheTimeEnds() {
        var first = (Accepted) logIn(ALICE);
        directory.failure = new DirectoryException("down", true);

        now = NOON.plusSeconds(59);
        assertThat(logIn(ALICE)).isEqualTo(first);
        assertThat(logins.renew(ALICE, first, "test")).isEqualTo(first);

        now = NOON.plusSeconds(60);
        assertThat(logIn(ALICE)).isInstanceOf(Unavailable.class);
        assertThat(logins.renew(ALICE, first, "test")).isInstanceOf(Unavailable.class);
    }

    @Test
    void clockThatIsSetBackDoesNotProlongALogin() {
        logIn(ALICE);
        directory.failure = new DirectoryException("removed", false);

        now = NOON.minusSeconds(3600);

        assertThat(logIn(ALICE)).isInstanceOf(Rejected.class);
    }

    @Test
    void loginEndsWithItsToken() {
        directory.expiry = NOON.plusSeconds(10);
        var first = (Accepted) logIn(ALICE);

        now = NOON.plusSeconds(10);

        assertThat(logins.renew(ALICE, first, "test")).isNotInstanceOf(Accepted.class);
        assertThat(logIn(ALICE)).isInstanceOf(Rejected.class);
    }

    @Test
    void nameOfABuiltInCredentialIsNeverExternal() {
        assertThat(logIn(LoginRequest.ofPassword("app", "right"))).isInstanceOf(Rejected.class);
        assertThat(directory.calls).hasValue(0);

        assertThat(logIn(new LoginRequest(null, "right", List.of(), null)).toString())
                .contains("Rejected", "built-in credential");
    }

    @Test
    void frozenDirectoryFillsOnlyItsOwnLimitedQueue() {
        directory.thaw = new CompletableFuture<>();
        var first = logins.logIn(ALICE, "test");
        var same = logins.logIn(ALICE, "test");
        for (var i = 0; i < LoginThreads.WAITING_MAX; i++) {
            assertThat(logins.logIn(LoginRequest.ofPassword("user" + i, "wrong"), "test"))
                    .isNotDone();
        }

        assertThat(logIn(LoginRequest.ofPassword("bob", "right")).toString()).contains("Unavailable", "waiting");
        assertThat(logIn(new LoginRequest(null, "eyJhbGci.e30.c2ln", List.of(), null)))
                .isInstanceOf(Rejected.class);
        assertThat(counters.pending()).isEqualTo(LoginThreads.WAITING_MAX + 1);

        directory.thaw.complete(null);
        assertThat(first.join()).isInstanceOf(Accepted.class).isEqualTo(same.join());
    }

    @Test
    void timeoutEndsTheWaitAndFreesTheThread() {
        logins.close();
        logins = newLogins(1);
        directory.thaw = new CompletableFuture<>();

        assertThat(logIn(ALICE).toString()).contains("Unavailable", "within 1 s");

        await().until(() -> directory.interrupts.get() == 1);
    }

    /** Accepts the password {@code right}. A login without a name belongs to {@code app} and never waits. */
    private static final class FakeDirectory implements Directory {
        final AtomicInteger calls = new AtomicInteger();
        final AtomicInteger interrupts = new AtomicInteger();
        volatile CompletableFuture<Void> thaw = CompletableFuture.completedFuture(null);
        volatile DirectoryException failure;
        volatile Instant expiry = Instant.MAX;

        @Override
        public DirectoryUser authenticate(LoginRequest request) throws DirectoryException {
            calls.incrementAndGet();
            if (request.user() != null) {
                awaitThaw();
            }
            if (failure != null) {
                throw failure;
            }
            if (!"right".equals(request.password())) {
                throw new DirectoryException("wrong password", false);
            }
            return new DirectoryUser(Objects.toString(request.user(), "app"), Set.of("shop"), expiry);
        }

        private void awaitThaw() throws DirectoryException {
            try {
                thaw.get();
            } catch (InterruptedException | ExecutionException e) {
                interrupts.incrementAndGet();
                throw new DirectoryException("interrupted", true);
            }
        }

        @Override
        public boolean needsPasswords() {
            return true;
        }
    }
}
