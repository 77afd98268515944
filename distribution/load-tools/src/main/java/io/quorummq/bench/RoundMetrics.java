/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/**
 * Collects the measurements that the workers of a benchmark round report: counts since the start of the round, and
 * latencies since the last {@link #clearLatencies}.
 */
final class RoundMetrics {
    private static final int FAILURE_TEXTS_MAX = 20;

    private final LongAdder confirmed = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder deleted = new LongAdder();
    private final LongAdder duplicates = new LongAdder();
    private final LongAdder foreign = new LongAdder();
    private final BenchLatencyRecorder confirmLatency = new BenchLatencyRecorder();
    private final BenchLatencyRecorder endToEndLatency = new BenchLatencyRecorder();
    private final BenchLatencyRecorder lateness = new BenchLatencyRecorder();
    private final LongAdder early = new LongAdder();
    private final LongAccumulator earliestNanos = new LongAccumulator(Math::max, 0);
    private final LongAdder overdue = new LongAdder();
    private final Map<String, Long> failures = new LinkedHashMap<>();

    void confirmed(long latencyNanos) {
        confirmed.increment();
        confirmLatency.record(latencyNanos);
    }

    void received(long latencyNanos, boolean first) {
        received.increment();
        endToEndLatency.record(latencyNanos);
        if (!first) {
            duplicates.increment();
        }
    }

    /** Records that a delayed message was received the given time after it was due. */
    void delayed(long latenessNanos) {
        lateness.record(latenessNanos);
    }

    /** Records that a delayed message was received the given time before it was due. */
    void early(long nanos) {
        early.increment();
        earliestNanos.accumulate(nanos);
    }

    /** Records messages that were already due before they could be sent. */
    void overdue(int messages) {
        overdue.add(messages);
    }

    void foreign() {
        foreign.increment();
    }

    void deleted(int messages) {
        deleted.add(messages);
    }

    /** Records a failure. Failures with the same text are counted together. */
    void failed(String text) {
        synchronized (failures) {
            if (failures.size() < FAILURE_TEXTS_MAX || failures.containsKey(text)) {
                failures.merge(text, 1L, Long::sum);
            }
        }
    }

    Counts counts() {
        return new Counts(confirmed.sum(), received.sum(), deleted.sum());
    }

    long duplicateCount() {
        return duplicates.sum();
    }

    long foreignCount() {
        return foreign.sum();
    }

    BenchLatencyRecorder confirmLatency() {
        return confirmLatency;
    }

    BenchLatencyRecorder endToEndLatency() {
        return endToEndLatency;
    }

    /** Returns the punctuality of the delayed messages over the whole round. */
    LatenessStats lateness() {
        return new LatenessStats(
                lateness.total(), early.sum(), TimeUnit.NANOSECONDS.toMicros(earliestNanos.get()), overdue.sum());
    }

    void clearLatencies() {
        confirmLatency.clear();
        endToEndLatency.clear();
    }

    /** Returns each failure text with its number of occurrences. */
    Map<String, Long> failures() {
        synchronized (failures) {
            return new LinkedHashMap<>(failures);
        }
    }

    /** The numbers of messages confirmed, received and, for CMQ only, deleted. */
    record Counts(long confirmed, long received, long deleted) {
        Counts minus(Counts earlier) {
            return new Counts(confirmed - earlier.confirmed, received - earlier.received, deleted - earlier.deleted);
        }

        Counts plus(Counts other) {
            return new Counts(confirmed + other.confirmed, received + other.received, deleted + other.deleted);
        }
    }
}
