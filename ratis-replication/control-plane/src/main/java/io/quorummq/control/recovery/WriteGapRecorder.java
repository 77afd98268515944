/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.archive.WriteGaps;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;

/** Keeps the {@link WriteGaps} of a shard. Once their file exists, every leader must add to it. */
public final class WriteGapRecorder {
    private WriteGapRecorder() {}

    /**
     * Records the time since the last write. Must precede all other writes of a leader, so that none of them is committed if this
     * one fails.
     */
    public static void recordNewLeader(LeaderFiles files, Shard shard) throws IOException {
        var lastWrite = shard.state().store().clockMillis();
        if (hasBegun(shard) || lastWrite > 0) {
            record(files, shard, lastWrite);
        }
    }

    /** Begins the list with an empty period if the leader has started without one, as a shard's first leader does. */
    static void begin(Shard shard) throws IOException {
        var leader = shard.serving();
        if (leader.isPresent() && !hasBegun(shard)) {
            record(leader.get().files(), shard, shard.clock().millis());
        }
    }

    private static boolean hasBegun(Shard shard) {
        return shard.state().store().table().find(WriteGaps.FILE).isPresent();
    }

    private static void record(LeaderFiles files, Shard shard, long fromMillis) throws IOException {
        var gaps = WriteGaps.of(shard.state().store())
                .with(fromMillis, shard.clock().millis());
        BackgroundTasks.logFailure(
                files.replace(WriteGaps.FILE, UTF_8.encode(gaps.text())), "recording the start of a leader");
    }
}
