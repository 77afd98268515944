/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.control.protocol.JsonCodec;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The results of {@code bench standby}, as a table or as JSON. */
record StandbyReport(List<Round> rounds) implements ClusterReport {
    /** The load that the primary served, and the CPU time of its three nodes. */
    record Cost(double messagesPerSecond, double microsPerMessage) {}

    /** One measurement with the standby and one without, with the lag of every standby node during the first. */
    record Round(Cost with, Cost without, long meanLagMillis, long maxLagMillis) {}

    private double cpuRatio() {
        return rounds.stream()
                        .mapToDouble(round -> round.with().microsPerMessage())
                        .sum()
                / rounds.stream()
                        .mapToDouble(round -> round.without().microsPerMessage())
                        .sum();
    }

    @Override
    public void print(PrintWriter out) {
        out.println("msg/s with  msg/s without  CPU us with  CPU us without  mean lag ms  max lag ms");
        rounds.forEach(round -> out.printf(
                Locale.ROOT,
                "%,10.0f %,14.0f %,12.0f %,15.0f %,12d %,11d%n",
                round.with().messagesPerSecond(),
                round.without().messagesPerSecond(),
                round.with().microsPerMessage(),
                round.without().microsPerMessage(),
                round.meanLagMillis(),
                round.maxLagMillis()));
        out.printf(
                Locale.ROOT, "%nWith the standby, the primary needs %.3f times the CPU time per message%n", cpuRatio());
        out.flush();
    }

    @Override
    public void printJson(PrintWriter out) {
        out.println(JsonCodec.text(Map.of("rounds", rounds, "cpuRatio", cpuRatio())));
        out.flush();
    }
}
