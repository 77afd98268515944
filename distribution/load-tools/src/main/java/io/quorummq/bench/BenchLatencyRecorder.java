/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Records latencies from many threads, with microsecond resolution and three significant digits. */
final class BenchLatencyRecorder {
    private static final int DIGITS = 3;

    private final Recorder recorder = new Recorder(DIGITS);
    private Histogram total = new Histogram(DIGITS);

    void record(long nanos) {
        recorder.recordValue(Math.max(0, nanos / 1000));
    }

    /** Discards all recorded values. */
    synchronized void clear() {
        recorder.reset();
        total = new Histogram(DIGITS);
    }

    /**
     * Returns the values recorded since the last call to this method or to {@link #clear}, and adds them to the total.
     */
    synchronized Histogram interval() {
        var interval = recorder.getIntervalHistogram();
        total.add(interval);
        return interval;
    }

    /** Returns all values recorded since {@link #clear}, in microseconds. */
    synchronized Histogram total() {
        interval();
        return total.copy();
    }
}
