/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.replication.backup.WriteGuard;
import java.io.IOException;
import java.nio.file.Path;

/** Writes the backups that the {@link BackupScheduler} finds due. */
public interface BackupWriter {
    /** Returns whether a backup can begin on this node now. Does not block. */
    boolean isReady();

    /** Returns the space that must stay free on the directory's file system for the node itself. */
    long reservedBytes(Path directory);

    /** Writes a backup of all shards into a directory that does not exist yet. */
    void write(Path directory, WriteGuard guard) throws IOException, InterruptedException;
}
