/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import io.quorummq.core.Audit;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalAccount;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies external logins with a {@link Directory} on its own threads, maps their users to roles, and caches the results.
 * A login that is still in use is verified again after half the cache time, so that no client waits for that.
 */
public final class DirectoryLogins implements ExternalLogins, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryLogins.class);
    private static final int PASSWORD_CHARACTERS_MAX = 16 << 10;
    private static final int REASON_CHARACTERS_MAX = 1000;

    private final LoginSettings settings;
    private final Directory directory;
    private final Supplier<ConfiguredRoles> roles;
    private final Credentials builtIn;
    private final InstantSource clock;
    private final LoginCounters counters;
    private final LoginCache cache;
    private final LoginThreads threads;
    private final Map<String, CompletableFuture<LoginResult>> running = new ConcurrentHashMap<>();
    private final LogLimiter warnings;

    /**
     * Creates the logins. Threads are started when they are needed.
     *
     * @param roles supplies the roles of the current security settings
     * @param clock the wall clock, by which tokens expire
     */
    public DirectoryLogins(
            LoginSettings settings,
            Directory directory,
            Supplier<ConfiguredRoles> roles,
            Credentials builtIn,
            InstantSource clock,
            SecureRandom random,
            LoginCounters counters) {
        this.settings = settings;
        this.directory = directory;
        this.roles = roles;
        this.builtIn = builtIn;
        this.clock = clock;
        this.warnings = new LogLimiter(Duration.ofMinutes(1), clock);
        this.counters = counters;
        this.cache = new LoginCache(random);
        this.threads = new LoginThreads(directory, settings.threads(), settings.timeout());
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    public boolean needsPasswords() {
        return directory.needsPasswords();
    }

    @Override
    public boolean acceptsTokens() {
        return directory.acceptsTokens();
    }

    @Override
    public boolean handles(LoginRequest request) {
        var user = request.user();
        return (request.password() != null || !request.certificates().isEmpty())
                && (user == null || builtIn.find(user).isEmpty());
    }

    @Override
    public CompletableFuture<LoginResult> logIn(LoginRequest request, String from) {
        var obstacle = obstacleTo(request);
        if (obstacle.isPresent()) {
            return CompletableFuture.completedFuture(obstacle.get());
        }
        var key = cache.keyOf(request);
        var now = clock.instant();
        // A connection that starts with an older login could see it expire before it is renewed.
        var cached = cache.accepted(key, now).filter(login -> !isOlderThan(3, login, now));
        if (cached.isPresent()) {
            counters.foundInCache();
            return CompletableFuture.completedFuture(renew(request, cached.get(), from));
        }
        return verify(key, request, from, false).thenApply(result -> orStillValid(result, key));
    }

    private Optional<LoginResult> obstacleTo(LoginRequest request) {
        if (!handles(request)) {
            return Optional.of(new LoginResult.Rejected(
                    "the login has neither a password nor a certificate, or names a built-in credential"));
        }
        if (Objects.toString(request.user(), "").length() > ExternalAccount.NAME_CHARACTERS_MAX
                || Objects.toString(request.password(), "").length() > PASSWORD_CHARACTERS_MAX) {
            return Optional.of(new LoginResult.Rejected("the login is too long; allowed: a user name of "
                    + ExternalAccount.NAME_CHARACTERS_MAX + " and a password of " + PASSWORD_CHARACTERS_MAX
                    + " characters"));
        }
        return Optional.empty();
    }

    private LoginResult orStillValid(LoginResult result, String key) {
        var cached = cache.accepted(key, clock.instant());
        return result instanceof LoginResult.Unavailable && cached.isPresent() ? cached.get() : result;
    }

    @Override
    public LoginResult renew(LoginRequest request, LoginResult.Accepted last, String from) {
        var now = clock.instant();
        if (LoginCache.isValid(last, now) && !isOlderThan(2, last, now)) {
            return last;
        }
        var key = cache.keyOf(request);
        var newest = cache.accepted(key, now).orElse(last);
        var isValid = LoginCache.isValid(newest, now);
        if (isValid && !isOlderThan(2, newest, now)) {
            return newest;
        }
        var renewal = verify(key, request, from, true);
        if (renewal.isDone() && !(isValid && renewal.join() instanceof LoginResult.Unavailable)) {
            return renewal.join();
        }
        return isValid ? newest : new LoginResult.Unavailable("the login has expired");
    }

    private boolean isOlderThan(int quartersOfCacheTime, LoginResult.Accepted login, Instant now) {
        var age = settings.cacheTime().multipliedBy(quartersOfCacheTime).dividedBy(4);
        return now.isAfter(login.verifiedAt().plus(age));
    }

    /** Asks the directory, unless the same request is being verified or has just failed. */
    private CompletableFuture<LoginResult> verify(String key, LoginRequest request, String from, boolean isRenewal) {
        var start = clock.instant();
        var failure = cache.failure(key, start);
        if (failure.isPresent()) {
            return CompletableFuture.completedFuture(failure.get());
        }
        var result = new CompletableFuture<LoginResult>();
        var earlier = running.putIfAbsent(key, result);
        if (earlier != null) {
            return earlier;
        }
        counters.started();
        var verified = threads.authenticate(request, isRenewal)
                .thenApply(user -> resultOf(user, start))
                .exceptionally(this::resultOfFailure);
        BackgroundTasks.whenDone(verified, (outcome, never) -> {
            try {
                record(key, outcome, from);
            } finally {
                running.remove(key, result);
                result.complete(outcome);
            }
        });
        return result;
    }

    private LoginResult resultOf(DirectoryUser user, Instant start) {
        if (builtIn.find(user.name()).isPresent()) {
            return new LoginResult.Rejected("the login belongs to " + user.name()
                    + ", which is the ID of a built-in credential; remove that credential or rename the user");
        }
        // Artemis' module still accepts a token for a minute after it has expired.
        if (!clock.instant().isBefore(user.expiry())) {
            return new LoginResult.Rejected("the token of " + user.name() + " expired at " + user.expiry());
        }
        var cacheEnd = start.plus(settings.cacheTime());
        return new LoginResult.Accepted(
                settings.mapping().credentialOf(user, roles.get()),
                start,
                cacheEnd.isBefore(user.expiry()) ? cacheEnd : user.expiry());
    }

    private LoginResult resultOfFailure(Throwable failure) {
        var cause = FutureFailure.cause(failure);
        var reason = String.valueOf(cause.getMessage());
        return switch (cause) {
            case DirectoryException outage when outage.isOutage() -> new LoginResult.Unavailable(reason);
            case DirectoryException _, CredentialException _ -> new LoginResult.Rejected(reason);
            case TimeoutException _ ->
                new LoginResult.Unavailable("the login modules did not respond within "
                        + settings.timeout().toSeconds() + " s");
            default -> new LoginResult.Unavailable(cause.toString());
        };
    }

    private void record(String key, LoginResult result, String from) {
        var now = clock.instant();
        var before = cache.accepted(key, now).map(LoginResult.Accepted::credential);
        cache.put(key, result, now);
        counters.finished(result);
        if (result instanceof LoginResult.Accepted login && !before.equals(Optional.of(login.credential()))) {
            var user = login.credential();
            Audit.log(user.secretId(), "external login from " + from + " with the roles " + user.roles());
        } else if (result instanceof LoginResult.Unavailable outage && warnings.allows()) {
            LOG.warn(
                    "Failed to verify an external login: {}. Cached logins stay valid for up to {} s. Built-in"
                            + " credentials are not affected",
                    LineSanitizer.of(outage.reason(), REASON_CHARACTERS_MAX),
                    settings.cacheTime().toSeconds());
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
