/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalDouble;
import org.HdrHistogram.Histogram;

/**
 * The totals of one benchmark phase of one target broker over all rounds, paired with the same phase of the first
 * target as a baseline.
 */
record PhaseSummary(PhaseMeasurements figures, PhaseMeasurements base) {
    /** Returns one summary for each target and phase, in the order of the first round. */
    static List<PhaseSummary> of(List<RoundResult> results) {
        var sums = new LinkedHashMap<List<String>, PhaseMeasurements>();
        for (var result : results) {
            for (var figures : result.figures()) {
                sums.merge(List.of(figures.target(), figures.phase()), figures, PhaseMeasurements::plus);
            }
        }
        var summaries = new ArrayList<PhaseSummary>();
        for (var figures : sums.values()) {
            var base = sums.values().stream()
                    .filter(other -> other.phase().equals(figures.phase()))
                    .findFirst()
                    .orElseThrow();
            summaries.add(new PhaseSummary(figures, base));
        }
        return summaries;
    }

    boolean isBase() {
        return figures.target().equals(base.target());
    }

    OptionalDouble rateRatio() {
        return ratio(figures.messagesPerSecond(), base.messagesPerSecond());
    }

    /**
     * Returns the 99th percentile of the confirmation latency. Uses the end-to-end latency for a drain phase, which has
     * no confirmations, and for the patterns in which the confirmation is only the first step.
     */
    double p99Micros() {
        return p99(figures);
    }

    OptionalDouble p99Ratio() {
        return ratio(p99(figures), p99(base));
    }

    OptionalDouble serverCpuRatio() {
        var mine = figures.serverMicrosPerMessage();
        var others = base.serverMicrosPerMessage();
        return mine.isPresent() && others.isPresent()
                ? ratio(mine.getAsDouble(), others.getAsDouble())
                : OptionalDouble.empty();
    }

    private static double p99(PhaseMeasurements figures) {
        var usesConfirm = figures.confirm().getTotalCount() > 0
                && (figures.pattern() == BenchPattern.QUEUE
                        || figures.endToEnd().getTotalCount() == 0);
        Histogram latency = usesConfirm ? figures.confirm() : figures.endToEnd();
        return latency.getValueAtPercentile(99);
    }

    private static OptionalDouble ratio(double mine, double others) {
        return others > 0 ? OptionalDouble.of(mine / others) : OptionalDouble.empty();
    }
}
