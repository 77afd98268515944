/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Monitors the expiration of this node's peer certificate. It logs a warning well in advance and repeats it daily. */
public final class CertificateExpiryMonitor implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiryMonitor.class);
    private static final Duration WARNED_BEFORE = Duration.ofDays(60);
    private static final Duration LOOK_PERIOD = Duration.ofMinutes(1);

    private final @Nullable TlsFiles tls;
    private final InstantSource clock;
    private final ExpiryWarning expiry;
    private Instant nextLook = Instant.MIN;

    /**
     * Creates the monitor.
     *
     * @param tls the node's TLS files; null if the nodes communicate in plaintext
     */
    public CertificateExpiryMonitor(String label, @Nullable TlsFiles tls, InstantSource clock) {
        this.tls = tls;
        this.clock = clock;
        expiry = new ExpiryWarning(
                label,
                WARNED_BEFORE,
                "nodes reject expired certificates: run 'quorummq cluster renew-certificates' on the instance that"
                        + " has etc/tls/ca.key",
                clock);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        if (tls != null) {
            Gauge.builder("quorummq.certificate.days", expiry::daysLeft)
                    .description("Days until this node's peer certificate expires")
                    .register(registry);
        }
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("check certificate expiration", this::check));
    }

    /** Checks the certificate's expiration time. */
    public synchronized void check() {
        var now = clock.instant();
        if (tls == null || now.isBefore(nextLook)) {
            return;
        }
        nextLook = now.plus(LOOK_PERIOD);
        try {
            expiry.setValidUntil(tls.validUntil());
        } catch (IOException e) {
            LOG.debug("Failed to read the TLS files; they are probably being replaced", e);
        }
        expiry.logIfDue();
    }

    /** Returns a warning if, as of the last check, the certificate is about to expire or has expired. */
    @Override
    public List<String> warnings() {
        return expiry.text().stream().toList();
    }
}
