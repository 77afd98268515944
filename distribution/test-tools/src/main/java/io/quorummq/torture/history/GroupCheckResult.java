/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of checking group order and lease extensions in a run of the fault-injection test ({@code quorummq
 * torture}).
 *
 * @param orderChecks the deliveries that were compared with an earlier message of their group
 * @param extensionChecks the extended leases that were held beyond their original end
 * @param violations the timeline of each violation
 */
public record GroupCheckResult(long sent, long orderChecks, long extensionChecks, List<String> violations) {
    private static final int SHOWN_MAX = 10;

    /** Copies the list. */
    public GroupCheckResult {
        violations = List.copyOf(violations);
    }

    /** Returns whether both guarantees were exercised and held. */
    public boolean isValid() {
        return violations.isEmpty() && orderChecks > 0 && extensionChecks > 0;
    }

    /** Returns a human-readable summary of how much was checked. */
    public String summary() {
        return sent + " grouped messages sent, " + orderChecks + " deliveries checked for group order, "
                + extensionChecks + " extended leases checked";
    }

    /** Describes why the result is not valid, with one line for each of the first violations. */
    public String describeFailure() {
        if (violations.isEmpty()) {
            return "the workload did not exercise " + (orderChecks == 0 ? "group order" : "lease extension");
        }
        return violations.stream()
                .limit(SHOWN_MAX)
                .collect(Collectors.joining(
                        "\n  ", violations.size() + " violations on the queue with ordered groups:\n  ", ""));
    }
}
