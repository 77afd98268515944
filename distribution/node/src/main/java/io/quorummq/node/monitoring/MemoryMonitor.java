/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the live heap to the node's {@link MemoryAlarm}. The heap usage after an ordinary collection includes garbage in the old
 * generation, so a high value is confirmed by an explicit collection before it raises the alarm. Explicit collections continue while
 * the alarm is raised, so that it also clears on an idle node.
 */
public final class MemoryMonitor implements NodeService {
    private static final Duration PERIOD = Duration.ofMillis(250);

    /** The time that the collector is given to reduce high heap usage on its own, per gigabyte of heap. */
    private static final Duration GRACE_PER_GIGABYTE = Duration.ofSeconds(2);

    private static final Duration COLLECTION_INTERVAL_MIN = Duration.ofSeconds(2);

    /** The time between explicit collections is at least this many times the duration of the previous one. */
    private static final int INTERVAL_PER_COLLECTION_TIME = 5;

    private final MemoryAlarm alarm;
    private final LongSupplier nanoTicker;
    private final long graceNanos;
    private final ScheduledExecutorService timer = Threads.timer("memory-watch");
    private @Nullable LiveHeapSampler heap;
    private long lowAtNanos;
    private long nextCollectionNanos;

    public MemoryMonitor(MemoryAlarm alarm, LongSupplier nanoTicker) {
        this.alarm = alarm;
        this.nanoTicker = nanoTicker;
        graceNanos = GRACE_PER_GIGABYTE.toNanos() / 1024 * (alarm.heapBytes() >> 20);
        lowAtNanos = nanoTicker.getAsLong();
        nextCollectionNanos = lowAtNanos;
    }

    @Override
    public void start() {
        BackgroundTasks.every(timer, PERIOD, this::check);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.memory.alarm", () -> switch (alarm.state()) {
                    case CLEAR -> 0;
                    case THROTTLING -> 1;
                    case REJECTING -> 2;
                })
                .description("State of the memory alarm; 0: clear, 1: producers are throttled, 2: producers are"
                        + " rejected")
                .register(registry);
        Gauge.builder("quorummq.memory.live.bytes", alarm::liveBytes)
                .description("Heap in use after the most recent garbage collection")
                .register(registry);
        Gauge.builder("quorummq.memory.budget.bytes", alarm::heapBytes)
                .description("Heap size from which the memory limits are derived")
                .register(registry);
        Gauge.builder("quorummq.memory.alarm.threshold.bytes", alarm::raiseBytes)
                .description("Live heap at which the memory alarm is raised; 0 if the alarm is disabled")
                .register(registry);
    }

    private void check() {
        if (heap == null) {
            // Created on this thread, because loading the management classes would slow down startup.
            heap = new LiveHeapSampler();
        }
        var sample = heap.sample();
        if (sample.isExact()) {
            alarm.measured(sample.bytes());
        } else {
            alarm.estimated(sample.bytes());
        }
        var now = nanoTicker.getAsLong();
        if (!alarm.needsMeasurement()) {
            lowAtNanos = now;
        } else if (now - lowAtNanos >= graceNanos && now - nextCollectionNanos >= 0) {
            heap.collect(alarm.clearBytes()).ifPresent(alarm::measured);
            var end = nanoTicker.getAsLong();
            nextCollectionNanos =
                    end + Math.max(COLLECTION_INTERVAL_MIN.toNanos(), (end - now) * INTERVAL_PER_COLLECTION_TIME);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
