/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.core.tls.TlsReloader;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the TLS files of the ports that clients connect to. It reports rejected files and expiring certificates in
 * the log, the cluster status and the metrics.
 */
public final class TlsMonitor implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(TlsMonitor.class);

    /** Shorter than for node certificates, because public authorities issue certificates for 90 days. */
    private static final Duration EXPIRY_NOTICE = Duration.ofDays(30);

    private final String node;
    private final InstantSource clock;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    public TlsMonitor(String node, InstantSource clock) {
        this.node = node;
        this.clock = clock;
    }

    /** Adds a listener and registers its metrics. */
    public void watch(TlsReloader<?> tls, MeterRegistry registry) {
        var listener = new Listener(tls);
        listeners.add(listener);
        Gauge.builder("quorummq.tls.certificate.days", listener.expiry::daysLeft)
                .description("Days until the certificate that a TLS listener presents to clients expires")
                .tag("listener", tls.id())
                .register(registry);
        Gauge.builder("quorummq.tls.reload.failed", () -> tls.failure().isPresent() ? 1 : 0)
                .description("1 while the files of a TLS listener on disk cannot be used, otherwise 0")
                .tag("listener", tls.id())
                .register(registry);
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("reload TLS files", this::check));
    }

    /** Reloads changed files and logs each new failure once. */
    public synchronized void check() {
        for (var listener : listeners) {
            try {
                listener.check();
            } catch (RuntimeException e) {
                LOG.error("Failed to check the TLS files of {}; will retry", listener.tls.name(), e);
            }
        }
    }

    /** Returns the warnings about files that cannot be used and certificates that expire soon. */
    @Override
    public List<String> warnings() {
        return listeners.stream()
                .flatMap(listener ->
                        Stream.of(listener.failure().map(text -> node + ": " + text), listener.expiry.text()))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns a description of each listener whose files have not been loaded since the node started. */
    public List<String> loadFailures() {
        return listeners.stream()
                .flatMap(listener -> listener.tls.loadFailure().stream())
                .toList();
    }

    private final class Listener {
        private final TlsReloader<?> tls;
        private final ExpiryWarning expiry;
        private Optional<String> logged = Optional.empty();

        Listener(TlsReloader<?> tls) {
            this.tls = tls;
            expiry = new ExpiryWarning(
                    tls.name() + " on " + node,
                    EXPIRY_NOTICE,
                    "clients reject expired certificates: replace its key store",
                    clock);
            tls.validUntil().ifPresent(expiry::setValidUntil);
        }

        void check() {
            tls.check(clock.instant());
            var failure = failure();
            if (!failure.equals(logged)) {
                logged = failure;
                failure.ifPresent(text -> LOG.warn("Cannot use the TLS files of {}", text));
            }
            tls.validUntil().ifPresent(expiry::setValidUntil);
            expiry.logIfDue();
        }

        Optional<String> failure() {
            return tls.failure().map(reason -> tls.name() + ": " + reason);
        }
    }
}
