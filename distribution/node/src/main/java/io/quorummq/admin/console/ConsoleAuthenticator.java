/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.Audit;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.PasswordVerifier;
import io.quorummq.core.credential.RejectionLog;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Authenticates console users. It issues a session token in exchange for a credential's key, and resolves the token to
 * its user as long as both the session and that key remain valid.
 */
public final class ConsoleAuthenticator {

    private static final int TOKEN_BYTES = 32;
    private static final int USER_CHARACTERS_MAX = 128;

    private final Credentials credentials;
    private final SessionStore sessions;
    private final Duration lifetime;
    private final InstantSource clock;
    private final SecureRandom random;
    private final PasswordVerifier passwords;
    private final LoginThrottle throttle;
    private final RejectionLog rejections;

    public ConsoleAuthenticator(
            Credentials credentials,
            SessionStore sessions,
            Duration lifetime,
            InstantSource clock,
            SecureRandom random) {
        this.credentials = credentials;
        this.sessions = sessions;
        this.lifetime = lifetime;
        this.clock = clock;
        this.random = random;
        passwords = new PasswordVerifier(random);
        throttle = new LoginThrottle(clock);
        rejections = new RejectionLog("Console login", clock);
    }

    /** Verifies the password and starts a session. The future completes with the session token. */
    CompletableFuture<String> logIn(String user, String password, String address) {
        var key = verifyPassword(user, password, address);
        var bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        var token = HexFormat.of().formatHex(bytes);
        Audit.log(user, "login to the console from " + address);
        return sessions.begin(
                        ConsoleSession.of(token, user, key, clock.instant().plus(lifetime)))
                .thenApply(begun -> token);
    }

    /** Verifies the password and returns the credential without starting a session. */
    Credential authenticate(String user, String password, String address) {
        verifyPassword(user, password, address);
        return credentials.find(user).orElseThrow(ConsoleAuthenticator::invalidLogin);
    }

    /**
     * Returns the stored key that matches the password. The error sent to the client does not reveal whether the user
     * exists; the log entry does.
     */
    private String verifyPassword(String user, String password, String address) {
        var keys = credentials.find(user).map(Credential::keys).orElse(List.of());
        var isThrottled = !throttle.allows(address, LineSanitizer.of(user, USER_CHARACTERS_MAX));
        if (isThrottled && (keys.isEmpty() || !throttle.allowsExisting(address, user))) {
            throw tooManyAttempts(user, address);
        }
        var key = keys.stream()
                .filter(stored -> passwords.matches(stored, password))
                .findFirst();
        if (key.isEmpty() && isThrottled) {
            throw tooManyAttempts(user, address);
        }
        if (key.isEmpty()) {
            rejections.add(user, address, () -> keys.isEmpty() ? "there is no such credential" : "the key is wrong");
            throw invalidLogin();
        }
        throttle.succeeded(address, user);
        return key.get();
    }

    private ConsoleException tooManyAttempts(String user, String address) {
        rejections.addOnce(user, address, "too many attempts");
        return new ConsoleException(HttpStatus.TOO_MANY_REQUESTS_429, "Too many failed logins. Try again in a minute.");
    }

    /** Returns the current credential of the token's user, so that role changes take effect immediately. */
    CompletableFuture<Credential> userForToken(String token) {
        if (token.length() != 2 * TOKEN_BYTES) {
            throw noSession();
        }
        return sessions.find(ConsoleSession.idOf(token))
                .thenApply(found -> found.filter(session -> !session.isExpired(clock.instant()))
                        .flatMap(session ->
                                credentials.find(session.user()).filter(user -> session.matchesKeyOf(user, token)))
                        .orElseThrow(ConsoleAuthenticator::noSession));
    }

    CompletableFuture<Void> logOut(String token) {
        return sessions.end(ConsoleSession.idOf(token));
    }

    private static ConsoleException invalidLogin() {
        return new ConsoleException(HttpStatus.UNAUTHORIZED_401, "Invalid user name or key.");
    }

    private static ConsoleException noSession() {
        return new ConsoleException(HttpStatus.UNAUTHORIZED_401, "Your session has ended. Log in again.");
    }
}
