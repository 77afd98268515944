/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** Counts the calls of one plugin on this node, and derives from the last minute whether it needs attention. */
public final class PluginStatistics {
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final Duration SLOW_MEAN = Duration.ofMillis(10);

    /** The time in a window below which a few calls that met a garbage collection do not make a plugin slow. */
    private static final Duration SLOW_TOTAL = Duration.ofSeconds(2);

    private static final Duration BLOCKED = Duration.ofSeconds(5);

    private final LongSupplier nanoTime;
    private final LongAdder calls = new LongAdder();
    private final LongAdder rejections = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final LongAdder droppedEvents = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    private final LongAdder checks = new LongAdder();
    private final LongAdder checkNanos = new LongAdder();
    private final Map<Thread, Long> runningChecks = new ConcurrentHashMap<>();
    private final Set<PluginInstance> unopened = ConcurrentHashMap.newKeySet();
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    private record Sample(long time, long checks, long checkNanos, long errors, long droppedEvents) {}

    PluginStatistics(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        sample();
    }

    /** Returns the start time of a call. */
    long begin(boolean isCheck) {
        var begun = nanoTime.getAsLong();
        if (isCheck) {
            runningChecks.put(Thread.currentThread(), begun);
        }
        return begun;
    }

    void end(boolean isCheck, long begun) {
        var elapsed = nanoTime.getAsLong() - begun;
        calls.increment();
        nanos.add(elapsed);
        if (isCheck) {
            runningChecks.remove(Thread.currentThread());
            checks.increment();
            checkNanos.add(elapsed);
        }
    }

    void setFailedToOpen(PluginInstance instance, boolean hasFailed) {
        if (hasFailed) {
            unopened.add(instance);
        } else {
            unopened.remove(instance);
        }
    }

    void countRejection() {
        rejections.increment();
    }

    void countError() {
        errors.increment();
    }

    void countDropped(int events) {
        droppedEvents.add(events);
    }

    public long calls() {
        return calls.sum();
    }

    public long rejections() {
        return rejections.sum();
    }

    public long errors() {
        return errors.sum();
    }

    public long droppedEvents() {
        return droppedEvents.sum();
    }

    public double seconds() {
        return nanos.sum() / 1e9;
    }

    /** Moves the window forward. Must be called about once per second. */
    public synchronized void sample() {
        var now = nanoTime.getAsLong();
        samples.add(new Sample(now, checks.sum(), checkNanos.sum(), errors(), droppedEvents()));
        while (now - samples.element().time() > WINDOW.toNanos()) {
            samples.remove();
        }
    }

    /** Describes how a policy delays sends, if it does. */
    public synchronized Optional<String> slowness() {
        var now = nanoTime.getAsLong();
        var longest = Duration.ofNanos(runningChecks.values().stream()
                .mapToLong(begun -> now - begun)
                .max()
                .orElse(0));
        if (longest.compareTo(BLOCKED) > 0) {
            return Optional.of("has blocked a send for " + longest.toSeconds() + " s");
        }
        var total = Duration.ofNanos(checkNanos.sum() - samples.element().checkNanos());
        var mean = total.dividedBy(Math.max(1, checks.sum() - samples.element().checks()));
        return total.compareTo(SLOW_TOTAL) > 0 && mean.compareTo(SLOW_MEAN) > 0
                ? Optional.of("is slow: it takes " + mean.toMillis() + " ms per message")
                : Optional.empty();
    }

    /** Returns phrases that continue "plugin NAME". */
    public synchronized List<String> problems() {
        var problems = new ArrayList<String>();
        unopened.stream()
                .findAny()
                .ifPresent(instance -> problems.add("has failed to open for shard " + instance.shard()
                        + (instance.plugin().isPolicy() ? ", which refuses all sends" : "")));
        slowness().ifPresent(problems::add);
        var failed = errors() - samples.element().errors();
        if (failed > 0) {
            problems.add("has failed " + failed + (failed == 1 ? " time" : " times")
                    + " in the last minute; see the node's log");
        }
        var dropped = droppedEvents() - samples.element().droppedEvents();
        if (dropped > 0) {
            problems.add("has missed " + dropped + (dropped == 1 ? " event" : " events") + " in the last minute");
        }
        return problems;
    }
}
