/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The clock, the random numbers and the pending events of one history. Everything runs on the caller's thread. */
final class EventLoop {
    private static final Instant EPOCH = Instant.parse("2030-01-01T00:00:00Z");
    private static final int TRACE_LINES_MAX = Integer.getInteger("quorummq.test.simulation.trace", 60);

    private final SplittableRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Deque<String> trace = new ArrayDeque<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private long now;
    private long sequence;
    private long fingerprint;
    private @Nullable AssertionError violation;

    private record Event(long time, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time == other.time ? Long.compare(sequence, other.sequence) : Long.compare(time, other.time);
        }
    }

    EventLoop(long seed) {
        random = new SplittableRandom(seed);
    }

    long now() {
        return now;
    }

    Instant instant() {
        return EPOCH.plusNanos(now);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    <T> T pick(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    Duration millis(double least, double most) {
        return Duration.ofNanos((long) (random.nextDouble(least, most) * 1e6));
    }

    UUID newId() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    void after(Duration delay, Runnable action) {
        events.add(new Event(now + delay.toNanos(), sequence++, action));
    }

    /**
     * Runs events until the condition holds, the time is over or an invariant is violated. A task that blocks calls this
     * too, so the other tasks go on while it waits.
     */
    void runUntil(BooleanSupplier isDone, Duration limit) {
        var deadline = now + limit.toNanos();
        while (violation == null && !isDone.getAsBoolean()) {
            var next = events.peek();
            if (next == null || next.time() > deadline) {
                now = Math.max(now, deadline);
                return;
            }
            now = events.remove().time();
            fingerprint = 31 * fingerprint + now;
            try {
                next.action().run();
            } catch (RuntimeException e) {
                violate(Invariant.NO_UNEXPECTED_FAILURE, e.toString(), e);
            }
        }
    }

    void runFor(Duration time) {
        runUntil(() -> false, time);
    }

    /** Adds a line to the trace that a failure prints. */
    void trace(String line) {
        if (violation == null) {
            trace.addLast(now / 1_000_000 + " ms " + line);
            if (trace.size() > TRACE_LINES_MAX) {
                trace.removeFirst();
            }
        }
    }

    /** Counts something that the histories must reach now and then. */
    void reached(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    Map<String, Integer> counts() {
        return counts;
    }

    /** Returns a hash of the times of all events so far. */
    long fingerprint() {
        return fingerprint;
    }

    void require(boolean holds, Invariant invariant, Supplier<String> detail) {
        if (!holds) {
            violate(invariant, detail.get(), null);
        }
    }

    /** Ends the history. Throwing would not, because the code under test catches most exceptions. */
    void violate(Invariant invariant, String detail, @Nullable Throwable cause) {
        if (violation == null) {
            violation = new AssertionError(
                    invariant + " at " + now / 1_000_000 + " ms: " + detail + "\n" + String.join("\n", trace), cause);
        }
    }

    Optional<AssertionError> violation() {
        return Optional.ofNullable(violation);
    }
}
