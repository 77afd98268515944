/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the results of the two brokers, and keeps the shortest history for each kind of deviation. */
final class Differences {
    private static final Logger LOG = LoggerFactory.getLogger(Differences.class);

    private final Map<String, Example> ofProduct = new TreeMap<>();
    private final Map<String, Example> ofMosquitto = new TreeMap<>();
    private int scenarios;
    private int equal;

    /**
     * Adds the histories of the same scenarios, and returns whether the product has deviated.
     *
     * @param origin the options that repeat them
     */
    boolean add(String origin, AddressSetting setting, List<History> product, List<History> mosquitto) {
        for (var i = 0; i < product.size(); i++) {
            var ours = product.get(i);
            var theirs = mosquitto.get(i);
            scenarios++;
            equal += ours.findings().isEmpty() && theirs.findings().isEmpty() ? 1 : 0;
            for (var finding : ours.findings()) {
                var kind = finding.deviation().rule() + " [" + setting + "]";
                var example = Example.of(finding, origin, "Mosquitto: " + theirs.verdictAt(finding.step()));
                if (ofProduct.merge(kind, example, Example::plus).count() == 1) {
                    LOG.error("{}\n{}", kind, example.text());
                }
            }
            for (var finding : theirs.findings()) {
                if (MosquittoFault.metBy(theirs.steps().subList(0, finding.step()))
                        .isEmpty()) {
                    var example = Example.of(finding, origin, "QuorumMQ: " + ours.verdictAt(finding.step()));
                    ofMosquitto.merge(finding.deviation().rule(), example, Example::plus);
                }
            }
        }
        return product.stream().anyMatch(history -> !history.findings().isEmpty());
    }

    /** A rare unknown fault of Mosquitto is no fault of the product. Frequent ones suggest that the model is wrong. */
    boolean isModelConfirmed() {
        return ofMosquitto.values().stream().mapToInt(Example::count).sum() <= 2 + scenarios / 100;
    }

    String summary() {
        return "%d scenarios, %d with equal results.%nQuorumMQ deviates: %s%nMosquitto deviates, apart from its known faults: %s"
                .formatted(scenarios, equal, counts(ofProduct), counts(ofMosquitto));
    }

    String productReport() {
        return report(ofProduct);
    }

    String mosquittoReport() {
        return report(ofMosquitto);
    }

    private static String counts(Map<String, Example> examples) {
        return examples.isEmpty()
                ? "never"
                : examples.entrySet().stream()
                        .map(kind -> "\n  " + kind.getValue().count() + " x " + kind.getKey())
                        .collect(Collectors.joining());
    }

    private static String report(Map<String, Example> examples) {
        return examples.entrySet().stream()
                .map(kind -> "== %d x %s%n%s%n"
                        .formatted(
                                kind.getValue().count(),
                                kind.getKey(),
                                kind.getValue().text()))
                .collect(Collectors.joining("\n"));
    }

    private record Example(int count, int steps, String text) {
        static Example of(History.Finding finding, String origin, String otherBroker) {
            var steps = String.join("\n", finding.lines());
            return new Example(
                    1, finding.step(), String.join("\n", origin, steps, "-> " + finding.deviation(), otherBroker));
        }

        Example plus(Example other) {
            var shorter = other.steps < steps ? other : this;
            return new Example(count + other.count, shorter.steps, shorter.text);
        }
    }
}
