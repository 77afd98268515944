/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Monitors the expiration of this node's peer certificate. It logs a warning well in advance and repeats it daily. */
public final class CertificateExpiryMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiryMonitor.class);
    private static final Duration WARNED_BEFORE = Duration.ofDays(60);
    private static final Duration LOOK_PERIOD = Duration.ofMinutes(1);
    private static final Duration TOLD_PERIOD = Duration.ofDays(1);
    private static final double SECONDS_OF_DAY = Duration.ofDays(1).toSeconds();

    private final String label;
    private final @Nullable TlsFiles tls;
    private final InstantSource clock;
    private volatile @Nullable Instant until;
    private Instant nextLook = Instant.MIN;
    private Instant nextTold = Instant.MIN;

    /**
     * Creates the monitor.
     *
     * @param tls the node's TLS files; null if the nodes communicate in plaintext
     */
    public CertificateExpiryMonitor(String label, @Nullable TlsFiles tls, InstantSource clock) {
        this.label = label;
        this.tls = tls;
        this.clock = clock;
    }

    public void bindTo(MeterRegistry registry) {
        if (tls != null) {
            Gauge.builder("quorummq.certificate.days", this::daysLeft)
                    .description("Days until this node's peer certificate expires")
                    .register(registry);
        }
    }

    private double daysLeft() {
        var end = until;
        return end == null ? Double.NaN : Duration.between(clock.instant(), end).toSeconds() / SECONDS_OF_DAY;
    }

    /** Checks the certificate's expiration time. Must be called periodically. */
    public synchronized void check() {
        var now = clock.instant();
        if (tls == null || now.isBefore(nextLook)) {
            return;
        }
        nextLook = now.plus(LOOK_PERIOD);
        try {
            until = tls.validUntil();
        } catch (IOException e) {
            LOG.debug("Failed to read the TLS files; they are probably being replaced", e);
        }
        var words = warning();
        if (words.isPresent() && !now.isBefore(nextTold)) {
            nextTold = now.plus(TOLD_PERIOD);
            LOG.warn("{}", words.get());
        }
    }

    /** Returns a warning if, as of the last check, the certificate is about to expire or has expired. */
    public Optional<String> warning() {
        var end = until;
        if (end == null || clock.instant().isBefore(end.minus(WARNED_BEFORE))) {
            return Optional.empty();
        }
        return Optional.of(
                "the certificate of " + label + (clock.instant().isBefore(end) ? " expires on " : " expired on ")
                        + end.atOffset(ZoneOffset.UTC).toLocalDate()
                        + ", and nodes reject expired certificates: run 'quorummq cluster renew-certificates' on the"
                        + " instance that has etc/tls/ca.key");
    }
}
