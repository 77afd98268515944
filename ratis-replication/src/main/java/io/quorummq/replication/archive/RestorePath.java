/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A way to a consistent state: a backup or nothing, and the parts of archives that continue it. All times are cluster times.
 *
 * @param lastWrites the time of the last write of each shard
 * @param fromMillis the earliest time at which the replay may stop
 * @param completeMillis the time before which the state has every confirmed write
 * @param assumptions what the files could not prove
 */
record RestorePath(
        Optional<Path> backup,
        List<ArchiveReplay> replays,
        List<Long> indexes,
        List<Long> lastWrites,
        long fromMillis,
        long completeMillis,
        List<String> assumptions) {
    static final RestorePath NOTHING =
            new RestorePath(Optional.empty(), List.of(), List.of(), List.of(), 0, 0, List.of());

    /** Returns the time that includes all writes. A shard without a leader keeps {@link #completeMillis} behind it. */
    long endMillis() {
        return lastWrites.stream().reduce(Math.max(fromMillis, completeMillis), Math::max);
    }

    RestorePath then(ArchiveReplay replay, List<Long> writes, long from) {
        return new RestorePath(
                backup,
                Stream.concat(replays.stream(), Stream.of(replay)).toList(),
                replay.end().indexes(),
                writes,
                from,
                replay.end().untilMillis(),
                assumptions);
    }

    RestorePath assuming(String assumption) {
        return new RestorePath(
                backup,
                replays,
                indexes,
                lastWrites,
                fromMillis,
                completeMillis,
                Stream.concat(assumptions.stream(), Stream.of(assumption)).toList());
    }
}
