/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The metrics and labels that a node exports, against which PromQL queries are validated. */
final class ExportedMetrics {
    private static final Set<String> OF_PROMETHEUS = Set.of("job", "instance");
    private static final Set<String> OPERATORS = Set.of("and", "or", "unless", "offset");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(\\{.*}|) ");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)(=~|!~|!=|=)\"([^\"]*)\"");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on|without|ignoring) *\\(([^)]*)\\)");
    private static final Pattern SELECTOR = Pattern.compile("\\b([a-z_]\\w*+)(?! *\\()(\\{[^}]*}|)");
    private static final Pattern SHOWN = Pattern.compile("\\{\\{ *(?:\\$labels\\.)?(\\w+)");

    /** For each metric, its labels in the forms {@code label} and {@code label=value}. */
    private final Map<String, Set<String>> labels = new HashMap<>();

    ExportedMetrics(String scraped) {
        SAMPLE.matcher("up 1\n" + scraped).results().forEach(sample -> {
            var known = labels.computeIfAbsent(sample.group(1), name -> new HashSet<>(OF_PROMETHEUS));
            MATCHER.matcher(sample.group(2))
                    .results()
                    .forEach(label -> known.addAll(List.of(label.group(1), label.group(1) + "=" + label.group(3))));
        });
    }

    /**
     * Returns the metrics and labels that a PromQL query or its display text refers to but that the node does not
     * export.
     */
    List<String> findUnknown(String query, String text) {
        var ofResult = new ArrayList<String>();
        GROUPING.matcher(query)
                .results()
                .forEach(by -> ofResult.addAll(List.of(by.group(1).split(", *"))));
        SHOWN.matcher(text).results().forEach(shown -> ofResult.add(shown.group(1)));
        var selectors = SELECTOR.matcher(GROUPING.matcher(query).replaceAll("").replaceAll("\\[[^]]*]", ""))
                .results()
                .filter(selector -> !OPERATORS.contains(selector.group(1)))
                .toList();
        assertThat(selectors).as("metrics in '%s'", query).isNotEmpty();
        return selectors.stream()
                .flatMap(selector -> unknownOf(selector.group(1), selector.group(2), ofResult))
                .toList();
    }

    private Stream<String> unknownOf(String metric, String matchers, List<String> ofResult) {
        var known = labels.get(metric);
        if (known == null) {
            return Stream.of(metric);
        }
        return Stream.concat(MATCHER.matcher(matchers).results().map(ExportedMetrics::needed), ofResult.stream())
                .filter(label -> !known.contains(label))
                .map(label -> metric + " " + label);
    }

    private static String needed(MatchResult matcher) {
        var isLiteral = !matcher.group(2).endsWith("~") && !matcher.group(3).startsWith("$");
        return isLiteral ? matcher.group(1) + "=" + matcher.group(3) : matcher.group(1);
    }
}
