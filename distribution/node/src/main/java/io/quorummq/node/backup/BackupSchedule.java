/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;

/**
 * Divides time into intervals, in each of which one backup is due. The intervals do not depend on when a node started.
 *
 * @param startTime a time of day in UTC at which an interval begins
 */
public record BackupSchedule(Duration interval, LocalTime startTime) {
    /** A Sunday, so that weekly backups are written on Sundays. */
    private static final Instant ORIGIN = Instant.parse("1970-01-04T00:00:00Z");

    /** Returns the start of the interval that contains the given time. */
    Instant intervalStart(Instant time) {
        var seconds = time.getEpochSecond();
        var elapsed = seconds - ORIGIN.getEpochSecond() - startTime.toSecondOfDay();
        return Instant.ofEpochSecond(seconds - Math.floorMod(elapsed, interval.toSeconds()));
    }
}
