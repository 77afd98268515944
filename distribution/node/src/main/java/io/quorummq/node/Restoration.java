/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.Home;
import io.quorummq.config.HomeLock;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.replication.backup.Adoption;
import io.quorummq.replication.backup.BackupNote;
import io.quorummq.replication.backup.Restore;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/** Lets a node that was never started begin with files: those of a backup, or of another broker. */
public final class Restoration {
    private final Home home;
    private final IdentityFiles identity;
    private final ShardId shard;

    private Restoration(Home home) {
        this.home = home;
        this.identity = new IdentityFiles(home.data());
        this.shard = ShardId.of(ClusterConfiguration.read(home.cluster()).clusterId(), ClusterMember.SHARD);
    }

    /** Of the node of this home. */
    public static Restoration of(Home home) {
        return new Restoration(home);
    }

    /**
     * Copies and checks the whole backup.
     *
     * @throws ConfigurationException the node runs or was started before, or the backup is incomplete or damaged: nothing is left
     */
    public BackupNote from(Path backup) {
        var lock = HomeLock.of(home);
        try {
            empty();
            var note = Restore.into(shard.filesDirectory(home.data()), backup);
            identity.restored(note.state().sha256());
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
     * @throws ConfigurationException the node runs or was started before
     * @throws IOException they changed meanwhile, or there is no room: nothing is left
     */
    public void with(Adoption adoption) throws IOException {
        var lock = HomeLock.of(home);
        try {
            empty();
            adoption.into(shard.filesDirectory(home.data()));
            identity.restored(adoption.hash());
        } finally {
            lock.close();
        }
    }

    /**
     * Only the files of a node that never took part in anything can be replaced.
     *
     * @throws ConfigurationException the node was started before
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

    /** A node that was never started has nothing but what an earlier attempt brought, whole or not. */
    private void empty() throws IOException {
        requireNew();
        identity.forgetRestored();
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
