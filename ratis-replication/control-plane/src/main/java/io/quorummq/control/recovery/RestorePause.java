/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.Futures;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.backup.PausedStart;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports and ends the pause with which a cluster starts after a restore. */
public record RestorePause(Shards shards, ReplicatedLayout layout, Scheduler scheduler) implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(RestorePause.class);

    private static final String WARNING =
            "deliveries, pushes, bridges, expiry and retention are paused after a restore: resume them with 'quorummq cluster resume'";
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);
    private static final Duration OPENING_MAX = Duration.ofSeconds(20);

    /** Responds whether the shard was paused. */
    private static final CommandType<Empty, Boolean> RESUME_SHARD = CommandType.writing(
            "shard-resume", Target.SHARD_LEADER, Empty.class, Boolean.class, Duration.ofSeconds(30));

    /** Pauses an engine that has not started yet, if its shard has been restored and not resumed. */
    public static void apply(int shard, LeaderFiles files, ActiveBroker broker) {
        if (appliesTo(files)) {
            LOG.warn("Shard {}: {}", shard, WARNING);
            broker.pauseAfterRestore();
        }
    }

    private static boolean appliesTo(LeaderFiles files) {
        return files.find(PausedStart.MARKER).isPresent();
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.RESUME, (request, context) -> resumeAll(context)),
                CommandHandler.of(RESUME_SHARD, (request, context) -> resume(context)));
    }

    /**
     * Runs on the leader of shard 0, whose layout is current although it may not have opened every shard yet. Shard 0 comes
     * last, because the others may need it while their new leaders start.
     */
    private CompletableFuture<Boolean> resumeAll(CommandContext context) {
        if (context.shard().serving().isEmpty()) {
            return context.shard()
                    .commands()
                    .forward(context.request())
                    .thenApply(AdminCommands.RESUME::decodeResponse);
        }
        var count = layout.current().shardCount();
        return scheduler
                .poll(() -> shards.all().size() >= count, POLL_PERIOD, OPENING_MAX)
                .thenCompose(areOpen -> Futures.allOf(IntStream.range(1, count)
                        .mapToObj(shard -> shards.execute(shard, Call.of(RESUME_SHARD)))
                        .toList()))
                .thenCompose(werePaused -> shards.execute(0, Call.of(RESUME_SHARD))
                        .thenApply(wasPaused -> wasPaused || werePaused.contains(true)));
    }

    /** An engine reads the file when it starts, so the leader makes way for the next one. */
    private static CompletableFuture<Boolean> resume(CommandContext context) throws IOException {
        var file = context.files().find(PausedStart.MARKER);
        if (file.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        file.get().delete();
        return context.files()
                .barrier()
                .thenCompose(deleted -> context.shard().raft().resign())
                .thenApply(resigned -> true);
    }

    @Override
    public List<String> warnings() {
        // One node speaks for each shard. A shard that was split off during a resume can be the only one that is
        // paused.
        var isPaused = shards.all().stream()
                .anyMatch(shard -> shard.serving()
                        .filter(leader -> appliesTo(leader.files()))
                        .isPresent());
        return isPaused ? List.of(WARNING) : List.of();
    }
}
