/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.file.DurableText;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.store.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A node's data directory. The control plane reaches its own files only through it, so that they can be simulated. */
public interface DataDirectory {
    /** Returns the location, from which the paths that the other methods take are derived. */
    Path path();

    DurableText file(String name);

    /** Returns the names of the top-level files and directories. */
    List<String> list() throws IOException;

    boolean exists(Path directory);

    /** Returns the disk whose root is the directory, which is created if it is missing. */
    Disk disk(Path directory) throws IOException;

    /** Examines the replica in a directory without changing it, and returns empty if it has no data. */
    Optional<ShardOrigin> replicaIn(Path directory, ShardId shard) throws IOException;

    /** Renames a directory atomically. */
    void move(Path from, Path to) throws IOException;

    /** Makes the entries of a directory durable. */
    void sync(Path directory) throws IOException;

    /** Deletes a directory with its contents, if it exists. */
    void delete(Path directory) throws IOException;

    /** Returns the total length of the files below a directory. */
    long bytes(Path directory) throws IOException;

    long usableBytes();

    long totalBytes();
}
