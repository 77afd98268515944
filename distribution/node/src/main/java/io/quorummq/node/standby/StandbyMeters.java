/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.protocol.StandbyLag;
import io.quorummq.control.site.SiteStatus;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The metrics about a standby. A node of the primary reports the site as a whole, and a standby node only itself. */
public final class StandbyMeters {
    private StandbyMeters() {}

    static void bindPrimary(MeterRegistry registry, Supplier<Optional<StandbyLag>> lag, Supplier<Number> unverified) {
        bind(registry, lag, () -> Double.NaN, unverified);
        gauge(
                registry,
                "quorummq.standby.missing.nodes",
                "Standby nodes that do not follow or could not take over",
                lag,
                site -> site.nodes() - site.following());
    }

    public static void bindStandby(MeterRegistry registry, Supplier<SiteStatus> status, InstantSource wall) {
        bind(
                registry,
                () -> Optional.of(status.get().progress())
                        .filter(progress -> progress.untilMillis() > 0)
                        .map(progress -> new StandbyLag(
                                progress.lag(wall.instant()).toMillis() / 1e3, progress.bytesBehind(), 1, 1)),
                () -> status.get().obstacle(wall.instant()).isEmpty() ? 1 : 0,
                () -> status.get().unverifiedCopies().size());
    }

    private static void bind(
            MeterRegistry registry,
            Supplier<Optional<StandbyLag>> lag,
            Supplier<Number> ready,
            Supplier<Number> unverified) {
        gauge(
                registry,
                "quorummq.standby.lag.seconds",
                "Age of the oldest confirmed write that the standby site may lack",
                lag,
                StandbyLag::seconds);
        gauge(
                registry,
                "quorummq.standby.lag.bytes",
                "Size of the committed log entries that the standby site lacks",
                lag,
                StandbyLag::bytes);
        Gauge.builder("quorummq.standby.ready", ready)
                .description("1 if this standby node could take over now, otherwise 0; NaN on other nodes")
                .register(registry);
        Gauge.builder("quorummq.standby.unverified.copies", unverified)
                .description(
                        "Copies that the standby has kept aside, because the primary may lack some of their writes")
                .register(registry);
    }

    private static void gauge(
            MeterRegistry registry,
            String name,
            String description,
            Supplier<Optional<StandbyLag>> lag,
            ToDoubleFunction<StandbyLag> value) {
        Gauge.builder(name, () -> lag.get().map(value::applyAsDouble).orElse(Double.NaN))
                .description(description + "; NaN without a standby")
                .register(registry);
    }
}
