/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.service.NodeService;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the steps that a new leader must complete before its broker starts. It verifies that its configuration is
 * compatible with the replicated files and ensures that the cluster has credentials.
 */
public final class LeaderInitializer implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderInitializer.class);

    private final String self;
    private final Supplier<BrokerConfigFingerprint> fingerprint;
    private final ClusterFiles files;
    private final ClusterCredentials credentials;
    private final ArtemisUsers users;
    private final int levelMax;

    /**
     * Creates the initializer.
     *
     * @param fingerprint supplies the fingerprint of the settings that this node takes from its own files
     * @param users the Artemis users whose files are in this instance directory
     * @param levelMax the highest feature level at which this node can be the leader
     */
    public LeaderInitializer(
            String self,
            Supplier<BrokerConfigFingerprint> fingerprint,
            ClusterFiles files,
            ClusterCredentials credentials,
            ArtemisUsers users,
            int levelMax) {
        this.self = self;
        this.fingerprint = fingerprint;
        this.files = files;
        this.credentials = credentials;
        this.users = users;
        this.levelMax = levelMax;
    }

    /**
     * Prepares the replicated files for a new leader. Throws {@link ConfigurationException} without changing the files
     * if this node's configuration or version could damage them.
     *
     * @return the feature level, which the replica of a new cluster has not applied yet
     */
    public int prepare(LeaderFiles files) throws IOException {
        if (isNewCluster(files)) {
            credentials.requireValidSeed();
        }
        // A cluster that has never had a leader was not created by an earlier version, and its initial credentials have
        // roles, so it starts at the highest level.
        var level = recordLeader(files, levelMax);
        var isFirst = files.readAll(ClusterFiles.CREDENTIALS).isEmpty();
        if (isFirst && level >= FeatureLevel.NAMED_ACCESS) {
            credentials.beginWithNamedAccess();
        }
        if (credentials.importUsers(users.credentials(), users.files()) || isFirst) {
            if (level >= FeatureLevel.KEY_VERIFIERS) {
                credentials.hashKeys();
            }
            BackgroundTasks.logFailure(
                    files.replace(ClusterFiles.CREDENTIALS, UTF_8.encode(credentials.text())),
                    "writing the credentials to the replicated files");
        }
        return level;
    }

    /** Works like {@link #prepare} for a shard other than shard 0, which has no credentials. */
    public void prepareDataShard(LeaderFiles files) throws IOException {
        recordLeader(files, FeatureLevel.OLDEST);
    }

    /** Returns whether the files of shard 0 belong to a cluster that has never had a leader. */
    public static boolean isNewCluster(LeaderFiles files) {
        return files.find(ClusterFiles.CONFIGURATION).isEmpty();
    }

    /** Checks the record of the last leader, replaces it with this node's, and returns the shard's feature level, raised if it is too old. */
    private int recordLeader(LeaderFiles files, int firstLevel) throws IOException {
        var last = readRecord(files);
        last.ifPresent(this::requireKnownLevel);
        last.ifPresent(this::requireSameJournal);
        difference(last).ifPresent(words -> LOG.warn("This node is becoming the leader although {}", words));
        var mine = new LastLeaderRecord(
                self,
                fingerprint.get(),
                Math.max(FeatureLevel.OLDEST, last.map(LastLeaderRecord::level).orElse(firstLevel)),
                last.map(LastLeaderRecord::foundingLevel).orElse(firstLevel));
        last.filter(old -> old.level() < mine.level())
                .ifPresent(old ->
                        LOG.info("Raising the data of a shard from feature level {} to {}", old.level(), mine.level()));
        if (!last.equals(Optional.of(mine))) {
            BackgroundTasks.logFailure(write(files, mine), "recording the current leader in the replicated files");
        }
        return mine.level();
    }

    /** Raises the feature level. The future completes once the new level is in effect. */
    public synchronized CompletableFuture<Void> raiseLevel(LeaderFiles files, int level) {
        try {
            int founding =
                    readRecord(files).map(LastLeaderRecord::foundingLevel).orElse(0);
            return write(files, new LastLeaderRecord(self, fingerprint.get(), level, founding));
        } catch (IOException fenced) {
            return CompletableFuture.failedFuture(fenced);
        }
    }

    /** Raises a data shard to the cluster's level. A new leader of any version checks only the level in its own shard. */
    synchronized void followCluster(LeaderFiles shard, int clusterLevel) throws IOException {
        if (readRecord(shard).filter(last -> last.level() < clusterLevel).isPresent()) {
            BackgroundTasks.logFailure(raiseLevel(shard, clusterLevel), "copying the feature level to a shard");
        }
    }

    /** Updates the leader's record after an applied configuration has replaced a part of its files. */
    public synchronized void refreshFingerprint(LeaderFiles files) throws IOException {
        var outdated = readRecord(files).filter(last -> !last.behaviour().equals(fingerprint.get()));
        if (outdated.isPresent()) {
            BackgroundTasks.logFailure(
                    raiseLevel(files, outdated.get().level()), "recording the current leader in the replicated files");
        }
    }

    private static Optional<LastLeaderRecord> readRecord(LeaderFiles files) throws IOException {
        return files.readAll(ClusterFiles.CONFIGURATION)
                .map(bytes -> LastLeaderRecord.of(UTF_8.decode(bytes).toString()));
    }

    private static CompletableFuture<Void> write(LeaderFiles files, LastLeaderRecord mine) throws IOException {
        return files.replace(ClusterFiles.CONFIGURATION, UTF_8.encode(mine.text()));
    }

    private void requireKnownLevel(LastLeaderRecord last) {
        if (last.level() > levelMax) {
            throw new ConfigurationException("the cluster is at feature level " + last.level()
                    + ", but this version of QuorumMQ supports only up to level " + levelMax
                    + ": install the version that the other nodes run");
        }
    }

    private void requireSameJournal(LastLeaderRecord last) {
        var ownBytes = fingerprint.get().journalFileBytes();
        if (last.behaviour().journalFileBytes() != ownBytes) {
            throw new ConfigurationException("journal-file-size is " + ownBytes
                    + " bytes in this node's broker.xml, but the cluster's journal files have "
                    + last.behaviour().journalFileBytes()
                    + " bytes: this setting cannot be changed, so restore the previous value");
        }
    }

    /** Warns if this node's configuration differs from that of the most recent leader. */
    @Override
    public List<String> warnings() {
        return difference(files.text(ClusterFiles.CONFIGURATION).map(LastLeaderRecord::of)).stream()
                .toList();
    }

    private Optional<String> difference(Optional<LastLeaderRecord> last) {
        return last.filter(leader -> !leader.behaviour().equals(fingerprint.get()))
                .map(leader -> "broker.xml of " + self + " differs from that of the most recent leader, "
                        + leader.label() + ", in settings other than ports and names");
    }
}
