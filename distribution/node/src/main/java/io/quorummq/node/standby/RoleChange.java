/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.control.shard.ReplicaMarker;
import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.core.Audit;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.archive.LogFollower;
import io.quorummq.replication.archive.StandbyReplica;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.BootstrapToken;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoredBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the files of a stopped node into those of its next role. Each change begins with a durable record in the
 * {@link SiteState}, and is repeated after a crash.
 */
public final class RoleChange {
    private static final Logger LOG = LoggerFactory.getLogger(RoleChange.class);

    /** The entries of a data directory that belong to a member of a cluster. */
    private static final Pattern MEMBER_FILES = Pattern.compile(
            "(shard|replica|split)-\\d+|(member|bootstrap|restored)\\.properties|forming|formed-members|layout|revision");

    private final SiteFiles files;
    private final InstanceDirectory home;

    private RoleChange(SiteFiles files) {
        this.files = files;
        home = files.home();
    }

    /**
     * Completes a pending change, and returns whether the node is to start as a standby. A primary first asks the other
     * nodes, for a few seconds at most, whether it has been replaced.
     */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    public static boolean settle(InstanceDirectory home) {
        if (new SiteFiles(home).role().isEmpty()) {
            return false;
        }
        try (var lock = InstanceDirectoryLock.of(home)) {
            return new RoleChange(new SiteFiles(home)).settle();
        } catch (IOException | DamageException | StoreFailureException e) {
            throw new ConfigurationException(
                    "cannot change the role of " + home.directory() + ": " + e.getMessage(), e);
        }
    }

    private boolean settle() throws IOException {
        if (files.state().role() == SiteRole.PRIMARY) {
            try (var client = new SiteClient(files)) {
                SiteSurvey.take(files, client)
                        .statuses()
                        .forEach(node -> files.update(state -> state.afterHearing(node)));
            }
        }
        var state = files.state();
        if (state.role() == SiteRole.PROMOTING) {
            promote(Objects.requireNonNull(state.promotion()));
        } else if (state.role() == SiteRole.DEMOTING) {
            demote(state);
        }
        return files.state().role() != SiteRole.PRIMARY;
    }

    private void promote(Promotion promotion) throws IOException {
        var cluster = files.cluster();
        var generation = new Generation(promotion.generation());
        for (var shard = 0; shard < promotion.shards(); shard++) {
            var id = ShardId.of(cluster.clusterId(), Integer.toString(shard));
            var store = StandbyReplica.storeDirectory(files.replica(), shard);
            if (Files.exists(store)) {
                StoredBackup.beginGeneration(new LocalDisk(store), generation);
                OwnerOnlyFiles.createDirectory(id.directory(home.data()));
                move(store, id.filesDirectory(home.data()));
            }
            if (shard > 0) {
                ReplicaMarker.markRestored(home.data(), shard, generation);
            }
        }
        new IdentityFiles(home.data())
                .formWith(new BootstrapToken(cluster.clusterId(), cluster.self(), promotion.members()));
        FileTrees.delete(files.replica());
        files.update(state -> state.withRole(SiteRole.PRIMARY, promotion).withSeal(null));
        Audit.log("somebody (standby command)", "promoted this node to generation " + generation);
    }

    /** After a switchover, the old files spare the node most of its first copy. Otherwise they hold what was lost. */
    private void demote(SiteState state) throws IOException {
        var isPlanned = state.seal() != null;
        var kept = InstanceDirectory.at(home.data().resolve("diverged-" + state.generation()));
        OwnerOnlyFiles.createDirectory(files.replica());
        if (!isPlanned) {
            OwnerOnlyFiles.createDirectory(kept.etc());
            OwnerOnlyFiles.createDirectory(kept.data());
            files.cluster().write(kept.cluster());
            LOG.warn(
                    "Keeping the data of the replaced primary in {}. Read it with 'quorummq backup --offline', or delete it",
                    kept.directory());
        }
        List<Path> entries;
        try (var all = Files.list(home.data())) {
            entries = all.filter(path -> MEMBER_FILES
                            .matcher(String.valueOf(path.getFileName()))
                            .matches())
                    .toList();
        }
        for (var entry : entries) {
            var name = String.valueOf(entry.getFileName());
            if (!isPlanned) {
                move(entry, kept.data().resolve(name));
                continue;
            }
            if (Files.exists(ShardId.filesIn(entry))) {
                move(
                        ShardId.filesIn(entry),
                        LogFollower.stagingDirectory(
                                files.replica(), Integer.parseInt(name.substring(name.indexOf('-') + 1))));
            }
            FileTrees.delete(entry);
        }
        SyncedFiles.syncDirectory(home.data());
        files.update(now -> now.withRole(SiteRole.STANDBY, now.promotion()).withSeal(null));
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        SyncedFiles.syncDirectory(Objects.requireNonNull(to.getParent()));
        SyncedFiles.syncDirectory(Objects.requireNonNull(from.getParent()));
    }
}
