/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.protocol.BackupResponse;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.backup.BackupSource;
import io.quorummq.replication.backup.RemoteShard;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Gives a backup access to this node's replicas and to the other shards, and obtains barriers from their leaders. */
record LocalBackupSource(
        Shards shards, ReplicatedLayout layout, PeerClient peers, Map<Integer, ShardOrigin> substitutes)
        implements BackupSource {
    /**
     * With several shards, barriers are also needed after the files have been copied. An election at that moment must
     * not waste the copy, so a barrier is retried, up to a second apart.
     */
    private static final int BARRIER_ATTEMPTS_MAX = 30;

    /** Responds with the index of a log entry that follows all acknowledged writes, and with its term as the hash. */
    static final CommandType<Empty, BackupResponse> BARRIER = CommandType.writing(
            "barrier", Target.SHARD_LEADER, Empty.class, BackupResponse.class, Duration.ofMinutes(5));

    static CompletableFuture<BackupResponse> appendBarrier(Shard shard) {
        return shard.raft()
                .verify()
                .thenApply(
                        position -> new BackupResponse(shard.name(), position.index(), Long.toString(position.term())));
    }

    @Override
    public int shardCount() {
        return layout.current().shardCount();
    }

    @Override
    public long layoutRevision() {
        return layout.current().revision();
    }

    @Override
    public long endedSplits() throws IOException {
        var now = layout.current();
        if (now.runningSplit().isPresent()) {
            throw new IOException("a shard is being split; start the backup again when the split has ended");
        }
        return now.lastSplit().map(ShardSplit::number).orElse(0L);
    }

    @Override
    public ForwardingHold pauseForwarding() {
        return ClusterForwardingPause.begin(shards, layout.current(), substitutes.keySet());
    }

    @Override
    public Optional<ShardOrigin> substitute(int shard) {
        return Optional.ofNullable(substitutes.get(shard));
    }

    @Override
    public LogPosition barrier(int number) throws IOException, InterruptedException {
        var shard = shard(number);
        for (var attempt = 1; ; attempt++) {
            var change = shard.nextChange().copy();
            try {
                var barrier = shard.commands().execute(Call.of(BARRIER)).get();
                return new LogPosition(Long.parseLong(barrier.hash()), barrier.index());
            } catch (ExecutionException e) {
                var cause = FutureFailure.cause(e);
                if (shardCount() == 1) {
                    throw new CompletionException(cause);
                }
                if (attempt == BARRIER_ATTEMPTS_MAX) {
                    throw new IOException(
                            "shard " + number + " is unavailable: " + cause.getMessage()
                                    + "; --skip-unavailable backs up the other shards",
                            e);
                }
                change.orTimeout(1, TimeUnit.SECONDS)
                        .exceptionally(timeout -> null)
                        .join();
            }
        }
    }

    /**
     * Shard 0 is never remote, because the backup reads the layout from the local replica. A replica that is already
     * moving away could vanish during the backup, so its shard is fetched from whichever replicas it has.
     */
    @Override
    public Optional<RemoteShard> remote(int number) throws IOException {
        var shard = shard(number);
        var voter = shard.running().filter(member -> member.part() == RaftMember.Participation.MEMBER);
        if (number == 0 || voter.filter(member -> !isLeaving(number, member)).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new RemoteShard(shard.name(), peers, shard::leaderAddress));
    }

    private boolean isLeaving(int number, GroupMember replica) {
        return layout.current()
                .dataShard(number)
                .move()
                .flatMap(ReplicaMove::from)
                .filter(leaving -> leaving.id().equals(replica.id()))
                .isPresent();
    }

    @Override
    public StoreState state(int number) throws IOException {
        return shard(number).state();
    }

    @Override
    public CommittedLog log(int number) throws IOException {
        return shard(number).raft().committedLog();
    }

    private Shard shard(int number) throws IOException {
        return shards.find(number)
                .orElseThrow(() ->
                        new IOException("this node does not know shard " + number + " yet: try again in a moment"));
    }
}
