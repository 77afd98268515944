/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Previews and deploys configuration revisions on the shards that this node is the leader of. */
final class ShardDeployer {

    /** Takes the XML of live settings. */
    static final CommandType<SettingsRequest, ConfigReport> PREVIEW = CommandType.reading(
            "config-preview", Target.SHARD_LEADER, SettingsRequest.class, ConfigReport.class, Duration.ofSeconds(20));

    /** Takes the text of a committed revision. */
    static final CommandType<SettingsRequest, ConfigReport> DEPLOY = CommandType.writing(
            "config-deploy", Target.SHARD_LEADER, SettingsRequest.class, ConfigReport.class, Duration.ofMinutes(2));

    private static final Logger LOG = LoggerFactory.getLogger(ShardDeployer.class);

    private final ReplicatedRevision revisions;
    private final Shards shards;
    private final NodeSettings settings;
    private final FutureExecutor worker;
    private final Set<Integer> catchingUp = ConcurrentHashMap.newKeySet();

    record SettingsRequest(String settings) {}

    ShardDeployer(ReplicatedRevision revisions, Shards shards, NodeSettings settings, FutureExecutor worker) {
        this.revisions = revisions;
        this.shards = shards;
        this.settings = settings;
        this.worker = worker;
    }

    /** Returns the handlers of {@link #PREVIEW} and {@link #DEPLOY}. */
    List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(
                        PREVIEW,
                        (request, context) ->
                                worker.call(() -> settings.preview(request.settings(), context.leader()))),
                CommandHandler.of(DEPLOY, (request, context) -> {
                    var revision = ConfigRevision.parse(request.settings());
                    return worker.call(() -> deploy(context.shard(), context.leader(), revision));
                }));
    }

    /** Updates the shards that have missed a revision. Must be called periodically, and does not block. */
    void catchUp() {
        revisions.current().ifPresent(revision -> {
            for (var shard : shards.all()) {
                var behind = shard.serving()
                        .filter(leader -> settings.deployed(leader).revision() < revision.number());
                if (behind.isPresent() && catchingUp.add(shard.number())) {
                    BackgroundTasks.whenDone(
                            worker.call(() -> deploy(shard, behind.get(), revision)),
                            (report, failure) -> catchingUp.remove(shard.number()));
                }
            }
        });
    }

    /** Gives up leadership after a failure, because the engine might otherwise go on with revoked permissions. */
    private ConfigReport deploy(Shard shard, LeaderContext leader, ConfigRevision revision) throws Exception {

        try {
            synchronized (leader.engine()) {
                if (settings.deployed(leader).revision() < revision.number()) {
                    new RevisionFiles(leader.files()).advanceTo(revision);
                    settings.reload(revision, leader);
                    leader.files().sync();
                    LOG.info("Shard {} has reloaded with {}", shard.name(), revision);
                }
                return ConfigReport.ofFaults(settings.deployed(leader).faults());
            }
        } catch (Exception e) {
            var isServing = shard.serving().filter(leader::equals).isPresent();
            if (isServing && !leader.files().isFenced()) {
                LOG.error("Failed to reload shard {} with {}; giving up its leadership", shard.name(), revision, e);
                leader.files().fence("the engine failed to reload with " + revision);
            }
            throw e;
        }
    }

    /** Returns a warning for each shard on this node whose last reload skipped declarations. */
    List<String> warnings() {
        return shards.all().stream()
                .flatMap(shard -> shard.serving().stream()
                        .map(leader -> settings.deployed(leader).faults())
                        .filter(failures -> !failures.isEmpty())
                        .map(failures -> "shard " + shard.name() + " " + failures.get(0)
                                + (failures.size() > 1 ? ", and has " + (failures.size() - 1) + " more failures" : "")
                                + "; its next leader will try again"))
                .toList();
    }
}
