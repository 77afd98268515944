/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.ArrayList;
import java.util.List;

/** Finds the changes to the live settings that are valid, but probably not intended. */
public final class SettingsWarnings {

    private SettingsWarnings() {}

    /** Returns one line for each finding. */
    public static List<String> between(BrokerDocument before, BrokerDocument after) {
        var warnings = new ArrayList<String>();
        for (var section : emptiedSections(before, after)) {
            warnings.add("the file removes all entries of <" + section + ">, because it replaces all live settings;"
                    + " start from the output of 'quorummq config show' to keep them");
        }
        var next = after.liveSettings().core();
        UnsupportedOption.findIn(next, (element, text) -> warnings.add(text));
        for (var kind : SecurityReview.MATCHING_SETTINGS) {
            next.descendants(kind)
                    .forEach(setting -> SecurityReview.paddedMatch(kind, setting.attribute("match"))
                            .ifPresent(warnings::add));
        }
        return warnings;
    }

    /** Returns the names of the sections that lose all their entries. */
    public static List<String> emptiedSections(BrokerDocument before, BrokerDocument after) {
        var kept = filledSections(after);
        return filledSections(before).stream()
                .filter(name -> !kept.contains(name))
                .toList();
    }

    private static List<String> filledSections(BrokerDocument document) {
        return document.liveSettings().core().children().stream()
                .filter(section -> !section.children().isEmpty())
                .map(XmlElement::name)
                .toList();
    }
}
