/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.ratis.FsyncTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the replication metrics of one shard (Raft group) on this node, across all restarts of its Raft server.
 * Values that only Ratis knows are read from Ratis.
 */
final class ReplicationMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationMetrics.class);

    private final String shard;
    private final Path logDirectory;
    private final LongSupplier nanoTicker;
    private final LongAdder leaderChanges = new LongAdder();
    private final LongAdder entries = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAccumulator entryBytesMax = new LongAccumulator(Math::max, 0);
    private final LongAdder commits = new LongAdder();
    private final LongAdder commitNanos = new LongAdder();
    private final LongAccumulator commitNanosMax = new LongAccumulator(Math::max, 0);
    private final AppliedBytesTracker logged = new AppliedBytesTracker();
    private final LongAdder checkpoints = new LongAdder();
    private final AtomicLong checkpointBegun = new AtomicLong();
    private final AtomicLong checkpointLast = new AtomicLong(-1);
    private volatile long checkpointEnded;
    private volatile boolean checkpointed;

    ReplicationMetrics(String shard, Path logDirectory, LongSupplier nanoTicker) {
        this.shard = shard;
        this.logDirectory = logDirectory;
        this.nanoTicker = nanoTicker;
    }

    void leaderChanged() {
        leaderChanges.increment();
    }

    void applied(long index, int entryBytes) {
        logged.applied(index, entryBytes);
        entries.increment();
        bytes.add(entryBytes);
        entryBytesMax.accumulate(entryBytes);
    }

    void committed(long nanos) {
        commits.increment();
        commitNanos.add(nanos);
        commitNanosMax.accumulate(nanos);
    }

    void checkpointBegins() {
        checkpointBegun.set(nanoTicker.getAsLong());
    }

    void checkpointEnds() {
        checkpointEnded = nanoTicker.getAsLong();
        checkpointLast.set(checkpointEnded - checkpointBegun.get());
        checkpointed = true;
        checkpoints.increment();
    }

    ReplicationMetricsSnapshot closed() {
        return figures("closed", 0, FsyncTimes.Summary.NONE, List.of());
    }

    ReplicationMetricsSnapshot of(RaftServer.Division division) {
        var info = division.getInfo();
        return figures(
                info.getCurrentRole().name().toLowerCase(Locale.ROOT),
                info.getCurrentTerm(),
                fsyncs(division),
                lags(division));
    }

    private ReplicationMetricsSnapshot figures(
            String role, long term, FsyncTimes.Summary fsyncs, List<ReplicaLag> lags) {
        return new ReplicationMetricsSnapshot(
                shard,
                role,
                term,
                leaderChanges.sum(),
                entries.sum(),
                bytes.sum(),
                entryBytesMax.get(),
                commits.sum(),
                commitNanos.sum(),
                commitNanosMax.get(),
                fsyncs.count(),
                fsyncs.mean(),
                fsyncs.p99(),
                fsyncs.max(),
                lags,
                checkpoints.sum(),
                checkpointed ? nanoTicker.getAsLong() - checkpointEnded : -1,
                checkpointLast.get(),
                logBytes());
    }

    private static FsyncTimes.Summary fsyncs(RaftServer.Division division) {
        if (division.getRaftLog() instanceof SegmentedRaftLog log
                && log.getRaftLogMetrics().getSyncTimer() instanceof FsyncTimes times) {
            return times.summary();
        }
        return FsyncTimes.Summary.NONE;
    }

    /**
     * Returns the lag of each follower. Ratis returns match indexes and follower names in two separate calls, both in
     * the order of its log appenders. A change between the calls shows up as a size mismatch.
     *
     * <p>A follower's commit index counts too. After a snapshot transfer, its match index may stay behind until the next
     * entry, because heartbeats do not raise it.
     */
    List<ReplicaLag> lags(RaftServer.Division division) {
        var matches = division.getInfo().getFollowerMatchIndices();
        var followers = division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        if (matches == null || matches.length != followers.size()) {
            return List.of();
        }
        var last = division.getRaftLog().getNextIndex() - 1;
        var commits = new HashMap<RaftPeerId, Long>();
        division.getCommitInfos()
                .forEach(info -> commits.put(RaftPeerId.valueOf(info.getServer().getId()), info.getCommitIndex()));
        var lags = new ArrayList<ReplicaLag>();
        for (var i = 0; i < matches.length; i++) {
            var peer = division.getRaftConf()
                    .getPeer(RaftPeerId.valueOf(followers.get(i).getId().getId()));
            if (peer != null) {
                var member = RaftPeerConverter.member(peer);
                long reached = Math.max(matches[i], commits.getOrDefault(peer.getId(), matches[i]));
                lags.add(new ReplicaLag(
                        member.id(),
                        member.label(),
                        Math.max(0, last - reached),
                        reached >= last ? 0 : logged.bytesAfter(reached),
                        followers.get(i).getLastRpcElapsedTimeMs()));
            }
        }
        return lags;
    }

    /** Returns the size of the Raft log on disk. */
    long logBytes() {
        var sum = 0L;
        if (!Files.isDirectory(logDirectory)) {
            return sum;
        }
        try (var files = Files.newDirectoryStream(logDirectory, "log_*")) {
            for (var file : files) {
                sum += size(file);
            }
        } catch (IOException e) {
            LOG.debug("Failed to determine the size of the Raft log in {}", logDirectory, e);
        }
        return sum;
    }

    private static long size(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException purged) {
            return 0;
        }
    }

    /** Works like {@link AppliedBytesTracker#bytesAfter}. */
    long bytesAfter(long index) {
        return logged.bytesAfter(index);
    }
}
