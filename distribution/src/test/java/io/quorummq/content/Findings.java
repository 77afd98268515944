/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects observations from many threads, and groups them by kind. */
final class Findings {

    private final Map<String, List<Finding>> byKind = new TreeMap<>();

    synchronized void add(String kind, String place, String detail) {
        byKind.computeIfAbsent(kind, any -> new ArrayList<>()).add(new Finding(place, detail));
    }

    synchronized boolean isEmpty() {
        return byKind.isEmpty();
    }

    /** Lists all places of each kind, and the details of the shortest ones. */
    synchronized String list(int detailedMax) {
        var text = new StringBuilder();
        byKind.forEach((kind, findings) -> {
            text.append("\n* %s (%d): %s"
                    .formatted(
                            kind,
                            findings.size(),
                            findings.stream().map(Finding::place).sorted().toList()));
            findings.stream()
                    .sorted(Comparator.comparingInt(finding -> finding.detail().length()))
                    .limit(detailedMax)
                    .forEach(finding -> text.append("\n    " + finding.place() + " " + finding.detail()));
        });
        return text.toString();
    }

    private record Finding(String place, String detail) {}
}
