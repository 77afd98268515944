/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.replica;

import io.quorummq.control.layout.ShardRecovery;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.backup.BackedUpShard;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.consensus.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces this node's files of a shard that is being recovered. An interrupted call can be repeated. */
record RecoveredFiles(DataDirectory data, Shard shard, ShardRecovery recovery) {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredFiles.class);

    /** Moves the files of the closed replica aside. They are kept, because they may hold what the recovery has lost. */
    void abandon() throws IOException {
        var directory = shard.id().directory(data.path());
        if (data.exists(directory) && !data.exists(abandoned())) {
            data.move(directory, abandoned());
            data.sync(data.path());
            LOG.warn(
                    "Shard {} is being recovered. Moved this node's old replica to {}, which can be deleted afterward",
                    shard.name(),
                    abandoned());
        }
        data.delete(directory);
    }

    /** Creates the files with which the new replica begins. */
    void rebuild() throws IOException {
        // Once this directory exists, a repetition takes the shard's directory for an unfinished copy.
        var _ = data.disk(abandoned());
        origin().beginGeneration(data.disk(shard.id().filesDirectory(data.path())), recovery.generation());
        data.sync(shard.id().directory(data.path()));
        data.sync(data.path());
    }

    private ShardOrigin origin() throws IOException {
        return switch (recovery.origin()) {
            case ShardRecovery.EMPTY -> ShardOrigin.EMPTY;
            case ShardRecovery.REPLICA ->
                data.replicaIn(abandoned(), shard.id())
                        .orElseThrow(() -> new IOException(abandoned() + " has no replica"));
            default -> BackedUpShard.of(Path.of(recovery.origin()), shard.cluster(), shard.number());
        };
    }

    private Path abandoned() {
        return ShardId.abandonedIn(data.path(), shard.number(), recovery.generation());
    }
}
