/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.restore;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.control.backup.OlderShard;
import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.LayoutFormat;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.shard.LocalDataDirectory;
import io.quorummq.control.shard.ReplicaMarker;
import io.quorummq.control.split.Splits;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.OfflineBackup;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.backup.StoppedReplica;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a backup from the files of stopped nodes, which are not changed. No node can start while this is open. */
public final class SurvivingNodes implements AutoCloseable {
    private static final Comparator<Choice> BY_PROGRESS = Comparator.comparing((Choice choice) ->
                    Generation.ofIndex(choice.origin().position().index()))
            .thenComparingLong(choice -> choice.origin().position().term())
            .thenComparingLong(choice -> choice.origin().position().index());

    private final List<InstanceDirectory> homes;
    private final UUID cluster;
    private final List<InstanceDirectoryLock> locks = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /**
     * The files that the backup takes for one shard.
     *
     * @param source where they come from, in words
     */
    public record Choice(ShardOrigin origin, String source) {}

    /**
     * What stands in for a shard of which no node has a usable replica.
     *
     * @param older a backup that has the shard, or null
     * @param mayBeEmpty whether the shard starts empty if there is no such backup
     */
    public record Fallback(@Nullable Path older, boolean mayBeEmpty) {}

    /** Locks the instance directories, which must belong to one cluster. */
    public SurvivingNodes(List<InstanceDirectory> homes) {
        this.homes = homes.stream().distinct().toList();
        cluster = ClusterConfiguration.read(homes.get(0).cluster()).clusterId();
        try {
            for (var home : this.homes) {
                var own = ClusterConfiguration.read(home.cluster()).clusterId();
                if (!own.equals(cluster)) {
                    throw new ConfigurationException(home.directory() + " belongs to cluster "
                            + ClusterIds.shortForm(own) + ", but "
                            + homes.get(0).directory() + " belongs to cluster " + ClusterIds.shortForm(cluster));
                }
                InstanceDirectoryLock.forReading(home).ifPresent(locks::add);
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Writes the backup.
     *
     * @param confirmation is given the choice for each shard, and throws if the operator does not accept them
     */
    public BackupMetadata backUp(Path directory, Fallback fallback, Consumer<List<Choice>> confirmation)
            throws IOException {
        try (var backup = new OfflineBackup(directory)) {
            var choices = new ArrayList<Choice>();
            choices.add(bestReplica(0, Generation.FIRST)
                    .orElseThrow(() -> new IOException("no node has a usable replica of shard 0" + details() + "; "
                            + (homes.get(0).isStandby()
                                    ? homes.get(0).standbyAdvice()
                                    : "restore the last backup instead"))));
            backup.add(choices.get(0).origin());
            var layout =
                    backup.text(0, ClusterFiles.LAYOUT).map(LayoutFormat::parse).orElse(Layout.SINGLE_SHARD);
            while (choices.size() < layout.shardCount()) {
                choices.add(choose(choices.size(), layout, fallback));
            }
            confirmation.accept(choices);
            for (var choice : choices.subList(1, choices.size())) {
                backup.add(choice.origin());
            }
            var split = layout.runningSplit().filter(running -> running.target() == layout.shardCount());
            if (split.isPresent()
                    && backup.text(split.get().source(), Splits.RECORD)
                                    .map(Splits::shardsNeededBy)
                                    .orElse(0)
                            > layout.shardCount()) {
                backup.add(copyOf(split.get()));
            }
            var taken = choices.stream()
                    .flatMap(choice -> choice.origin().time().stream())
                    .max(Comparator.naturalOrder());
            return backup.finish(cluster, taken.orElse(Instant.EPOCH));
        }
    }

    private Choice choose(int shard, Layout layout, Fallback fallback) throws IOException {
        var replica = bestReplica(shard, layout.dataShard(shard).generation());
        if (replica.isPresent()) {
            return replica.get();
        }
        var older = fallback.older();
        if (older != null
                && (!fallback.mayBeEmpty()
                        || shard < BackupMetadata.read(older).shards().size())) {
            return new Choice(OlderShard.in(older, cluster, shard, layout), "the backup " + older);
        }
        if (fallback.mayBeEmpty()) {
            return new Choice(ShardOrigin.EMPTY, "nothing");
        }
        throw new IOException("no node has a usable replica of shard " + shard + details() + "; it had replicas on "
                + String.join(", ", layout.dataShard(shard).holders())
                + ". Add one of those with --other-home, or use --missing-from BACKUP or --skip-unavailable");
    }

    /** A replica from before the shard's last recovery holds a history that the cluster has abandoned. */
    private Optional<Choice> bestReplica(int shard, Generation generation) {
        var id = ShardId.of(cluster, Integer.toString(shard));
        var found = new ArrayList<Choice>();
        for (var home : homes) {
            try {
                StoppedReplica.in(id.directory(home.data()), id)
                        .filter(replica -> !ReplicaMarker.read(new LocalDataDirectory(home.data()), shard)
                                .isBefore(generation))
                        .ifPresent(replica ->
                                found.add(new Choice(replica, home.directory().toString())));
            } catch (IOException e) {
                problems.add("shard " + shard + " of " + home.directory() + " cannot be used: " + FileFailure.text(e));
            }
        }
        return found.stream().max(BY_PROGRESS);
    }

    /** Finds the new shard of a split that its source had decided, but that shard 0 had not heard of. */
    private ShardOrigin copyOf(ShardSplit split) throws IOException {
        for (var home : homes) {
            var copy = StoppedReplica.withoutLog(Splits.copyDirectory(home.data(), split));
            if (copy.isPresent()) {
                return copy.get();
            }
        }
        throw new IOException("the cluster was lost while it moved " + split.subject() + " to a new shard, and no node"
                + " has a complete copy of that shard; add another node with --other-home, or restore the last backup");
    }

    private String details() {
        return problems.isEmpty() ? "" : " (" + String.join("; ", problems) + ")";
    }

    /** Describes the replicas that were skipped because they are damaged. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    @Override
    public void close() {
        locks.forEach(InstanceDirectoryLock::close);
    }
}
