/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.restore;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.node.ClusterMember;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.InitialStateImport;
import io.quorummq.replication.backup.Restore;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/** Populates a node that has never been started with the files of a backup or of another broker. */
public final class InstanceRestorer {
    private final InstanceDirectory home;
    private final IdentityFiles identity;
    private final ShardId shard;

    private InstanceRestorer(InstanceDirectory home) {
        this.home = home;
        this.identity = new IdentityFiles(home.data());
        this.shard = ShardId.of(ClusterConfiguration.read(home.cluster()).clusterId(), ClusterMember.SHARD);
    }

    /** Creates a restorer for the node in the given instance directory. */
    public static InstanceRestorer of(InstanceDirectory home) {
        return new InstanceRestorer(home);
    }

    /**
     * Copies and verifies an entire backup.
     *
     * @throws ConfigurationException if the node is running or has been started before, or the backup is incomplete
     *     or corrupt; no partial copy is left behind
     */
    public BackupMetadata restoreBackup(Path backup) {
        var lock = InstanceDirectoryLock.of(home);
        try {
            deleteFiles();
            var note = Restore.into(shard.filesDirectory(home.data()), backup);
            identity.markRestored(note.state().sha256());
            return note;
        } catch (IOException e) {
            throw new ConfigurationException("cannot restore " + backup + ": " + FileFailure.text(e), e);
        } finally {
            lock.close();
        }
    }

    /**
     * Copies the files of another broker.
     *
     * @throws ConfigurationException if the node is running or has been started before
     * @throws IOException if the source files changed during the copy or the disk is full; no partial copy is left
     *     behind
     */
    public void importFiles(InitialStateImport adoption) throws IOException {
        var lock = InstanceDirectoryLock.of(home);
        try {
            deleteFiles();
            adoption.copyInto(shard.filesDirectory(home.data()));
            identity.markRestored(adoption.hash());
        } finally {
            lock.close();
        }
    }

    /**
     * Verifies that the node has never participated in a cluster, because only then can its files be replaced.
     *
     * @throws ConfigurationException if the node has been started before
     */
    public void requireNew() {
        if (identity.identity().isPresent()
                || identity.token().isEmpty()
                || Files.exists(shard.raftDirectory(home.data()))) {
            throw new ConfigurationException(home.data()
                    + " does not belong to a new instance: messages can be restored or imported only into an"
                    + " instance that was created by 'quorummq create' and has never been started");
        }
    }

    /**
     * Deletes the node's files. A node that has never been started contains only the complete or partial result of an
     * earlier attempt.
     */
    private void deleteFiles() throws IOException {
        requireNew();
        identity.clearRestored();
        var files = shard.filesDirectory(home.data());
        if (Files.exists(files)) {
            try (var left = Files.walk(files)) {
                for (var path : left.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
