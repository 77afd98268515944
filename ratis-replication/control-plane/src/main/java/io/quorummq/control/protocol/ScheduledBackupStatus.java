/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a node tells the other nodes about its scheduled backups.
 *
 * @param newest the newest verified backup in its backup directory
 */
public record ScheduledBackupStatus(State state, Optional<TimeSpan> newest) {
    /** The command that requests the status. Only nodes send it. */
    public static final String COMMAND = "scheduled-backup-status";

    /** The status of a node that has no backup directory. */
    public static final ScheduledBackupStatus NONE = new ScheduledBackupStatus(State.UNAVAILABLE, Optional.empty());

    /** Whether the other nodes can leave a due backup to this one. */
    public enum State {
        UNAVAILABLE,
        READY,
        WRITING
    }

    /** The time in which a backup was written. It contains everything that was acknowledged before it started. */
    public record TimeSpan(Instant started, Instant finished) {}

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static ScheduledBackupStatus parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        return new ScheduledBackupStatus(
                State.valueOf(json.text("state")),
                Optional.ofNullable(json.objectOrNull("newest"))
                        .map(span -> new TimeSpan(
                                Instant.ofEpochMilli(span.number("startedMillis")),
                                Instant.ofEpochMilli(span.number("finishedMillis")))));
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put("state", state.name());
        newest.ifPresent(span -> members.put(
                "newest",
                Map.of(
                        "startedMillis", span.started().toEpochMilli(),
                        "finishedMillis", span.finished().toEpochMilli())));
        return Json.bytes(members);
    }
}
