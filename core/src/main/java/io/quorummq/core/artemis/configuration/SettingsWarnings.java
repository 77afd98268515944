/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.ArrayList;
import java.util.List;

/** Finds the changes to the live settings that are valid, but probably not intended. */
public final class SettingsWarnings {
    /** Begins each warning that {@code config apply} asks about. */
    public static final String EMPTIED = "the file removes all entries of ";

    private SettingsWarnings() {}

    /** Returns one line for each finding. */
    public static List<String> between(BrokerDocument before, BrokerDocument after) {
        var warnings = new ArrayList<String>();
        var next = after.liveSettings().core();
        for (var section : before.liveSettings().core().children()) {
            var isKept = next.child(section.name())
                    .filter(kept -> !kept.children().isEmpty())
                    .isPresent();
            if (!section.children().isEmpty() && !isKept) {
                warnings.add(EMPTIED + "<" + section.name() + ">, because it replaces all live settings; start from"
                        + " the output of 'quorummq config show' to keep them");
            }
        }
        for (var kind : SecurityReview.MATCHING_SETTINGS) {
            next.descendants(kind)
                    .forEach(setting -> SecurityReview.paddedMatch(kind, setting.attribute("match"))
                            .ifPresent(warnings::add));
        }
        return warnings;
    }
}
