/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * What a node, a shard or the whole cluster has to say about a configuration, one line each.
 *
 * @param revision the revision that is in effect
 * @param changes the differences from the previous settings
 * @param faults before a change, the reasons why it is rejected; afterward, the parts that are not in effect yet
 * @param risks the effects that need confirmation
 */
public record ConfigReport(
        long revision, List<String> changes, List<String> faults, List<String> risks, List<String> warnings) {
    private static final int LINES_MAX = 200;

    public ConfigReport {
        changes = List.copyOf(changes);
        faults = List.copyOf(faults);
        risks = List.copyOf(risks);
        warnings = List.copyOf(warnings);
    }

    public static ConfigReport ofFaults(List<String> faults) {
        return new ConfigReport(0, List.of(), faults, List.of(), List.of());
    }

    public static ConfigReport ofWarning(String warning) {
        return new ConfigReport(0, List.of(), List.of(), List.of(), List.of(warning));
    }

    /** Combines the reports of several nodes or shards. Repeated lines and those beyond a limit are dropped. */
    public static ConfigReport merge(long revision, List<String> changes, List<ConfigReport> parts) {
        return new ConfigReport(
                revision,
                changes,
                lines(parts, ConfigReport::faults),
                lines(parts, ConfigReport::risks),
                lines(parts, ConfigReport::warnings));
    }

    private static List<String> lines(List<ConfigReport> parts, Function<ConfigReport, List<String>> kind) {
        var all = parts.stream().map(kind).flatMap(List::stream).distinct().toList();
        if (all.size() <= LINES_MAX) {
            return all;
        }
        var shown = new ArrayList<>(all.subList(0, LINES_MAX - 1));
        shown.add("and " + (all.size() - shown.size()) + " more");
        return shown;
    }
}
