/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.PartialBackupRequest;
import io.quorummq.control.protocol.BackupResponse;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.file.FileFailure;
import io.quorummq.replication.backup.Backup;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Writes online backups of all shards, and fetches those of which this node has no replica from other nodes. A backup
 * includes all writes that were acknowledged before it was requested.
 */
public final class BackupHandler implements NodeService {
    private static final Duration APPLIED_MAX = Duration.ofMinutes(1);
    private static final String BUSY = "a backup is already in progress on this node";

    private final Shards shards;
    private final UUID cluster;
    private final ReplicatedLayout layout;
    private final Function<Map<Integer, ShardOrigin>, Backup> backups;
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
        this.cluster = cluster;
        this.layout = layout;
        this.backups = substitutes ->
                new Backup(new LocalBackupSource(shards, layout, peers, substitutes), cluster, APPLIED_MAX, wall);
        this.threads = threads;
        this.progress = progress;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(
                        AdminCommands.BACKUP, (request, context) -> begin(Path.of(request.directory()), Map.of())),
                CommandHandler.of(
                        AdminCommands.PARTIAL_BACKUP,
                        (request, context) -> begin(Path.of(request.directory()), substitutes(request))),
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
            backups.apply(Map.of()).write(directory, progress.tracking(guard));
        } finally {
            progress.end();
        }
    }

    private Map<Integer, ShardOrigin> substitutes(PartialBackupRequest request) throws PeerRejectedException {
        var older = request.older();
        var substitutes = new HashMap<Integer, ShardOrigin>();
        for (var shard :
                Stream.of(request.shard().split(",", -1)).map(Integer::valueOf).toList()) {
            if (shard == 0) {
                throw new PeerRejectedException(
                        "a backup cannot skip shard 0; use 'quorummq backup --offline' if it has lost its majority");
            }
            try {
                substitutes.put(
                        shard,
                        older == null
                                ? ShardOrigin.EMPTY
                                : OlderShard.in(Path.of(older), cluster, shard, layout.current()));
            } catch (IOException e) {
                throw new PeerRejectedException(FileFailure.text(e));
            }
        }
        return substitutes;
    }

    private CompletableFuture<BackupResponse> begin(Path directory, Map<Integer, ShardOrigin> substitutes)
            throws PeerRejectedException {
        if (!directory.isAbsolute()) {
            throw new PeerRejectedException("the backup directory must be an absolute path: " + directory);
        }
        if (!progress.tryBegin()) {
            throw new PeerRejectedException(BUSY + ": try again when it has finished");
        }
        return CompletableFuture.completedFuture(directory)
                .thenApplyAsync(target -> write(backups.apply(substitutes), target), threads)
                .whenComplete((made, failure) -> progress.end());
    }

    private BackupResponse write(Backup backup, Path directory) {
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
