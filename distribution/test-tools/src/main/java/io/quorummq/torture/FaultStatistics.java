/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.load.LoadProtocol;
import io.quorummq.torture.load.OutageTracker.OutageStats;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Counts how often each fault was injected in a run of the fault-injection test and how many
 * sends were acknowledged in the meantime.
 */
final class FaultStatistics {
    /** Follows the name of a fault in the outages of the tenants on the shards that it did not target. */
    static final String OTHER_SHARDS = ", other shards";

    private final Map<String, FaultTally> byFault = new TreeMap<>();

    private record FaultTally(int strikes, long acknowledged) {
        FaultTally plus(FaultTally other) {
            return new FaultTally(strikes + other.strikes, acknowledged + other.acknowledged);
        }
    }

    /** Records one injection, during which the given number of sends was acknowledged. */
    void add(String fault, long acknowledged) {
        byFault.merge(fault, new FaultTally(1, acknowledged), FaultTally::plus);
    }

    /**
     * Prints a Markdown table with a row for each fault that shows the median and the longest outage of each protocol.
     */
    void print(PrintWriter out, List<OutageStats> outages) {
        var protocols = LoadProtocol.values();
        out.print("| fault | strikes | sends acknowledged |");
        for (var protocol : protocols) {
            out.print(" " + protocol.label() + " silent: median, worst ms |");
        }
        out.println();
        out.println("|---|---:|---:|" + "---:|".repeat(protocols.length));
        byFault.forEach((fault, tally) -> {
            out.printf(
                    Locale.ROOT,
                    "| %s | %d | %d |%s%n",
                    fault,
                    tally.strikes,
                    tally.acknowledged,
                    cells(outages, fault));
            var elsewhere = cells(outages, fault + OTHER_SHARDS);
            if (!elsewhere.isEmpty()) {
                out.printf("| %s | | |%s%n", fault + OTHER_SHARDS, elsewhere);
            }
        });
        out.flush();
    }

    private static String cells(List<OutageStats> outages, String name) {
        return outages.stream()
                .filter(row -> row.fault().equals(name))
                .sorted(Comparator.comparing(OutageStats::protocol))
                .map(row -> " %d, %d |"
                        .formatted(row.median().toMillis(), row.worst().toMillis()))
                .collect(Collectors.joining());
    }
}
