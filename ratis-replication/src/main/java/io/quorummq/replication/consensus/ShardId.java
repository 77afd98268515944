/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.replication.store.Generation;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Identifies one Raft group of a cluster by a short name, used for directories, threads and metrics, and by the group
 * ID that all its members share.
 */
public record ShardId(String name, UUID groupId) {
    public ShardId {
        if (!name.matches("[0-9a-z-]{1,32}")) {
            throw new IllegalArgumentException(
                    "shard name is '" + name + "'; allowed: 1 to 32 of digits, lower-case letters and '-'");
        }
    }

    /** Returns the ID of a shard. The group ID is derived from the cluster ID and the name. */
    public static ShardId of(UUID cluster, String name) {
        return new ShardId(name, UUID.nameUUIDFromBytes((cluster + "/shard/" + name).getBytes(UTF_8)));
    }

    /** Returns the location of this shard's replicated files under a node's data directory. */
    public Path filesDirectory(Path data) {
        return filesIn(directory(data));
    }

    /** Returns the location of the replicated files in a shard's root directory. */
    public static Path filesIn(Path directory) {
        return directory.resolve("files");
    }

    /** Returns the location of the log segments and the vote in this shard's root directory. */
    public Path logIn(Path directory) {
        return directory.resolve("raft").resolve(groupId.toString()).resolve("current");
    }

    /** Returns this shard's root directory under a node's data directory. */
    public Path directory(Path data) {
        return data.resolve("shard-" + name);
    }

    /** Returns the location of this shard's Raft log under a node's data directory. */
    public Path raftDirectory(Path data) {
        return directory(data).resolve("raft");
    }

    /** Returns where a node keeps the root directory of a shard that a recovery has replaced. */
    public static Path abandonedIn(Path data, int shard, Generation recovery) {
        return data.resolve("abandoned-shard-" + shard + "-" + recovery);
    }
}
