/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.shard;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * Records how far this node's replica of a data shard has come. The file is outside the shard's directory, so that a
 * replica whose directory was lost is never mistaken for a new one, which could vote twice in one term.
 */
public final class ReplicaMarker {
    /** The state of a replica. */
    public enum State {
        /** The replica has never been opened and has no files. */
        NEW,
        /** The replica has never been opened, and its files come from a backup. */
        RESTORED,
        /** The replica's Raft vote is on disk. */
        STARTED
    }

    private ReplicaMarker() {}

    public static State read(Path data, int shard) {
        var file = file(data, shard);
        var text = file.read().map(String::strip);
        if (text.isEmpty()) {
            return State.NEW;
        }
        return Arrays.stream(State.values())
                .filter(state -> state != State.NEW && text(state).equals(text.get()))
                .findFirst()
                .orElseThrow(() ->
                        new ConfigurationException(file + " is damaged or was written by a newer version of QuorumMQ"));
    }

    /** Makes the replica form its Raft group with the initial members of the new cluster. */
    public static void markRestored(Path data, int shard) {
        file(data, shard).write(text(State.RESTORED) + "\n");
    }

    public static void markStarted(Path data, int shard) {
        file(data, shard).write(text(State.STARTED) + "\n");
    }

    /** Undoes {@link #markRestored}, because the restored files are about to be deleted. */
    public static void clear(Path data, int shard) {
        file(data, shard).delete();
    }

    private static String text(State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static DurableFile file(Path data, int shard) {
        return new DurableFile(data.resolve("replica-" + shard));
    }
}
