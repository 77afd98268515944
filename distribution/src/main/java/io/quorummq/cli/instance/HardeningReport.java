/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.output.Terminal;
import io.quorummq.core.ConfigurationException;
import io.quorummq.node.hardening.HardeningCheck;
import io.quorummq.node.hardening.HardeningItem;
import java.io.PrintWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the items of the hardening checklist that an instance fails. */
final class HardeningReport {
    private static final int REASONS_MAX = 10;

    private final Set<HardeningItem> skipped = EnumSet.noneOf(HardeningItem.class);

    /**
     * Creates a report without the items that have the given IDs.
     *
     * @throws ConfigurationException if an ID is unknown
     */
    HardeningReport(List<String> skippedIds) {
        for (var id : skippedIds) {
            skipped.add(HardeningItem.withId(id)
                    .orElseThrow(() -> new ConfigurationException("--skip is '" + id + "'; allowed: "
                            + Stream.of(HardeningItem.values())
                                    .map(HardeningItem::id)
                                    .collect(Collectors.joining(", ")))));
        }
    }

    /** Returns whether the instance passes every item that is not skipped. */
    boolean print(HardeningCheck check, PrintWriter out, PrintWriter err) {
        var failed = 0;
        for (var item : HardeningItem.values()) {
            var reasons = skipped.contains(item) ? List.<String>of() : check.violations(item);
            if (!reasons.isEmpty()) {
                failed++;
                out.println("failed " + item.id() + ": " + item.requirement());
                reasons.stream().limit(REASONS_MAX).forEach(reason -> out.println("  " + Terminal.printable(reason)));
                if (reasons.size() > REASONS_MAX) {
                    out.println("  and " + (reasons.size() - REASONS_MAX) + " more");
                }
            }
        }
        var fullAccess = check.fullAccess();
        if (!fullAccess.isEmpty()) {
            err.println("Credentials with full access: " + String.join(", ", fullAccess));
        }
        if (!check.acceptsRemoteClients()) {
            out.println("note: All client ports are on loopback. If the node is started with QUORUMMQ_HOST or other"
                    + " overrides, repeat the check with them.");
        }
        out.println("Hardening checklist: " + (HardeningItem.values().length - failed - skipped.size()) + " passed, "
                + failed + " failed, " + skipped.size() + " skipped. See docs/security/checklist.md, which also lists"
                + " what cannot be checked.");
        return failed == 0;
    }
}
