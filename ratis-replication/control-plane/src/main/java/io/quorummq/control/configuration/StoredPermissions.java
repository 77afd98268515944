/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.configuration.SecuritySettingsXml;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the security settings of the leader's {@code broker.xml} in shard 0, so that every backup and standby has them with
 * its users. A cluster with a configuration revision needs no such copy.
 */
public record StoredPermissions(AppliedConfiguration applied, FeatureLevel level, Shards shards, InstantSource wall)
        implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(StoredPermissions.class);

    /** The first line is the generation that wrote the file, which every restore and promotion leaves behind. */
    private static final FileName FILE = new FileName("cluster/permissions");

    /**
     * Stores this node's settings before its engine of shard 0 starts. The first leader of a restored cluster applies the
     * stored ones instead if it has none.
     */
    public void beforeEngineStart(LeaderFiles files, int leaderLevel) throws IOException {
        var revisions = new RevisionFiles(files);
        if (revisions.current().isPresent() || applied.current().isPresent()) {
            return;
        }
        var stored = files.readAll(FILE).map(bytes -> UTF_8.decode(bytes).toString());
        var restored = stored.filter(text -> !text.startsWith(header(files)) && !applied.hasPermissions());
        if (restored.isPresent()) {
            restore(
                    revisions,
                    new SecuritySettingsXml(
                            restored.get().substring(restored.get().indexOf('\n') + 1)));
        } else if (leaderLevel >= FeatureLevel.NAMED_ACCESS || stored.isPresent()) {
            store(files, stored);
        }
    }

    private void restore(RevisionFiles revisions, SecuritySettingsXml settings) throws IOException {
        var own = applied.ownDocument();
        revisions.append(
                new ConfigRevision(
                        0,
                        wall.instant(),
                        "restore",
                        "the settings of broker.xml before the first change",
                        own.liveSettings().text()),
                new ConfigRevision(
                        1,
                        wall.instant(),
                        "restore",
                        "the security settings of the restored users",
                        settings.addedTo(own)));
        LOG.info(
                "Applied the security settings of the restored users as configuration revision 1, because broker.xml has"
                        + " none. Change the live settings with 'quorummq config apply' from now on.");
    }

    private void store(LeaderFiles files, Optional<String> stored) throws IOException {
        var text = SecuritySettingsXml.of(applied.own(), applied.ownDocument()).map(own -> header(files) + own.text());
        if (text.isEmpty() && stored.isPresent()) {
            LOG.warn(
                    "This node's broker.xml lacks the <security-settings> of the previous leader, so only built-in roles grant access");
            files.find(FILE).orElseThrow().delete();
        } else if (!text.equals(stored)) {
            BackgroundTasks.logFailure(
                    files.replace(FILE, UTF_8.encode(text.orElseThrow())), "storing the security settings");
        }
    }

    private static String header(LeaderFiles files) {
        return Generation.ofIndex(files.appliedIndex()) + "\n";
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("store the security settings", this::storeIfMissing));
    }

    /** Covers the leader that started before the feature level was raised. */
    private void storeIfMissing() {
        var leader = shards.metadata().serving();
        try {
            if (leader.isPresent()
                    && level.allows(FeatureLevel.NAMED_ACCESS)
                    && applied.current().isEmpty()
                    && leader.get().files().find(FILE).isEmpty()) {
                store(leader.get().files(), Optional.empty());
            }
        } catch (IOException fenced) {
            LOG.debug("Failed to store the security settings; the next leader will", fenced);
        }
    }
}
