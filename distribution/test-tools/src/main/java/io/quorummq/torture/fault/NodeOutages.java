/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.SendProbe;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Measures the outage of each node during a fault, with producers that stay on their node. The load cannot show this,
 * because its clients move between the nodes and then also wait for the affected one.
 */
public final class NodeOutages {
    private final Map<String, List<Round>> byFault = new TreeMap<>();

    /** The longest outage of any node, and the longest among the remaining nodes. */
    private record Round(long worstMillis, long othersMillis) {}

    /** Injects the fault, and records for how long the producers of each node had no confirmation. */
    public void measure(Fault fault, FaultContext context) throws Exception {
        var login = context.loginOn(context.shard());
        var probes = new LinkedHashMap<LocalNode, SendProbe>();
        try {
            for (var node : context.cluster().nodes()) {
                probes.put(node, new SendProbe(context.cluster(), List.of(node), login));
            }
            FaultWaits.awaitProbes(context, probes.values());
            probes.values().forEach(SendProbe::reset);
            fault.inject(context);
            var gaps = new LinkedHashMap<String, Duration>();
            probes.forEach((node, probe) -> gaps.put(node.label(), probe.longestGap()));
            context.note(record(fault.name(), gaps));
        } finally {
            probes.values().forEach(SendProbe::close);
        }
        context.awaitHealthy();
        try (var admin = new QueueAdmin(context, login)) {
            admin.deleteAll(List.of(SendProbe.QUEUE));
        }
    }

    /** Records a round and describes it. */
    private String record(String fault, Map<String, Duration> gaps) {
        var longestFirst = gaps.values().stream()
                .map(Duration::toMillis)
                .sorted(Comparator.reverseOrder())
                .toList();
        byFault.computeIfAbsent(fault, first -> new ArrayList<>())
                .add(new Round(longestFirst.get(0), longestFirst.get(1)));
        return gaps.entrySet().stream()
                .map(gap -> gap.getKey() + " " + gap.getValue().toMillis() + " ms")
                .collect(Collectors.joining(", ", "outage by node: ", ""));
    }

    /** Prints a Markdown table with a row for each fault, or nothing if none was measured. */
    public void print(PrintWriter out) {
        if (byFault.isEmpty()) {
            return;
        }
        out.printf("%n| fault | rounds | worst node: longest ms | other nodes: longest ms |%n|---|---:|---:|---:|%n");
        byFault.forEach((fault, rounds) -> out.printf(
                Locale.ROOT,
                "| %s | %d | %d | %d |%n",
                fault,
                rounds.size(),
                rounds.stream().mapToLong(Round::worstMillis).max().orElseThrow(),
                rounds.stream().mapToLong(Round::othersMillis).max().orElseThrow()));
        out.flush();
    }
}
