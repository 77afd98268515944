/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.shard.ReplicaMarker;
import io.quorummq.control.site.FormerFiles;
import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.SiteStorage;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.node.restore.RestoredUsers;
import io.quorummq.replication.archive.StandbyReplica;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.BootstrapToken;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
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

/** Moves the files of a node between its roles, as {@link SiteStorage} specifies. */
record RoleFiles(InstanceDirectory home) {
    private static final Logger LOG = LoggerFactory.getLogger(RoleFiles.class);

    /** The entries of a data directory that belong to a member of a cluster. */
    private static final Pattern MEMBER_FILES = Pattern.compile(
            "(shard|replica|split)-\\d+|(member|bootstrap|restored)\\.properties|forming|formed-members|layout|revision");

    void promote(Promotion promotion) throws IOException {
        var cluster = ClusterConfiguration.read(home.cluster());
        var generation = new Generation(promotion.generation());
        new RestoredUsers(home).mark();
        for (var shard = 0; shard < promotion.shards(); shard++) {
            var id = ShardId.of(cluster.clusterId(), Integer.toString(shard));
            var store = StandbyReplica.storeDirectory(home.standbyReplica(), shard);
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
        FileTrees.delete(home.standbyReplica());
    }

    /** The directory is an instance directory, so that {@code backup --offline} can read it. */
    InstanceDirectory directoryOf(FormerFiles former) {
        return InstanceDirectory.at(home.data().resolve(former.directory()));
    }

    void setAside(FormerFiles former) throws IOException {
        var kept = directoryOf(former);
        OwnerOnlyFiles.createDirectory(home.standbyReplica());
        OwnerOnlyFiles.createDirectory(kept.etc());
        OwnerOnlyFiles.createDirectory(kept.data());
        SyncedFiles.syncDirectory(kept.directory());
        ClusterConfiguration.read(home.cluster()).write(kept.cluster());
        moveMemberFiles(home.data(), kept.data());
        LOG.info("Moved the data of the replaced primary to {}", kept.directory());
    }

    /** Spares the first copy of a shard most of its transfer, by giving it the former files to compare with. */
    void seed(FormerFiles former, int shard, Path staging, WriteGuard guard) throws IOException {
        var source = ShardId.filesIn(directoryOf(former).data().resolve("shard-" + shard))
                .resolve("data");
        if (Files.isDirectory(source) && !Files.exists(staging)) {
            OwnerOnlyFiles.createDirectory(staging.resolve("data"));
            for (var file : entriesOf(source)) {
                guard.beforeWrite((int) Math.min(Files.size(file), Integer.MAX_VALUE));
                Files.copy(file, staging.resolve("data").resolve(file.getFileName()));
            }
        }
    }

    void takeBack(FormerFiles former) throws IOException {
        var kept = directoryOf(former);
        if (home.isStandby() && StandbyReplica.hasShards(home.standbyReplica())) {
            var aside = home.data().resolve("abandoned-copy-" + former.successor());
            move(home.standbyReplica(), aside);
            LOG.warn(
                    "Moved the incomplete copy of the other site to {}, which can be deleted if that site has its data",
                    aside);
        }
        FileTrees.delete(home.standbyReplica());
        if (Files.exists(kept.data())) {
            moveMemberFiles(kept.data(), home.data());
        }
        delete(former);
    }

    /** Renames the files first, so that a part of them is never taken for the whole. */
    void delete(FormerFiles former) throws IOException {
        var obsolete = home.standbyReplica().resolveSibling("obsolete");
        FileTrees.delete(obsolete);
        if (Files.exists(directoryOf(former).directory())) {
            move(directoryOf(former).directory(), obsolete);
            FileTrees.delete(obsolete);
        }
    }

    private static void moveMemberFiles(Path from, Path to) throws IOException {
        for (var entry : entriesOf(from)) {
            var name = String.valueOf(entry.getFileName());
            if (MEMBER_FILES.matcher(name).matches()) {
                move(entry, to.resolve(name));
            }
        }
    }

    private static List<Path> entriesOf(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        SyncedFiles.syncDirectory(Objects.requireNonNull(to.getParent()));
        SyncedFiles.syncDirectory(Objects.requireNonNull(from.getParent()));
    }
}
