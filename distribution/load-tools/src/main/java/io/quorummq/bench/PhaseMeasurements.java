/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.OptionalDouble;
import java.util.Set;
import org.HdrHistogram.Histogram;

/**
 * The measurements from one phase of a benchmark round.
 *
 * @param phase "load" (producers and consumers together), "fill" (producers only), "drain" (consumers only) or
 *     "due" (consumers waiting for the remaining delayed messages after the producers have finished)
 * @param confirm the latency from the due time to the confirmation, in microseconds
 * @param endToEnd the latency from the due time to the receipt, in microseconds
 * @param serverCpuSeconds the server's CPU time, or empty if no server process ID was given
 */
record PhaseMeasurements(
        String target,
        BenchPattern pattern,
        String phase,
        double seconds,
        RoundMetrics.Counts counts,
        Histogram confirm,
        Histogram endToEnd,
        OptionalDouble serverCpuSeconds,
        double clientCpuSeconds) {
    private static final Set<String> RECEIVING = Set.of("drain", "due");

    /** Returns the combined measurements of the same phase from two rounds. */
    PhaseMeasurements plus(PhaseMeasurements other) {
        var bothConfirm = confirm.copy();
        bothConfirm.add(other.confirm);
        var bothEndToEnd = endToEnd.copy();
        bothEndToEnd.add(other.endToEnd);
        var server = serverCpuSeconds.isPresent() && other.serverCpuSeconds.isPresent()
                ? OptionalDouble.of(serverCpuSeconds.getAsDouble() + other.serverCpuSeconds.getAsDouble())
                : OptionalDouble.empty();
        return new PhaseMeasurements(
                target,
                pattern,
                phase,
                seconds + other.seconds,
                counts.plus(other.counts),
                bothConfirm,
                bothEndToEnd,
                server,
                clientCpuSeconds + other.clientCpuSeconds);
    }

    double sendsPerSecond() {
        return counts.confirmed() / seconds;
    }

    double receivesPerSecond() {
        return counts.received() / seconds;
    }

    double deletesPerSecond() {
        return counts.deleted() / seconds;
    }

    /**
     * Returns the message count by which CPU time is divided: the messages sent or, in a phase without sends, the
     * messages received.
     */
    long messages() {
        return RECEIVING.contains(phase) ? counts.received() : counts.confirmed();
    }

    double messagesPerSecond() {
        return messages() / seconds;
    }

    OptionalDouble serverMicrosPerMessage() {
        return serverCpuSeconds.isPresent() && messages() > 0
                ? OptionalDouble.of(serverCpuSeconds.getAsDouble() * 1e6 / messages())
                : OptionalDouble.empty();
    }

    OptionalDouble clientMicrosPerMessage() {
        return messages() > 0 ? OptionalDouble.of(clientCpuSeconds * 1e6 / messages()) : OptionalDouble.empty();
    }
}
