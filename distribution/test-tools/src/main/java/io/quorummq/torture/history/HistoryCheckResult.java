/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of checking the client history of a run of the fault-injection test against the
 * delivery guarantees.
 *
 * @param breaches the findings for each violated guarantee; empty for a valid history
 */
public record HistoryCheckResult(Map<GuaranteeViolation, Findings> breaches, Counts counts) {
    /** Copies the map. */
    public HistoryCheckResult {
        breaches = breaches.isEmpty() ? Map.of() : new EnumMap<>(breaches);
    }

    /** Returns whether all guarantees held. */
    public boolean isValid() {
        return breaches.isEmpty();
    }

    /** Returns the number of violations of the given kind. */
    public int count(GuaranteeViolation breach) {
        return breaches.getOrDefault(breach, Findings.NONE).count();
    }

    /** Returns the timelines of some of the messages affected by the given kind of violation. */
    public List<String> stories(GuaranteeViolation breach) {
        return breaches.getOrDefault(breach, Findings.NONE).stories();
    }

    /** Fails with a description of all violations, if there are any. */
    public void requireValid() {
        if (!isValid()) {
            throw new AssertionError(describeViolations());
        }
    }

    /** Describes all violations, with one line for each kind and one for each example message. */
    public String describeViolations() {
        return breaches.entrySet().stream()
                .map(entry -> entry.getValue().count() + " " + entry.getKey().description() + ":\n  "
                        + String.join("\n  ", entry.getValue().stories())
                        + (entry.getValue().isCutShort() ? "\n  ..." : ""))
                .collect(Collectors.joining("\n", "", "\n(" + summary() + ")"));
    }

    /** Returns a human-readable summary of the counts. */
    public String summary() {
        return counts.sent() + " messages, " + counts.acknowledged() + " acknowledged, " + counts.unknown()
                + " of unknown outcome, " + counts.withdrawn() + " rolled back, " + counts.received() + " received, "
                + counts.duplicates() + " of them more than once, the latest "
                + counts.latest().toMillis() + " ms after its delay";
    }

    /**
     * The messages affected by one kind of violation.
     *
     * @param stories the timelines of the first few of them
     */
    public record Findings(int count, List<String> stories) {
        static final Findings NONE = new Findings(0, List.of());

        /** Copies the list. */
        public Findings {
            stories = List.copyOf(stories);
        }

        boolean isCutShort() {
            return count > stories.size();
        }
    }

    /**
     * The message counts of a history.
     *
     * @param unknown messages that were neither acknowledged nor rolled back, and may or may not be stored
     * @param received messages received at least once
     * @param duplicates messages received more than once, which is allowed if it violates no other guarantee
     * @param twins messages sent during a disruption, which their client may have resent automatically
     * @param latest the maximum time for which a delayed message had been due at its first delivery, excluding
     *     disruptions
     */
    public record Counts(
            long sent,
            long acknowledged,
            long unknown,
            long withdrawn,
            long received,
            long duplicates,
            long twins,
            Duration latest) {}
}
