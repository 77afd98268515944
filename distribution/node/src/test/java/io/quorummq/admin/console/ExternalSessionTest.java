/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalAccount;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.api.Problem;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the console sessions of external users. */
final class ExternalSessionTest {
    private static final String PASSWORD = "wonderland";
    private static final String ADDRESS = "office";

    private final Map<String, String> stored = new HashMap<>();
    private final ConsoleAuthenticator node = newNode();
    private LoginResult verdict = accepted("writers");

    @Test
    void anotherNodeVerifiesTheSessionAlthoughNeitherCookieNorClusterHasThePassword() {
        var cookie = logIn("alice", PASSWORD);

        verdict = accepted("readers");

        assertThat(user(newNode(), cookie)).isEqualTo("external:alice readers");
        assertThat(cookie + stored).doesNotContain(PASSWORD);
        assertThat(stored.toString()).doesNotContain(SessionCookie.parse(cookie).sealed());
    }

    @Test
    void rejectionEndsTheSessionForGood() {
        var cookie = logIn("alice", PASSWORD);

        verdict = new LoginResult.Rejected("there is no such user");
        assertThat(user(node, cookie)).isEqualTo("401");

        verdict = accepted("writers");
        assertThat(user(node, cookie)).isEqualTo("401");
    }

    @Test
    void outageOfTheDirectoryKeepsTheSessionAndAllowsALogout() {
        var kept = logIn("alice", PASSWORD);
        var ended = logIn("alice", PASSWORD);

        verdict = new LoginResult.Unavailable("timed out");
        assertThat(user(node, kept)).isEqualTo("503");
        assertThat(Stream.generate(() -> logIn("alice", PASSWORD)).limit(10)).containsOnly("503");
        node.logOut(SessionCookie.parse(ended), Runnable::run).join();

        verdict = accepted("writers");
        assertThat(user(node, kept)).isEqualTo("external:alice writers");
        assertThat(user(node, ended)).isEqualTo("401");
    }

    @Test
    void tokenWithoutItsOwnSealedLoginIsNoSession() {
        var own = SessionCookie.parse(logIn("alice", PASSWORD));
        var other = SessionCookie.parse(logIn("alice", PASSWORD));

        for (var sealed : List.of("", "AAAA", "%", other.sealed())) {
            assertThat(user(node, new SessionCookie(own.token(), sealed).value()))
                    .isEqualTo("401");
        }
        assertThat(user(node, own.value())).isEqualTo("external:alice writers");
    }

    @Test
    void guessesUnderOtherSpellingsShareOneLimit() {
        for (var name : List.of("alice", "Alice", "ALICE", " alice", "alice ")) {
            assertThat(logIn(name, "wrong")).isEqualTo("401");
        }

        assertThat(logIn("alice", PASSWORD)).isEqualTo("429");
    }

    @Test
    void longestLoginFitsIntoACookie() {
        assertThat(logIn("", PASSWORD + "x".repeat(2865))).hasSizeBetween(3900, 4000);
        assertThat(logIn("", PASSWORD + "x".repeat(2866))).isEqualTo("413");
    }

    private static LoginResult accepted(String role) {
        var alice = ExternalAccount.of("alice", TenantName.DEFAULT, Set.of(role));
        return new LoginResult.Accepted(alice, Instant.EPOCH, Instant.MAX);
    }

    private ConsoleAuthenticator newNode() {
        return new ConsoleAuthenticator(
                new Directory(),
                new StoredLines(),
                Duration.ofHours(1),
                InstantSource.fixed(Instant.EPOCH),
                new SecureRandom());
    }

    private String logIn(String user, String password) {
        return resultOrStatus(() -> node.logIn(LoginRequest.ofPassword(user, password), ADDRESS, Runnable::run));
    }

    private static String user(ConsoleAuthenticator asked, String cookie) {
        return resultOrStatus(() -> asked.sessionUser(SessionCookie.parse(cookie), List.of(), ADDRESS, Runnable::run)
                .thenApply(Credential::account));
    }

    private static String resultOrStatus(Supplier<CompletableFuture<String>> call) {
        return CompletableFuture.completedFuture(call)
                .thenCompose(Supplier::get)
                .exceptionally(failure -> String.valueOf(((Problem) FutureFailure.cause(failure)).status()))
                .join();
    }

    /** Gives the current verdict for the right password. There are no built-in credentials. */
    private final class Directory implements Credentials, ExternalLogins {
        @Override
        public Optional<Credential> find(String secretId) {
            return Optional.empty();
        }

        @Override
        public ExternalLogins externalLogins() {
            return this;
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
            return true;
        }

        @Override
        public CompletableFuture<LoginResult> logIn(LoginRequest request, String from) {
            var isRight = String.valueOf(request.password()).startsWith(PASSWORD);
            return CompletableFuture.completedFuture(isRight ? verdict : new LoginResult.Rejected("wrong password"));
        }

        @Override
        public LoginResult renew(LoginRequest request, LoginResult.Accepted last, String from) {
            return logIn(request, from).join();
        }
    }

    /** Keeps the sessions in the form in which they are replicated. */
    private final class StoredLines implements SessionStore {
        @Override
        public CompletableFuture<Void> begin(ConsoleSession session) {
            stored.put(session.id(), session.line());
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Optional<ConsoleSession>> find(String id) {
            return CompletableFuture.completedFuture(
                    Optional.ofNullable(stored.get(id)).map(ConsoleSession::parse));
        }

        @Override
        public CompletableFuture<Void> end(String id) {
            stored.remove(id);
            return CompletableFuture.completedFuture(null);
        }
    }
}
