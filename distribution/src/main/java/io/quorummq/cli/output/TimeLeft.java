/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import java.time.Duration;

/** Formats the time remaining until an event in human-readable form, using its two largest units. */
public record TimeLeft(Duration time) {
    @Override
    public String toString() {
        if (time.isNegative() || time.toSeconds() == 0) {
            return "now";
        }
        return "in " + span();
    }

    /** Returns the duration as text, such as "3 h 12 min". */
    public String span() {
        if (time.toDays() > 0) {
            return units(time.toDays(), "d", time.toHoursPart(), "h");
        }
        if (time.toHours() > 0) {
            return units(time.toHours(), "h", time.toMinutesPart(), "min");
        }
        return time.toMinutes() > 0
                ? units(time.toMinutes(), "min", time.toSecondsPart(), "s")
                : time.toSeconds() + " s";
    }

    private static String units(long great, String unit, long small, String smallUnit) {
        return great + " " + unit + (small == 0 ? "" : " " + small + " " + smallUnit);
    }
}
