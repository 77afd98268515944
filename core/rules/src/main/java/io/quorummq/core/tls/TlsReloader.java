/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tls;

import io.quorummq.core.ConfigurationException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the TLS material that one listener uses for new connections, and replaces it when the files change. A broken
 * replacement is reported and the previous material stays in use. Only {@link #check} blocks.
 *
 * @param <T> the object from which the server library creates TLS engines
 */
public final class TlsReloader<T> {
    private static final Logger LOG = LoggerFactory.getLogger(TlsReloader.class);

    /** A load can fail for a reason that the files do not show, such as a hardware token or a store at a URL. */
    private static final Duration RETRY_PERIOD = Duration.ofMinutes(1);

    private final TlsSource<T> source;
    private volatile @Nullable TlsMaterial<T> inUse;
    private volatile Optional<String> failure = Optional.empty();

    /** The files as of the previous check. */
    private List<FileVersion> seen;

    /** The files as of the last load, successful or not. */
    private List<FileVersion> loaded;

    /** The result of the last load while it is rejected. It may become acceptable as time passes. */
    private @Nullable TlsMaterial<T> candidate;

    /** When to repeat the last load; never, unless it failed. */
    private Instant nextRetry = Instant.MAX;

    /** Loads the files. If that fails, {@link #current} is empty until a later {@link #check} succeeds. */
    public TlsReloader(TlsSource<T> source) {
        this.source = source;
        seen = FileVersion.of(source.files());
        loaded = seen;
        try {
            var material = source.load();
            inUse = material;
            failure = material.defect();
        } catch (ConfigurationException e) {
            failure = Optional.of(String.valueOf(e.getMessage()));
            nextRetry = Instant.MIN;
        }
    }

    /** Returns the listener's identifier in metrics. */
    public String id() {
        return source.id();
    }

    /** Returns the listener's name in messages. */
    public String name() {
        return source.name();
    }

    /** Returns the context for a new connection, or empty if the files have never been loaded. */
    public Optional<T> current() {
        return Optional.ofNullable(inUse).map(TlsMaterial::context);
    }

    /** Returns the time at which the certificate in use expires, if it is known. */
    public Optional<Instant> validUntil() {
        return Optional.ofNullable(inUse).flatMap(TlsMaterial::validUntil);
    }

    /** Returns the reason why the files on disk are not in use or do not work, without the listener's name. */
    public Optional<String> failure() {
        return failure;
    }

    /** Returns the listener's name and the cause if it has no material at all, and so rejects every connection. */
    public Optional<String> loadFailure() {
        var reason = failure;
        return inUse == null ? reason.map(text -> name() + ": " + text) : Optional.empty();
    }

    /**
     * Loads the files if they have changed and then stayed the same since the previous call, because a partly written
     * PEM file can be valid. Must be called about once per second.
     */
    public synchronized void check(Instant now) {
        var previous = seen;
        seen = FileVersion.of(source.files());
        if (!seen.equals(previous)) {
            return;
        }
        if (!seen.equals(loaded) || now.isAfter(nextRetry)) {
            load(now);
        }
        var next = candidate;
        if (next != null) {
            objectionTo(next, now).ifPresentOrElse(this::reject, () -> use(next));
        }
    }

    /** Discards the result if a file changed while it was read. */
    private void load(Instant now) {
        candidate = null;
        try {
            var material = source.load();
            if (FileVersion.of(source.files()).equals(seen)) {
                loaded = seen;
                candidate = material;
                nextRetry = Instant.MAX;
            }
        } catch (ConfigurationException e) {
            if (FileVersion.of(source.files()).equals(seen)) {
                loaded = seen;
                nextRetry = now.plus(RETRY_PERIOD);
                reject(String.valueOf(e.getMessage()));
            }
        }
    }

    /** A flaw that the material in use shares is no objection, so that it does not hold back a new revocation list. */
    private Optional<String> objectionTo(TlsMaterial<T> next, Instant now) {
        var old = inUse;
        if (old == null) {
            return Optional.empty();
        }
        if (next.defect().isPresent() && !next.defect().equals(old.defect())) {
            return next.defect();
        }
        var invalidity = next.invalidityAt(now);
        if (invalidity.isPresent()
                && old.defect().isEmpty()
                && old.invalidityAt(now).isEmpty()) {
            return Optional.of("the new certificate " + invalidity.get());
        }
        if (!source.allowsReload()) {
            return Optional.of("its TLS files have changed, but sslAutoReload is false, so they apply after a restart");
        }
        return Optional.empty();
    }

    private void reject(String reason) {
        failure = Optional.of(inUse == null ? reason : reason + "; the previous certificate stays in use");
    }

    private void use(TlsMaterial<T> next) {
        inUse = next;
        candidate = null;
        failure = next.defect();
        LOG.info(
                "Reloaded the TLS files of {} ({}){}",
                name(),
                source.files().stream().map(Path::toString).collect(Collectors.joining(", ")),
                validUntil()
                        .map(end -> "; the certificate is valid until " + end)
                        .orElse(""));
    }
}
