/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.time.Duration;

/** Variants of Raft settings for tests. */
public final class TestRaftSettings {
    private TestRaftSettings() {}

    /** Returns a copy with the given log sizes. */
    public static RaftSettings withLog(
            RaftSettings from, long segment, long preallocated, int kept, long checkpointBytes) {
        return new RaftSettings(
                from.electionTimeoutMin(),
                from.electionTimeoutMax(),
                from.requestTimeout(),
                from.stepDownWait(),
                segment,
                preallocated,
                kept,
                checkpointBytes,
                from.checkpointInterval(),
                from.writing(),
                from.followerLag(),
                from.newMemberSilenceMin(),
                from.thirdCopyWait());
    }

    /** Returns a copy with the given follower lag. */
    public static RaftSettings withFollowerLag(RaftSettings from, Duration lag) {
        return new RaftSettings(
                from.electionTimeoutMin(),
                from.electionTimeoutMax(),
                from.requestTimeout(),
                from.stepDownWait(),
                from.segmentBytes(),
                from.preallocatedBytes(),
                from.keptCheckpoints(),
                from.checkpointLogBytes(),
                from.checkpointInterval(),
                from.writing(),
                lag,
                from.newMemberSilenceMin(),
                from.thirdCopyWait());
    }

    /** Returns a copy with the given time for which a joining node may be unresponsive. */
    public static RaftSettings withNewMemberSilence(RaftSettings from, Duration silence) {
        return new RaftSettings(
                from.electionTimeoutMin(),
                from.electionTimeoutMax(),
                from.requestTimeout(),
                from.stepDownWait(),
                from.segmentBytes(),
                from.preallocatedBytes(),
                from.keptCheckpoints(),
                from.checkpointLogBytes(),
                from.checkpointInterval(),
                from.writing(),
                from.followerLag(),
                silence,
                from.thirdCopyWait());
    }
}
