/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.consensus.ReplicationMetricsSnapshot;
import io.quorummq.replication.state.BackgroundScrubber;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the replication metrics of a shard (Raft group). The values are collected only during scrapes, and at most
 * once per second.
 */
public final class ReplicationMeters {
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double NANOS_PER_SECOND = 1e9;

    private final Shard shard;
    private final MeterRegistry meters;
    private final LongSupplier nanoTicker;
    private final List<Meter> registered = new ArrayList<>();
    private @Nullable ReplicationMetricsSnapshot last;
    private long lookedAt;
    private final MultiGauge lags;

    public ReplicationMeters(Shard shard, MeterRegistry registry, LongSupplier nanoTicker) {
        this.meters = registry;
        this.shard = shard;
        this.nanoTicker = nanoTicker;
        lags = MultiGauge.builder("quorummq.raft.lag.entries")
                .description("Raft log entries that a follower has not acknowledged; reported by the leader")
                .register(registry);
    }

    /** Registers the meters. Values that are not available yet are reported as NaN. */
    private void bindTo(MeterRegistry registry) {
        bindRaftMeters(registry);
        bindStorageMeters(registry);
        bindNodeMeters(registry);
    }

    private void bindRaftMeters(MeterRegistry registry) {
        gauge(registry, "quorummq.raft.term", "Raft's term", ReplicationMetricsSnapshot::term);
        gauge(
                registry,
                "quorummq.raft.leader",
                "1 if this node is the leader, otherwise 0",
                one -> "leader".equals(one.role()) ? 1 : 0);
        counter(
                registry,
                "quorummq.raft.leader.changes",
                "Leader changes observed by this node",
                ReplicationMetricsSnapshot::leaderChanges);
        counter(
                registry,
                "quorummq.raft.entries",
                "Raft log entries applied",
                ReplicationMetricsSnapshot::entriesApplied);
        counter(
                registry,
                "quorummq.raft.bytes",
                "Total size of the Raft log entries applied",
                ReplicationMetricsSnapshot::bytesApplied);
        gauge(
                registry,
                "quorummq.raft.entry.bytes.max",
                "Size of the largest Raft log entry",
                ReplicationMetricsSnapshot::entryBytesMax);
        counter(
                registry,
                "quorummq.raft.commits",
                "Raft log entries committed by this node as the leader",
                ReplicationMetricsSnapshot::commits);
        counter(
                registry,
                "quorummq.raft.commit.seconds",
                "Total time from submission to commit of Raft log entries",
                one -> seconds(one.commitNanos()));
        gauge(
                registry,
                "quorummq.raft.commit.seconds.max",
                "Longest time from submission to commit of a Raft log entry",
                one -> seconds(one.commitNanosMax()));
    }

    private void bindStorageMeters(MeterRegistry registry) {
        counter(
                registry,
                "quorummq.raft.fsyncs",
                "Number of fsyncs of the Raft log",
                ReplicationMetricsSnapshot::fsyncs);
        gauge(
                registry,
                "quorummq.raft.fsync.seconds.mean",
                "Mean duration of recent Raft log fsyncs",
                one -> seconds(one.fsyncNanosMean()));
        gauge(
                registry,
                "quorummq.raft.fsync.seconds.p99",
                "99th percentile duration of recent Raft log fsyncs",
                one -> seconds(one.fsyncNanosP99()));
        counter(
                registry,
                "quorummq.raft.checkpoints",
                "Completed checkpoints",
                ReplicationMetricsSnapshot::checkpoints);
        gauge(
                registry,
                "quorummq.raft.checkpoint.age.seconds",
                "Time since the last checkpoint",
                one -> seconds(one.checkpointAgeNanos()));
        gauge(
                registry,
                "quorummq.raft.checkpoint.seconds",
                "Duration of the last checkpoint",
                one -> seconds(one.checkpointNanosLast()));
        gauge(
                registry,
                "quorummq.raft.log.bytes",
                "Size of the Raft log on disk",
                ReplicationMetricsSnapshot::logBytes);
    }

    private void bindNodeMeters(MeterRegistry registry) {
        registered.add(Gauge.builder(
                        "quorummq.activation.seconds",
                        () -> shard.leaderBroker().lastActivation().toNanos() / NANOS_PER_SECOND)
                .description("Time from becoming the leader to serving clients, for the most recent activation on"
                        + " this node")
                .tag("shard", shard.name())
                .register(registry));
        registered.add(Gauge.builder(
                        "quorummq.scrub.damaged",
                        () -> shard.scrubbing()
                                .flatMap(BackgroundScrubber::last)
                                .map(round -> round.damage().size())
                                .orElse(0))
                .description("Corrupt blocks found by the last scrub of all files")
                .tag("shard", shard.name())
                .register(registry));
        registered.add(Gauge.builder(
                        "quorummq.clock.ahead.seconds", () -> shard.clock().wallAheadMillis() / 1000.0)
                .description("How far this machine's clock is ahead of the cluster time")
                .tag("shard", shard.name())
                .register(registry));
    }

    /** Updates the set of meters, because replicas and followers come and go. Must be called before each scrape. */
    public synchronized void refresh() {
        if (!shard.hasReplica()) {
            registered.forEach(meters::remove);
            registered.clear();
        } else if (registered.isEmpty()) {
            bindTo(meters);
        }
        lags.register(
                now().map(ReplicationMetricsSnapshot::lags).stream()
                        .flatMap(List::stream)
                        .map(lag -> MultiGauge.Row.of(
                                Tags.of("shard", shard.name(), "node", lag.label()), (Number) lag.entries()))
                        .toList(),
                true);
    }

    private void gauge(
            MeterRegistry registry, String name, String what, ToDoubleFunction<ReplicationMetricsSnapshot> figure) {
        registered.add(
                Gauge.builder(name, () -> now().map(figure::applyAsDouble).orElse(Double.NaN))
                        .description(what)
                        .tag("shard", shard.name())
                        .register(registry));
    }

    private void counter(
            MeterRegistry registry, String name, String what, ToDoubleFunction<ReplicationMetricsSnapshot> figure) {
        registered.add(FunctionCounter.builder(
                        name,
                        this,
                        meters -> meters.now().map(figure::applyAsDouble).orElse(0.0))
                .description(what)
                .tag("shard", shard.name())
                .register(registry));
    }

    private synchronized Optional<ReplicationMetricsSnapshot> now() {
        var ticks = nanoTicker.getAsLong();
        if (last == null || ticks - lookedAt > LOOK_NANOS) {
            last = shard.figures().orElse(null);
            lookedAt = ticks;
        }
        return Optional.ofNullable(last);
    }

    private static double seconds(long nanos) {
        return nanos < 0 ? Double.NaN : nanos / NANOS_PER_SECOND;
    }
}
