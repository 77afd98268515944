/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.administration;

import io.quorummq.cluster.BackupResponse;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.core.file.FileFailure;
import io.quorummq.node.shard.LeaderRequestRouter;
import io.quorummq.node.shard.Shard;
import io.quorummq.replication.backup.Backup;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes online backups of this replica's files. A backup includes all writes that were acknowledged before it was
 * requested.
 */
public final class BackupHandler {
    private static final Duration APPLIED_MAX = Duration.ofMinutes(1);

    private final Shard shard;
    private final Backup backup;
    private final LeaderRequestRouter leader;
    private final Executor threads;
    private final AtomicBoolean busy = new AtomicBoolean();

    public BackupHandler(Shard shard, Backup backup, LeaderRequestRouter leader, Executor threads) {
        this.shard = shard;
        this.backup = backup;
        this.leader = leader;
        this.threads = threads;
    }

    /** Returns the position of a log entry that follows all acknowledged writes. Must be called on the leader. */
    public CompletableFuture<byte[]> barrier() {
        return shard.raft()
                .verify()
                .thenApply(position ->
                        new BackupResponse(shard.name(), position.index(), Long.toString(position.term())).bytes());
    }

    /** Writes a backup to the directory that the request names. */
    public CompletableFuture<byte[]> write(ClusterRequest request) throws PeerRejectedException, IOException {
        var directory = Path.of(request.argument(ClusterRequest.DIRECTORY));
        if (!directory.isAbsolute()) {
            throw new PeerRejectedException("the backup directory must be an absolute path: " + directory);
        }
        if (!busy.compareAndSet(false, true)) {
            throw new PeerRejectedException(
                    "a backup is already in progress on this node: try again when it has finished");
        }
        try {
            return leader.call(ClusterRequest.of(ClusterRequest.BARRIER), serving -> barrier())
                    .thenApply(BackupResponse::parse)
                    .thenApplyAsync(barrier -> write(position(barrier), directory), threads)
                    .whenComplete((made, failure) -> busy.set(false));
        } catch (PeerRejectedException | IOException | RuntimeException e) {
            busy.set(false);
            throw e;
        }
    }

    private byte[] write(LogPosition barrier, Path directory) {
        try {
            var note = backup.write(barrier, APPLIED_MAX, directory);
            return new BackupResponse(
                            shard.name(),
                            note.state().position().index(),
                            note.state().sha256())
                    .bytes();
        } catch (IOException e) {
            throw new CompletionException(
                    new PeerRejectedException("failed to write a backup to " + directory + ": " + FileFailure.text(e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private static LogPosition position(BackupResponse barrier) {
        return new LogPosition(Long.parseLong(barrier.hash()), barrier.index());
    }
}
