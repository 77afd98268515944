/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.TrialMode;
import io.quorummq.core.credential.CommandKey;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.credential.PasswordVerifier;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.rest.transport.ConnectionLogin;
import io.quorummq.rest.transport.HttpLogins;
import io.quorummq.rest.transport.LoginThrottle;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpFields;
import org.jspecify.annotations.Nullable;

/** Authenticates the requests of the REST API with a built-in credential or an external login. */
final class RestAuthenticator {
    /** Longer than the id of any credential. */
    private static final int USER_CHARACTERS_MAX = 129;

    private final Credentials credentials;
    private final boolean allowsPlaintext;
    private final PasswordVerifier passwords;
    private final LoginThrottle failedLogins;

    /** A separate table, because any name may be an external user, and invented names must not evict real entries. */
    private final LoginThrottle failedExternalLogins;

    private final RejectionLog rejections;
    private final Function<Duration, Executor> delays;
    private volatile @Nullable CommandKey commandKey;

    RestAuthenticator(
            Credentials credentials,
            boolean allowsPlaintext,
            InstantSource clock,
            SecureRandom random,
            Function<Duration, Executor> delays) {
        this.delays = delays;
        this.credentials = credentials;
        this.allowsPlaintext = allowsPlaintext;
        this.passwords = new PasswordVerifier(random);
        this.failedLogins = new LoginThrottle(clock);
        this.failedExternalLogins = new LoginThrottle(clock);
        this.rejections = new RejectionLog("REST API login", clock);
    }

    void accept(CommandKey key) {
        commandKey = key;
    }

    /**
     * Returns the {@linkplain Credential#account account} of the request's user. A {@link Problem} is thrown or fails
     * the future. An external login that is not cached, and a login that waits for its turn, complete later, on a thread that must not be blocked.
     */
    CompletableFuture<String> authenticate(
            HttpFields headers,
            InetAddress client,
            boolean isTls,
            List<X509Certificate> certificates,
            ConnectionLogin connection) {
        // These checks come first, so that no browser asks for a key that would then be exposed.
        CrossSiteGuard.check(headers);
        if (!isTls && !allowsPlaintext && !client.isLoopbackAddress()) {
            throw ProblemType.TLS_REQUIRED.because("Without TLS, the REST API accepts requests only from the node's"
                    + " own machine. Use 'https-port' of CmqBridge in broker.xml, or set 'rest-allow-plaintext'."
                    + " To try a container on your own machine, set " + TrialMode.VARIABLE + "=true.");
        }
        var login = HttpLogins.read(headers, certificates).orElseThrow(RestAuthenticator::loginRequired);
        var name = login.user();
        var password = Objects.requireNonNullElse(login.password(), "");
        var isExternal = credentials.externalLogins().handles(login);
        if (name == null) {
            if (!isExternal) {
                throw loginRequired();
            }
            return verifyWithoutName(login, client);
        }
        var user = isExternal
                ? HttpLogins.throttledName(name)
                : name.substring(0, Math.min(name.length(), USER_CHARACTERS_MAX));
        Supplier<CompletableFuture<Void>> turn = connection.begin(name, password)
                ? () -> CompletableFuture.completedFuture(null)
                : () -> turnOf(isExternal ? failedExternalLogins : failedLogins, user, password, client);
        var verified = isExternal
                ? verifyExternal(login, user, password, client, turn)
                : turn.get().thenApply(reached -> verify(user, password, client));
        return verified.thenApply(account -> {
            connection.succeeded(name, password);
            return account;
        });
    }

    /** The error does not reveal whether the user exists; the log does. */
    private String verify(String user, String password, InetAddress client) {
        var keys = credentials.find(user).map(Credential::keys).orElse(List.of());
        var isCommand = !keys.isEmpty() && commandKey != null && commandKey.matches(password);
        if (isCommand || passwords.matchingKey(keys, password).isPresent()) {
            failedLogins.succeeded(client, user, password);
            return user;
        }
        if (failedLogins.failed(client, user, password, !keys.isEmpty())) {
            throw tooManyFailures(user, client);
        }
        rejections.add(
                user,
                client.getHostAddress(),
                () -> keys.isEmpty() ? "there is no such credential" : "the key is wrong");
        throw wrongKey();
    }

    private CompletableFuture<String> verifyExternal(
            LoginRequest login,
            String counted,
            String password,
            InetAddress client,
            Supplier<CompletableFuture<Void>> turn) {
        return turn.get()
                .thenCompose(reached -> logIn(login, client))
                // Guesses that were sent at the same time have all had their first turn at once.
                .thenCompose(result -> turn.get().thenApply(reached -> result))
                .thenApply(result -> {
                    if (result instanceof LoginResult.Accepted accepted) {
                        failedExternalLogins.succeeded(client, counted, password);
                        return accepted.credential().account();
                    }
                    throw failedExternalLogins.failed(client, counted, password, true)
                            ? tooManyFailures(counted, client)
                            : wrongKey();
                });
    }

    /** Completes when the key may be verified. */
    private CompletableFuture<Void> turnOf(LoginThrottle failures, String user, String key, InetAddress client) {
        var wait = failures.reserveTurn(client, user, key).orElseThrow(() -> tooManyFailures(user, client));
        return wait.isZero()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> {}, delays.apply(wait));
    }

    /** Tokens and certificates cannot be guessed, so their failures are not limited. */
    private CompletableFuture<String> verifyWithoutName(LoginRequest login, InetAddress client) {
        return logIn(login, client).thenApply(result -> {
            if (result instanceof LoginResult.Accepted accepted) {
                return accepted.credential().account();
            }
            throw login.password() == null
                    ? ProblemType.UNAUTHENTICATED.because(
                            "The client certificate does not belong to a user with a role.")
                    : ProblemType.INVALID_TOKEN.because(
                            "The token is invalid or has expired, or its user has no role.");
        });
    }

    /** Completes with an accepted or a rejected login, and fails if it cannot be verified. */
    private CompletableFuture<LoginResult> logIn(LoginRequest login, InetAddress client) {
        var address = client.getHostAddress();
        return credentials.externalLogins().logIn(login, address).thenApply(result -> {
            if (result instanceof LoginResult.Unavailable unavailable) {
                rejections.add(login.claimedName(), address, unavailable::reason);
                throw loginUnavailable();
            }
            if (result instanceof LoginResult.Rejected rejected) {
                rejections.add(login.claimedName(), address, rejected::reason);
            }
            return result;
        });
    }

    private static Problem loginUnavailable() {
        return ProblemType.UNAVAILABLE.because("The login cannot be verified at the moment. Nothing was done.");
    }

    private static Problem loginRequired() {
        return ProblemType.UNAUTHENTICATED.because(
                "Use HTTP Basic authentication with a secretId as user name and its secretKey as password.");
    }

    private static Problem wrongKey() {
        return ProblemType.UNAUTHENTICATED.because("The secretId or the secretKey is wrong.");
    }

    private Problem tooManyFailures(String user, InetAddress client) {
        rejections.addOnce(user, client.getHostAddress(), "too many failed logins");
        return ProblemType.TOO_MANY_FAILED_LOGINS.because("Check the credential, and try again in a minute.");
    }
}
