/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.reference;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Renders the metric reference from a scrape. JVM and process metrics vary by platform and are left out. */
final class MetricReference {
    private static final Pattern FAMILY = Pattern.compile("(?m)^# HELP (quorummq_\\w+) (.*)\\n# TYPE \\1 (\\w+)$");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"[^\"]*\"");

    private MetricReference() {}

    static Map<String, String> sections(String scrape) {
        var sections = new TreeMap<String, String>();
        FAMILY.matcher(scrape)
                .results()
                .collect(Collectors.groupingBy(
                        family -> section(family.group(1)),
                        Collectors.toMap(
                                family -> family.group(1),
                                family -> row(family, scrape),
                                (first, second) -> first,
                                TreeMap::new)))
                .forEach((section, rows) -> sections.put(
                        section,
                        Markdown.table(
                                List.of("Metric", "Type", "Labels", "Description"), List.copyOf(rows.values()))));
        return sections;
    }

    private static String section(String metric) {
        return switch (metric.split("_", -1)[1]) {
            case "queue", "queues", "other", "connections" -> "queues";
            case "delayed", "leases" -> "delays-and-leases";
            case "cmq", "push" -> "cmq";
            case "plugin" -> "plugins";
            case "limit", "tenant" -> "limits";
            case "raft", "activation", "scrub", "clock" -> "replication";
            default -> "node";
        };
    }

    private static List<String> row(MatchResult family, String scrape) {
        var labels = Pattern.compile("(?m)^" + family.group(1) + "(?:_count)?\\{.*}")
                .matcher(scrape)
                .results()
                .flatMap(sample -> LABEL.matcher(sample.group()).results())
                .map(label -> Markdown.code(label.group(1)))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return List.of(Markdown.code(family.group(1)), family.group(3), labels, Markdown.sentence(family.group(2)));
    }
}
