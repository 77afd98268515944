/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.core.thread.Threads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.activemq.artemis.spi.core.security.jaas.oidc.OIDCSupport;
import org.apache.activemq.artemis.spi.core.security.jaas.oidc.OIDCSupport.ConfigKey;
import org.apache.activemq.artemis.spi.core.security.jaas.oidc.SharedHttpClientAccess;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The issuer and the signing keys of an OpenID Connect provider. The last good keys survive a failed fetch, and an unknown
 * key causes a new fetch, at a limited rate. The class is thread-safe.
 */
final class OidcProvider {
    /** The option that lists the accepted issuers, for a provider whose tokens do not name its URL. */
    static final String ISSUER = "issuer";

    private static final Logger LOG = LoggerFactory.getLogger(OidcProvider.class);
    private static final int DOCUMENT_BYTES_MAX = 1 << 20;
    private static final int REASON_CHARACTERS_MAX = 300;
    private static final String DEFAULT_RETRY_SECONDS = "5";

    /** How long a login waits for fresh keys if the old ones can verify its token. */
    private static final Duration REFRESH_WAIT = Duration.ofMillis(500);

    private final Map<String, ?> options;
    private final InstantSource clock;
    private final String url;
    private final List<String> listedIssuers;
    private final Duration cacheTime;
    private final Duration fetchInterval;
    private final Duration timeout;

    private volatile @Nullable Keys keys;
    private volatile boolean lastFetchHasFailed;
    private CompletableFuture<Void> lastFetch = CompletableFuture.completedFuture(null);
    private Instant lastFetchStart = Instant.EPOCH;

    /**
     * Creates the provider without contacting it.
     *
     * @param options those of Artemis' {@code OIDCLoginModule}
     * @throws IllegalArgumentException if an option is missing or invalid
     */
    OidcProvider(Map<String, ?> options, InstantSource clock) {
        this.options = options;
        this.clock = clock;
        var provider = OIDCSupport.stringOption(ConfigKey.PROVIDER_URL, options);
        if (provider == null) {
            throw new IllegalArgumentException("the option provider is missing");
        }
        url = provider.replaceFirst("/+$", "");
        listedIssuers = options.get(ISSUER) instanceof String list
                ? Stream.of(list.split(",", -1)).map(String::strip).toList()
                : List.of();
        cacheTime = Duration.ofSeconds(OIDCSupport.intOption(ConfigKey.CACHE_KEYS_TIME_SECONDS, options));
        fetchInterval = Duration.ofSeconds(Integer.parseInt(
                Objects.toString(options.get(ConfigKey.METADATA_RETRY_TIME_SECONDS.getName()), DEFAULT_RETRY_SECONDS)));
        timeout = Duration.ofMillis(OIDCSupport.intOption(ConfigKey.HTTP_TIMEOUT_MILLISECONDS, options));
    }

    /**
     * Returns the current keys, which lack the wanted one only if the provider does not publish it.
     *
     * @throws IOException if the key is unknown and the provider is unavailable
     */
    Keys keysFor(JWKSelector wanted) throws IOException, InterruptedException {
        var known = keys;
        var hasKey = known != null && !wanted.select(known.set()).isEmpty();
        if (known != null && hasKey && isWithin(cacheTime, known.fetchedAt())) {
            return known;
        }
        try {
            var fetch = fetchIfDue();
            if (hasKey) {
                fetch.get(REFRESH_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            } else {
                fetch.get();
            }
        } catch (ExecutionException | TimeoutException e) {
            if (!hasKey) {
                throw new IOException("the signing keys of " + url + " cannot be fetched", e.getCause());
            }
        }
        return Objects.requireNonNull(keys);
    }

    List<String> allowedIssuers(Keys published) {
        return listedIssuers.isEmpty() ? List.of(published.issuer()) : listedIssuers;
    }

    /** Describes a violation of OpenID Connect Discovery 1.0, section 4.3, unless the operator has listed that issuer. */
    Optional<String> mismatchOf(String issuer) {
        return issuer.equals(url) || issuer.equals(url + "/") || listedIssuers.contains(issuer)
                ? Optional.empty()
                : Optional.of("the discovery document of " + url + " names the issuer "
                        + LineSanitizer.of(issuer, REASON_CHARACTERS_MAX)
                        + "; correct the option provider, or list that issuer in the option " + ISSUER);
    }

    /** A clock that was set back must neither prolong the cache nor postpone the next fetch. */
    private boolean isWithin(Duration span, Instant start) {
        return Duration.between(start, clock.instant()).abs().compareTo(span) < 0;
    }

    /** Fetches on a thread of its own, because a login that times out is interrupted. */
    private synchronized CompletableFuture<Void> fetchIfDue() {
        if (lastFetch.isDone() && !isWithin(fetchInterval, lastFetchStart)) {
            lastFetchStart = clock.instant();
            lastFetch = CompletableFuture.runAsync(this::fetch, task -> Threads.start("oidc-keys", task));
        }
        return lastFetch;
    }

    private void fetch() {
        try {
            var discovery = JSONObjectUtils.parse(get(URI.create(url + "/.well-known/openid-configuration")));
            var issuer = JSONObjectUtils.getString(discovery, "issuer");
            var location = JSONObjectUtils.getURI(discovery, "jwks_uri");
            if (issuer == null || location == null) {
                throw new IOException("the discovery document lacks issuer or jwks_uri");
            }
            var set = JWKSet.parse(get(location)).toPublicJWKSet();
            var previous = keys;
            if (previous == null || !previous.issuer().equals(issuer)) {
                mismatchOf(issuer).ifPresent(mismatch -> LOG.warn("OIDC issuer mismatch: {}", mismatch));
            }
            if (set.isEmpty() && (previous == null || !previous.set().isEmpty())) {
                LOG.warn("The OIDC provider {} publishes no signing key, so its tokens are rejected", url);
            }
            keys = new Keys(issuer, set, clock.instant());
        } catch (IOException | ParseException | ExecutionException | InterruptedException | TimeoutException e) {
            var known = keys;
            if (known != null && !lastFetchHasFailed) {
                LOG.warn(
                        "Failed to fetch the signing keys of {}: {}. The keys fetched at {} stay in use",
                        url,
                        LineSanitizer.of(CauseChain.root(e).toString(), REASON_CHARACTERS_MAX),
                        known.fetchedAt());
            }
            lastFetchHasFailed = true;
            throw new CompletionException(e);
        }
        lastFetchHasFailed = false;
    }

    private String get(URI location) throws IOException, ExecutionException, InterruptedException, TimeoutException {
        var body = new ByteArrayOutputStream();
        var response = new SharedHttpClientAccess(options, false)
                .getClient(URI.create(url))
                .sendAsync(
                        HttpRequest.newBuilder(location).build(),
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> {
                            chunk.ifPresent(body::writeBytes);
                            if (body.size() > DOCUMENT_BYTES_MAX) {
                                throw new IllegalStateException(
                                        location + " has more than " + DOCUMENT_BYTES_MAX + " bytes");
                            }
                        }));
        try {
            var status = response.get(timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException(location + " responded with status " + status);
            }
            return body.toString(UTF_8);
        } finally {
            response.cancel(true);
        }
    }

    /** The result of one fetch. */
    record Keys(String issuer, JWKSet set, Instant fetchedAt) {}
}
