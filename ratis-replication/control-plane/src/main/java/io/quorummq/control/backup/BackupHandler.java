/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.BackupResponse;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.file.FileFailure;
import io.quorummq.replication.backup.Backup;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Writes online backups of all shards, and fetches those of which this node has no replica from other nodes. A backup
 * includes all writes that were acknowledged before it was requested.
 */
public final class BackupHandler implements NodeService {
    private static final Duration APPLIED_MAX = Duration.ofMinutes(1);
    private static final String BUSY = "a backup is already in progress on this node";

    private final Shards shards;
    private final Backup backup;
    private final Executor threads;
    private final BackupProgress progress;

    public BackupHandler(
            UUID cluster,
            Shards shards,
            ReplicatedLayout layout,
            PeerClient peers,
            InstantSource wall,
            Executor threads,
            BackupProgress progress) {
        this.shards = shards;
        this.backup = new Backup(new LocalBackupSource(shards, layout, peers), cluster, APPLIED_MAX, wall);
        this.threads = threads;
        this.progress = progress;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.BACKUP, (request, context) -> begin(Path.of(request.directory()))),
                CommandHandler.of(
                        LocalBackupSource.BARRIER,
                        (request, context) -> LocalBackupSource.appendBarrier(context.shard())),
                CommandHandler.immediate(
                        ClusterForwardingPause.BEGIN,
                        (request, context) ->
                                context.broker().outboxes().pause().begin()),
                CommandHandler.of(ClusterForwardingPause.END, ClusterForwardingPause::end));
    }

    /** Writes a backup on the calling thread. */
    public void writeNow(Path directory, WriteGuard guard) throws IOException, InterruptedException {
        if (!progress.tryBegin()) {
            throw new IOException(BUSY);
        }
        try {
            backup.write(directory, progress.tracking(guard));
        } finally {
            progress.end();
        }
    }

    private CompletableFuture<BackupResponse> begin(Path directory) throws PeerRejectedException {
        if (!directory.isAbsolute()) {
            throw new PeerRejectedException("the backup directory must be an absolute path: " + directory);
        }
        if (!progress.tryBegin()) {
            throw new PeerRejectedException(BUSY + ": try again when it has finished");
        }
        return CompletableFuture.completedFuture(directory)
                .thenApplyAsync(this::write, threads)
                .whenComplete((made, failure) -> progress.end());
    }

    private BackupResponse write(Path directory) {
        try {
            var written = backup.write(directory, progress.tracking(WriteGuard.NONE));
            return new BackupResponse(
                    shards.metadata().name(),
                    written.shards().get(0).position().index(),
                    written.hash(),
                    written.shards().size());
        } catch (IOException e) {
            throw new CompletionException(
                    new PeerRejectedException("failed to write a backup to " + directory + ": " + FileFailure.text(e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }
}
