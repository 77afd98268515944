/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.leadership.LogWriterLimits;
import io.quorummq.replication.ratis.PacedGrpc;
import io.quorummq.replication.store.Entry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * The settings of a Raft group. This record holds the values that an operator may choose. The values that safety
 * depends on are fixed, and {@link #assertSafe} checks them again in the properties that are actually passed to Ratis.
 *
 * @param electionTimeoutMin a follower starts an election after hearing nothing from the leader for a time between
 *     this and the maximum
 * @param requestTimeout how long a response between nodes may take
 * @param stepDownWait how long a leader that has lost its majority waits before it starts another election
 * @param segmentBytes the size of one log file, which is the unit in which a purge frees space. Ratis keeps the
 *     newest two segments on the heap, where every garbage collection copies them
 * @param preallocatedBytes how far a segment is extended in advance while entries are small, so that a write overwrites existing blocks and
 *     its fsync is cheap. The entry that extends the segment waits for all of these zeros
 * @param keptCheckpoints the number of checkpoints before the newest one that the log still reaches back to, for a
 *     follower that returns soon
 * @param checkpointLogBytes the amount of log written since the last checkpoint that triggers a new one
 * @param checkpointInterval the time after which any new entry triggers a checkpoint
 * @param followerLag how long entries may be batched for one follower while the others form the majority; zero
 *     disables this
 * @param newMemberSilenceMin how long a joining node may be unresponsive, unless three election timeouts are longer
 * @param thirdCopyWait how long a group of three waits for its last member before it confirms a write; zero disables this
 */
public record RaftSettings(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration requestTimeout,
        Duration stepDownWait,
        long segmentBytes,
        long preallocatedBytes,
        int keptCheckpoints,
        long checkpointLogBytes,
        Duration checkpointInterval,
        LogWriterLimits writing,
        Duration followerLag,
        Duration newMemberSilenceMin,
        Duration thirdCopyWait) {

    /** The largest entry that Ratis accepts, including its own envelope. */
    static final int LOG_ENTRY_BYTES_MAX = 4 << 20;

    private static final Duration NEW_MEMBER_SILENCE_MIN = Duration.ofSeconds(30);
    private static final Duration FOLLOWER_LAG = Duration.ofMillis(50);
    private static final Duration FIRST_ALONE_MIN = Duration.ofMillis(10);
    private static final Duration FIRST_ALONE_MAX = Duration.ofMillis(20);

    public RaftSettings {
        if (electionTimeoutMin.isNegative() || electionTimeoutMin.isZero()) {
            throw new IllegalArgumentException("electionTimeoutMin is " + electionTimeoutMin + "; must be positive");
        }
        if (electionTimeoutMax.compareTo(electionTimeoutMin) <= 0) {
            throw new IllegalArgumentException("electionTimeoutMax is " + electionTimeoutMax
                    + "; must be more than electionTimeoutMin, " + electionTimeoutMin);
        }
        if (stepDownWait.compareTo(electionTimeoutMax) < 0) {
            throw new IllegalArgumentException(
                    "stepDownWait is " + stepDownWait + "; must be at least electionTimeoutMax, " + electionTimeoutMax);
        }
        if (writing.operationBytesMax() > Entry.BYTES_MAX / 2 || writing.entryBytesFull() > Entry.BYTES_MAX / 2) {
            throw new IllegalArgumentException("a file operation (" + writing.operationBytesMax()
                    + " bytes) and a full entry (" + writing.entryBytesFull() + ") must each fit into "
                    + (Entry.BYTES_MAX / 2) + " bytes, half the maximum size of a Raft log entry");
        }
        if (segmentBytes < preallocatedBytes || preallocatedBytes < 4096) {
            throw new IllegalArgumentException(
                    "preallocatedBytes is " + preallocatedBytes + "; allowed: 4096 to segmentBytes, " + segmentBytes);
        }
        if (keptCheckpoints < 0 || checkpointLogBytes < 1) {
            throw new IllegalArgumentException("keptCheckpoints is " + keptCheckpoints + ", checkpointLogBytes "
                    + checkpointLogBytes + "; keptCheckpoints must be at least 0 and checkpointLogBytes at least 1");
        }
    }

    /** Returns the defaults, which suit a healthy machine on a local network. */
    public static RaftSettings defaults() {
        return new RaftSettings(
                Duration.ofMillis(500),
                Duration.ofMillis(1000),
                Duration.ofSeconds(10),
                Duration.ofSeconds(2),
                4L << 20,
                512L << 10,
                1,
                64L << 20,
                Duration.ofMinutes(1),
                LogWriterLimits.DEFAULT,
                FOLLOWER_LAG,
                NEW_MEMBER_SILENCE_MIN,
                Duration.ZERO);
    }

    /**
     * Returns a copy with the given election timeouts. The wait after losing the majority is raised to match if
     * necessary.
     */
    public RaftSettings withElectionTimeouts(Duration min, Duration max) {
        var wait = stepDownWait.compareTo(max.multipliedBy(2)) < 0 ? max.multipliedBy(2) : stepDownWait;
        return new RaftSettings(
                min,
                max,
                requestTimeout,
                wait,
                segmentBytes,
                preallocatedBytes,
                keptCheckpoints,
                checkpointLogBytes,
                checkpointInterval,
                writing,
                followerLag,
                newMemberSilenceMin,
                thirdCopyWait);
    }

    /**
     * Returns the Ratis properties for these settings.
     *
     * @param alone whether this is the only member, so that there is no other node to wait for before the first
     *     election
     */
    RaftProperties properties(Path directory, String host, int port, boolean alone) {
        var p = new RaftProperties();
        RaftConfigKeys.Rpc.setType(p, new PacedGrpc());
        RaftServerConfigKeys.setStorageDir(p, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(p, host);
        GrpcConfigKeys.Server.setPort(p, port);
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(p, 8);
        GrpcConfigKeys.setFlowControlWindow(p, SizeInBytes.valueOf("8MB"));

        RaftServerConfigKeys.Rpc.setTimeoutMin(p, time(electionTimeoutMin));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, time(electionTimeoutMax));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, time(alone ? FIRST_ALONE_MIN : electionTimeoutMin));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, time(alone ? FIRST_ALONE_MAX : electionTimeoutMax));
        RaftServerConfigKeys.Rpc.setRequestTimeout(p, time(requestTimeout));
        RaftServerConfigKeys.LeaderElection.setPreVote(p, true);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, time(stepDownWait));
        RaftServerConfigKeys.setStagingTimeout(p, time(newMemberTimeout()));
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(300, TimeUnit.SECONDS));

        Log.setAsyncFlushEnabled(p, false);
        Log.setUnsafeFlushEnabled(p, false);
        Log.setAppendEntriesComposeEnabled(p, false);
        Log.setCorruptionPolicy(p, Log.CorruptionPolicy.EXCEPTION);
        Log.setLogMetadataEnabled(p, false);
        Log.setForceSyncNum(p, 4096);
        Log.setSegmentSizeMax(p, SizeInBytes.valueOf(segmentBytes));
        Log.setPreallocatedSize(p, SizeInBytes.valueOf(preallocatedBytes));
        Log.setSegmentCacheNumMax(p, 1);
        Log.setQueueElementLimit(p, 16384);
        Log.setWriteBufferSize(p, SizeInBytes.valueOf(2L * LOG_ENTRY_BYTES_MAX));
        Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(LOG_ENTRY_BYTES_MAX));
        Log.Appender.setInstallSnapshotEnabled(p, false);
        Log.Appender.setWaitTimeMin(p, TimeDuration.ONE_MILLISECOND);
        // By default, a retry comes up to five seconds later, and another failure during that time would leave no
        // majority.
        Log.Appender.setRetryPolicy(p, "1ms,3, 50ms,4, 200ms,1000");
        // Purging is done by our own code, because the log may have to be retained for other nodes. Ratis itself never
        // purges beyond what all members have.
        Log.setPurgeUptoSnapshotIndex(p, false);
        Log.setPurgeGap(p, 1);

        RaftServerConfigKeys.RetryCache.setExpiryTime(p, TimeDuration.valueOf(5, TimeUnit.SECONDS));
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setCreationGap(p, 1);
        RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.DEFAULT);
        return p;
    }

    /**
     * Returns how long a node that is being admitted may be unresponsive before the admission is abandoned. The node
     * closes and reopens after a snapshot transfer, and does not respond during that time.
     */
    private Duration newMemberTimeout() {
        var elections = electionTimeoutMax.multipliedBy(3);
        return elections.compareTo(newMemberSilenceMin) > 0 ? elections : newMemberSilenceMin;
    }

    /** Rejects properties with which an acknowledged entry could be lost. The exception names each unsafe property. */
    static void assertSafe(RaftProperties p) {
        var unsafe = new ArrayList<String>();
        require(!Log.asyncFlushEnabled(p), Log.ASYNC_FLUSH_ENABLED_KEY + " must be false", unsafe);
        require(!Log.unsafeFlushEnabled(p), Log.UNSAFE_FLUSH_ENABLED_KEY + " must be false", unsafe);
        require(!Log.appendEntriesComposeEnabled(p), Log.APPEND_ENTRIES_COMPOSE_ENABLED_KEY + " must be false", unsafe);
        require(!Log.useMemory(p), Log.USE_MEMORY_KEY + " must be false", unsafe);
        require(
                Log.corruptionPolicy(p) == Log.CorruptionPolicy.EXCEPTION,
                Log.CORRUPTION_POLICY_KEY + " must be EXCEPTION",
                unsafe);
        require(!Log.logMetadataEnabled(p), Log.LOG_METADATA_ENABLED_KEY + " must be false", unsafe);
        require(
                !Log.Appender.installSnapshotEnabled(p),
                Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY + " must be false",
                unsafe);
        require(
                RaftServerConfigKeys.LeaderElection.preVote(p),
                RaftServerConfigKeys.LeaderElection.PRE_VOTE_KEY + " must be true",
                unsafe);
        require(
                RaftServerConfigKeys.storageDir(p).size() == 1,
                RaftServerConfigKeys.STORAGE_DIR_KEY + " must name exactly one directory",
                unsafe);
        require(
                RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(p)
                                .compareTo(RaftServerConfigKeys.Rpc.timeoutMax(p))
                        >= 0,
                RaftServerConfigKeys.LeaderElection.LEADER_STEP_DOWN_WAIT_TIME_KEY + " must be at least "
                        + RaftServerConfigKeys.Rpc.TIMEOUT_MAX_KEY,
                unsafe);
        if (!unsafe.isEmpty()) {
            throw new IllegalStateException("unsafe Raft settings: " + String.join("; ", unsafe));
        }
    }

    private static void require(boolean holds, String rule, List<String> broken) {
        if (!holds) {
            broken.add(rule);
        }
    }

    private static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
