/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.Optional;

/**
 * What a node tells the other nodes about its scheduled backups.
 *
 * @param newest the newest verified backup in its backup directory
 */
public record ScheduledBackupStatus(State state, Optional<TimeSpan> newest) {

    /** The status of a node that has no backup directory. */
    public static final ScheduledBackupStatus NONE = new ScheduledBackupStatus(State.UNAVAILABLE, Optional.empty());

    /** Whether the other nodes can leave a due backup to this one. */
    public enum State {
        UNAVAILABLE,
        READY,
        WRITING
    }

    /** The time in which a backup was written. It contains everything that was acknowledged before it started. */
    public record TimeSpan(
            @JsonProperty("startedMillis") Instant started,
            @JsonProperty("finishedMillis") Instant finished) {}
}
