/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.recovery.ShardHistory;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a shard for a switchover. The leader writes a request to the replicated file {@code cluster/sealed} and ends its
 * term. No later leader starts an engine, and the first makes the seal final, so nothing is written after that.
 *
 * @param id names the switchover
 * @param owner the cluster and the generation that are sealed, which a promoted or restored copy of the file is not
 */
record ShardSeal(String id, String owner, boolean isFinal) {
    static final FileName FILE = new FileName("cluster/sealed");

    /** Takes the next step on a shard's leader, and responds whether the shard is sealed or unsealed as requested. */
    static final CommandType<SiteCommand.Seal, Boolean> STEP = CommandType.writing(
            "shard-seal", Target.REPLICA, SiteCommand.Seal.class, Boolean.class, Duration.ofSeconds(20));

    private static final Logger LOG = LoggerFactory.getLogger(ShardSeal.class);

    /** Returns the seal in the files of a shard of the given cluster, unless it has none or they are closed. */
    static Optional<ShardSeal> in(Supplier<Store> store, UUID cluster) {
        return new ClusterFiles(store)
                .text(FILE)
                .map(ShardSeal::parse)
                .filter(seal ->
                        seal.owner.equals(ownerOf(cluster, store.get().applied().index())));
    }

    private static Optional<ShardSeal> in(LeaderFiles files) throws IOException {
        return files.readAll(FILE).map(bytes -> parse(UTF_8.decode(bytes).toString()));
    }

    private static ShardSeal parse(String text) {
        var words = text.strip().split(" ", -1);
        return new ShardSeal(words[0], words[1], words[2].equals("final"));
    }

    private static String ownerOf(UUID cluster, long index) {
        return cluster + "/" + Generation.ofIndex(index);
    }

    private CompletableFuture<Void> write(LeaderFiles files) throws IOException {
        return files.replace(FILE, UTF_8.encode(id + " " + owner + (isFinal ? " final\n" : " requested\n")));
    }

    /**
     * Returns whether a new leader must start no engine, after making the seal final.
     *
     * @param switchover the one that has promoted this node, if any
     */
    static boolean holds(LeaderFiles files, UUID cluster, @Nullable String switchover) throws IOException {
        var seal = in(files);
        if (seal.isEmpty()) {
            return false;
        }
        if (!seal.get().owner.equals(ownerOf(cluster, files.appliedIndex()))) {
            if (seal.get().id.equals(switchover)) {
                ShardHistory.continueWithoutLoss(files);
            }
            files.find(FILE).orElseThrow().delete();
            return false;
        }
        if (!seal.get().isFinal) {
            BackgroundTasks.logFailure(
                    new ShardSeal(seal.get().id, seal.get().owner, true).write(files), "sealing a shard");
        }
        LOG.info("This node leads a shard that is sealed for a switchover, and starts no engine");
        return true;
    }

    /** Executes {@link #STEP}. */
    static CompletableFuture<Boolean> step(Shard shard, SiteCommand.Seal request) throws IOException {
        var id = request.id();
        var sealed = shard.leaderBroker().sealed();
        var leader = sealed.or(() -> shard.serving().map(LeaderContext::files));
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        var files = leader.get();
        var needsNewEngine = request.loss() != null && ShardHistory.recordLoss(files, shard.cluster(), request.loss());
        if (id == null) {
            var file = files.find(FILE);
            if (file.isPresent()) {
                file.get().delete();
            }
        } else if (in(files).filter(seal -> seal.id.equals(id)).isEmpty()) {
            var _ = new ShardSeal(id, ownerOf(shard.cluster(), files.appliedIndex()), false).write(files);
        }
        var isDone = id == null
                ? sealed.isEmpty() && !needsNewEngine
                : in(files).filter(ShardSeal::isFinal).isPresent();
        return files.confirmLeadership()
                .thenCompose(committed -> isDone
                        ? CompletableFuture.completedFuture(true)
                        : shard.raft().resign().thenApply(resigned -> false));
    }
}
