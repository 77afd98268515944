/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.time.Duration;
import java.util.List;

/** Formats the parts that reasons and obstacles have in common. */
final class Phrases {
    private Phrases() {}

    static String silenceOf(NodeView node) {
        return node.label() + " has been silent for " + duration(node.silence());
    }

    static String duration(Duration duration) {
        if (duration.toMinutes() == 0) {
            return duration.toSeconds() + " s";
        }
        if (duration.toHours() == 0) {
            return duration.toMinutes() + " min";
        }
        var minutes = duration.toMinutesPart();
        return duration.toHours() + " h" + (minutes == 0 ? "" : " " + minutes + " min");
    }

    /** Joins one or more items as in "n1, n2 and n3". */
    static String enumeration(List<String> items) {
        var last = items.size() - 1;
        return last == 0 ? items.get(0) : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }
}
