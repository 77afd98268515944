/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.store.Generation;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * Records how far this node's replica of a data shard has come. The file is outside the shard's directory, so that a
 * replica whose directory was lost or deleted is never mistaken for a new one, which could vote twice in one term.
 *
 * @param replica the replica's UUID; empty if it has that of its node, as the founders of a shard do
 * @param generation the recovery of its shard, or the restore of its cluster, after which the replica was created
 */
public record ReplicaMarker(State state, Optional<UUID> replica, Generation generation) {
    private static final String PREFIX = "replica-";
    private static final String NO_UUID = "-";

    /** The state of a replica. */
    public enum State {
        /** This node has never had a replica of the shard. */
        NEW,
        /** The replica has never been opened, and its files come from a backup. */
        RESTORED,
        /** The replica has never been opened, and founds the group with which its shard is recovered. */
        RECOVERED,
        /** The replica is being created to join the existing shard. */
        JOINING,
        /** The replica's Raft vote is on disk. */
        STARTED,
        /** The replica has left the shard for good, and its files can be deleted. */
        LEFT
    }

    public static ReplicaMarker read(DataDirectory data, int shard) {
        var file = data.file(PREFIX + shard);
        var text = file.read();
        if (text.isEmpty()) {
            return new ReplicaMarker(State.NEW, Optional.empty(), Generation.FIRST);
        }
        var words = List.of(text.get().strip().split(" ", 3));
        try {
            var state = State.valueOf(words.get(0).toUpperCase(Locale.ROOT));
            if (state == State.NEW) {
                throw new IllegalArgumentException("a new replica has no marker");
            }
            return new ReplicaMarker(
                    state,
                    words.stream()
                            .skip(1)
                            .limit(1)
                            .filter(word -> !word.equals(NO_UUID))
                            .map(UUID::fromString)
                            .findFirst(),
                    words.size() > 2 ? new Generation(Integer.parseInt(words.get(2))) : Generation.FIRST);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(file + " is damaged or was written by a newer version of QuorumMQ", e);
        }
    }

    /** Makes the replica form its Raft group with the initial members of the new cluster. */
    public static void markRestored(Path data, int shard, Generation generation) {
        new ReplicaMarker(State.RESTORED, Optional.empty(), generation).write(new LocalDataDirectory(data), shard);
    }

    /** Undoes {@link #markRestored}, because the restored files are about to be deleted. */
    public static void clear(Path data, int shard) {
        new LocalDataDirectory(data).file(PREFIX + shard).delete();
    }

    /** Returns whether the replica belongs to a history that a recovery of its shard has abandoned. */
    public boolean isBefore(Generation recovery) {
        return recovery.isAfter(generation);
    }

    public ReplicaMarker at(State next) {
        return new ReplicaMarker(next, replica, generation);
    }

    public void write(DataDirectory data, int shard) {
        var id = generation.equals(Generation.FIRST)
                ? replica.map(uuid -> " " + uuid).orElse("")
                : " " + replica.map(UUID::toString).orElse(NO_UUID) + " " + generation;
        data.file(PREFIX + shard).write(state.name().toLowerCase(Locale.ROOT) + id + "\n");
    }
}
