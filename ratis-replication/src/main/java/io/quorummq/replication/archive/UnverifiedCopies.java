/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.OfflineBackup;
import io.quorummq.replication.backup.StoppedReplica;
import io.quorummq.replication.backup.WriteGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The states that a standby node has replaced without proof that the primary has their writes. Each is an ordinary backup. The
 * first stays until an operator deletes it, and the second is the latest one.
 *
 * @param attic the directory that holds them
 */
public record UnverifiedCopies(Path attic) {
    private static final Logger LOG = LoggerFactory.getLogger(UnverifiedCopies.class);
    private static final String PREFIX = "unverified-copy-";

    public List<Path> list() {
        return Stream.of(place(1), place(2)).filter(Files::exists).toList();
    }

    private Path place(int number) {
        return attic.resolve(PREFIX + number);
    }

    /** Backs up the stores of a replica, which must be at their checkpoints, unless that state is already kept. */
    void keep(Path replica, UUID cluster, ArchivePosition state, WriteGuard guard) throws IOException {
        if (list().stream().anyMatch(kept -> holds(kept, state))) {
            return;
        }
        var partial = attic.resolve(PREFIX + "partial");
        FileTrees.delete(partial);
        try (var backup = new OfflineBackup(partial, guard)) {
            for (var shard = 0; shard < state.indexes().size(); shard++) {
                backup.add(StoppedReplica.withoutLog(StandbyReplica.storeDirectory(replica, shard))
                        .orElseThrow());
            }
            backup.finish(cluster, Instant.ofEpochMilli(state.untilMillis()));
        }
        var kept = place(Files.exists(place(1)) ? 2 : 1);
        FileTrees.delete(kept);
        Files.move(partial, kept);
        SyncedFiles.syncDirectory(attic);
        LOG.warn(
                "Failed to verify that the primary has all writes of this node's copy. Kept that copy as the backup {},"
                        + " and will follow the primary with a new one. See docs/operations/standby.md",
                kept);
    }

    private static boolean holds(Path backup, ArchivePosition state) {
        try {
            return BackupMetadata.read(backup).indexes().equals(state.indexes());
        } catch (IOException damaged) {
            return false;
        }
    }
}
