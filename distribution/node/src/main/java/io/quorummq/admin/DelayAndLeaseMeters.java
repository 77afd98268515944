/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.DelayHorizon;
import io.quorummq.core.queue.TimingStatistics;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes metrics for delayed messages and leases (the visibility timeouts of received messages) while this node runs
 * a broker. The values are updated by {@link #refresh}.
 */
final class DelayAndLeaseMeters implements PerShardMeters.Group {
    private static final Logger LOG = LoggerFactory.getLogger(DelayAndLeaseMeters.class);

    private final MeterRegistry registry;
    private final Tags labels;
    private final List<Meter> meters = new ArrayList<>();
    private volatile @Nullable TimingStatistics figures;

    DelayAndLeaseMeters(MeterRegistry registry, Tags labels) {
        this.registry = registry;
        this.labels = labels;
    }

    @Override
    public void refresh(Optional<Broker> broker) {
        var now = broker.flatMap(DelayAndLeaseMeters::readStatistics).orElse(null);
        figures = now;
        if (now == null) {
            meters.forEach(registry::remove);
            meters.clear();
        } else if (meters.isEmpty()) {
            register(now);
        }
    }

    private static Optional<TimingStatistics> readStatistics(Broker broker) {
        try {
            return Optional.of(broker.timeFigures());
        } catch (RuntimeException e) {
            LOG.debug("Failed to read delay and lease statistics from the broker; it may be shutting down", e);
            return Optional.empty();
        }
    }

    private void register(TimingStatistics first) {
        for (var horizon : DelayHorizon.values()) {
            add(gauge("quorummq.delayed.messages", now -> now.delayed(horizon))
                    .tag("horizon", horizon.label())
                    .description("Delayed messages of all queues by due time: held in memory, or paged and"
                            + " due within the given horizon")
                    .register(registry));
        }
        add(gauge("quorummq.delayed.next.seconds", DelayAndLeaseMeters::secondsUntilNext)
                .description("Time until the next delayed message is due; negative if it is overdue, NaN if there"
                        + " is none")
                .register(registry));
        add(gauge("quorummq.delayed.counted", now -> now.counted() ? 1 : 0)
                .description("1 once all delayed messages paged by a previous leader have been counted, 0 while"
                        + " counting is in progress")
                .register(registry));
        for (var i = 0; i < first.delivered().size(); i++) {
            var lateness = i;
            add(counter(
                            "quorummq.delayed.delivered",
                            now -> now.delivered().get(lateness).messages())
                    .tag("late", latenessLabel(first.delivered().get(i).lateAtMost()))
                    .description("Delayed messages that became visible, by lateness: at most the label's value and"
                            + " more than the next lower value")
                    .register(registry));
        }
        add(counter("quorummq.delayed.moves", TimingStatistics::moves)
                .description("Delayed messages that were moved from one bucket to another")
                .register(registry));
        add(gauge("quorummq.leases", now -> now.leases().messages())
                .description("Messages of all queues that CMQ callers have received but not deleted, and whose"
                        + " lease has not expired")
                .register(registry));
        add(gauge("quorummq.leases.bytes", now -> now.leases().bytes())
                .description("Memory used by leased messages")
                .register(registry));
        add(counter("quorummq.leases.expired", now -> now.leases().expired())
                .description("Leases that expired")
                .register(registry));
    }

    private void add(Meter meter) {
        meters.add(meter);
    }

    private Gauge.Builder<DelayAndLeaseMeters> gauge(String name, ToDoubleFunction<TimingStatistics> value) {
        return Gauge.builder(name, this, meter -> meter.value(value)).tags(labels);
    }

    private FunctionCounter.Builder<DelayAndLeaseMeters> counter(
            String name, ToDoubleFunction<TimingStatistics> value) {
        return FunctionCounter.builder(name, this, meter -> meter.value(value)).tags(labels);
    }

    private double value(ToDoubleFunction<TimingStatistics> value) {
        var now = figures;
        return now == null ? Double.NaN : value.applyAsDouble(now);
    }

    private static double secondsUntilNext(TimingStatistics now) {
        return now.untilNext().map(until -> until.toMillis() / 1e3).orElse(Double.NaN);
    }

    private static String latenessLabel(Optional<Duration> atMost) {
        return atMost.map(time -> BigDecimal.valueOf(time.toMillis(), 3)
                                .stripTrailingZeros()
                                .toPlainString()
                        + "s")
                .orElse("more");
    }
}
