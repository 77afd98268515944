/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.Audit;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.credential.PasswordVerifier;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import io.quorummq.rest.transport.ConnectionLogin;
import io.quorummq.rest.transport.HttpLogins;
import io.quorummq.rest.transport.LoginThrottle;
import io.quorummq.rest.transport.RecentLogins;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Authenticates console users. It issues a session cookie in exchange for a credential's key or an external login, and
 * resolves the cookie to its user as long as both the session and that key or login remain valid.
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
    private final RecentLogins recent;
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
        recent = new RecentLogins(clock);
        rejections = new RejectionLog("Console login", clock);
    }

    /**
     * Verifies the login and starts a session. The future completes with the value of the session cookie.
     *
     * @param threads continue the work after the directory has responded
     */
    CompletableFuture<String> logIn(LoginRequest login, String address, Executor threads) {
        var bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        var token = HexFormat.of().formatHex(bytes);
        var end = clock.instant().plus(lifetime);
        if (!credentials.externalLogins().handles(login)) {
            var key = verifyPassword(userOf(login), passwordOf(login), address, false);
            return begin(ConsoleSession.of(token, userOf(login), key, end), address)
                    .thenApply(begun -> token);
        }
        var sealed = SealedLogin.of(login, random);
        return verifyExternal(login, address, false)
                .thenComposeAsync(
                        user -> begin(ConsoleSession.ofExternal(token, user.secretId(), sealed, end), address), threads)
                .thenApply(begun -> new SessionCookie(token, sealed.text()).value());
    }

    private CompletableFuture<Void> begin(ConsoleSession session, String address) {
        Audit.log(session.user(), "login to the console from " + address);
        return sessions.begin(session);
    }

    /**
     * Verifies the login without starting a session. A {@link Problem} is thrown or fails the future, which may
     * complete on a thread that must not be blocked.
     */
    CompletableFuture<Credential> authenticate(LoginRequest login, String address, ConnectionLogin connection) {
        var isRepeated = connection.begin(userOf(login), passwordOf(login));
        return verify(login, address, isRepeated).thenApply(user -> {
            connection.succeeded(userOf(login), passwordOf(login));
            return user;
        });
    }

    private CompletableFuture<Credential> verify(LoginRequest login, String address, boolean isRepeated) {
        if (credentials.externalLogins().handles(login)) {
            return verifyExternal(login, address, isRepeated);
        }
        verifyPassword(userOf(login), passwordOf(login), address, isRepeated);
        return CompletableFuture.completedFuture(
                credentials.find(userOf(login)).orElseThrow(ConsoleAuthenticator::invalidLogin));
    }

    private static String userOf(LoginRequest login) {
        return Objects.requireNonNullElse(login.user(), "");
    }

    private static String passwordOf(LoginRequest login) {
        return Objects.requireNonNullElse(login.password(), "");
    }

    /** A token or a certificate without a user name cannot be guessed, and is not throttled. */
    private CompletableFuture<Credential> verifyExternal(LoginRequest login, String address, boolean isRepeated) {
        var fingerprint = RecentLogins.fingerprint(address, userOf(login), passwordOf(login));
        var counted = Optional.ofNullable(login.user())
                .filter(name -> !isRepeated && !recent.exempts(address, userOf(login), passwordOf(login)))
                .map(HttpLogins::throttledName);
        if (counted.isPresent() && !throttle.allows(address, counted.get())) {
            throw tooManyAttempts(counted.get(), address);
        }
        return credentials.externalLogins().logIn(login, address).thenApply(result -> {
            if (result instanceof LoginResult.Rejected) {
                recent.remove(fingerprint);
            } else {
                counted.ifPresent(name -> throttle.forgive(address, name));
            }
            if (result instanceof LoginResult.Accepted) {
                recent.add(fingerprint);
            }
            return accepted(result, login, address).orElseThrow(ConsoleAuthenticator::invalidLogin);
        });
    }

    /** Returns the user, or an empty result if the login was rejected. Throws if it could not be verified. */
    private Optional<Credential> accepted(LoginResult result, LoginRequest login, String address) {
        if (result instanceof LoginResult.Accepted accepted) {
            return Optional.of(accepted.credential());
        }
        if (result instanceof LoginResult.Rejected rejected) {
            rejections.add(login.claimedName(), address, rejected::reason);
            return Optional.empty();
        }
        rejections.add(login.claimedName(), address, ((LoginResult.Unavailable) result)::reason);
        throw ProblemType.UNAVAILABLE.because(
                "Your login cannot be verified at the moment. Try again, or use a built-in credential.");
    }

    /**
     * Returns the stored key that matches the password. The error sent to the client does not reveal whether the user
     * exists; the log entry does.
     */
    private String verifyPassword(String user, String password, String address, boolean isRepeated) {
        var keys = credentials.find(user).map(Credential::keys).orElse(List.of());
        var fingerprint = RecentLogins.fingerprint(address, user, password);
        var isCounted = !isRepeated && !recent.exempts(address, user, password);
        var isThrottled = isCounted && !throttle.allows(address, LineSanitizer.of(user, USER_CHARACTERS_MAX));
        if (isThrottled && (keys.isEmpty() || !throttle.allowsExisting(address, user))) {
            throw tooManyAttempts(user, address);
        }
        var key = passwords.matchingKey(keys, password);
        if (key.isEmpty() && isThrottled) {
            throw tooManyAttempts(user, address);
        }
        if (key.isEmpty()) {
            recent.remove(fingerprint);
            rejections.add(user, address, () -> keys.isEmpty() ? "there is no such credential" : "the key is wrong");
            throw invalidLogin();
        }
        if (isCounted) {
            throttle.forgive(address, user);
        }
        recent.add(fingerprint);
        return key.get();
    }

    private Problem tooManyAttempts(String user, String address) {
        rejections.addOnce(user, address, "too many attempts");
        return ProblemType.TOO_MANY_FAILED_LOGINS.because("Too many failed logins. Try again in a minute.");
    }

    /**
     * Returns the current credential of the session's user, so that role changes take effect immediately, or within the
     * cache time for an external user.
     *
     * @param certificates those of the client on this connection
     */
    CompletableFuture<Credential> sessionUser(
            SessionCookie cookie, List<X509Certificate> certificates, String address, Executor threads) {
        return find(cookie).thenCompose(session -> {
            if (!session.isExternal()) {
                return CompletableFuture.completedFuture(builtInUser(session, cookie));
            }
            var login = session.sealedLogin(cookie.sealed())
                    .open(certificates)
                    .filter(credentials.externalLogins()::handles)
                    .orElseThrow(ConsoleAuthenticator::noSession);
            return verifyAgain(session, login, address, threads);
        });
    }

    private CompletableFuture<ConsoleSession> find(SessionCookie cookie) {
        if (cookie.token().length() != 2 * TOKEN_BYTES) {
            throw noSession();
        }
        return sessions.find(ConsoleSession.idOf(cookie.token()))
                .thenApply(found -> found.filter(session -> !session.isExpired(clock.instant()))
                        .orElseThrow(ConsoleAuthenticator::noSession));
    }

    private Credential builtInUser(ConsoleSession session, SessionCookie cookie) {
        return credentials
                .find(session.user())
                .filter(user -> session.matchesKeyOf(user, cookie.token()))
                .orElseThrow(ConsoleAuthenticator::noSession);
    }

    /** A rejection ends the session, so that an outdated password is not tried until the directory locks the user out. */
    private CompletableFuture<Credential> verifyAgain(
            ConsoleSession session, LoginRequest login, String address, Executor threads) {
        return credentials
                .externalLogins()
                .logIn(login, address)
                .thenApplyAsync(
                        result -> {
                            var user = accepted(result, login, address)
                                    .filter(now -> now.secretId().equals(session.user()));
                            if (user.isEmpty()) {
                                BackgroundTasks.logFailure(sessions.end(session.id()), "end a console session");
                            }
                            return user.orElseThrow(ConsoleAuthenticator::noSession);
                        },
                        threads);
    }

    /** Returns whether a session would continue if its user had only the keys of this credential. */
    CompletableFuture<Boolean> isValidWith(SessionCookie cookie, Credential user) {
        return find(cookie).thenApply(session -> session.matchesKeyOf(user, cookie.token()));
    }

    /** Ends a session. This does not need the directory. */
    CompletableFuture<Void> logOut(SessionCookie cookie, Executor threads) {
        return find(cookie)
                .thenComposeAsync(
                        session -> {
                            if (!session.isExternal()) {
                                builtInUser(session, cookie);
                            }
                            return sessions.end(session.id());
                        },
                        threads);
    }

    private static Problem invalidLogin() {
        return ProblemType.UNAUTHENTICATED.because("Invalid user name or key.");
    }

    private static Problem noSession() {
        return ProblemType.UNAUTHENTICATED.because("Your session has ended. Log in again.");
    }
}
