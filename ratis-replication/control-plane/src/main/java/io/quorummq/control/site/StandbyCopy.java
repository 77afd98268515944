/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A standby node's copy of all shards, which follows the primary. */
public interface StandbyCopy {
    /**
     * What the copy holds.
     *
     * @param seal the switchover for which all shards have a final seal, if there is one
     */
    record Applied(
            SiteStatus.Progress progress,
            boolean isConsistent,
            @Nullable String seal) {}

    /** The consistent state of a copy that has stopped following. */
    interface Frozen {
        /** Returns a hash that is equal on two nodes if they have the same files. */
        String hash();

        /** Returns the cluster time of the last write in each shard. */
        List<Long> lastWrites();

        /** Returns the encoded entries that another copy lacks, and fails if that copy is of another history. */
        byte[] entriesAfter(List<Long> indexes, List<Long> lastWrites) throws IOException;

        void append(byte[] entries) throws IOException;

        /** Makes the files ready for {@link SiteStorage#promote}. */
        void checkpoint() throws IOException;
    }

    /** Works on the copy while nothing else does. */
    interface Action<T> {
        T perform(Frozen copy) throws IOException, InterruptedException;
    }

    /** Does not block. */
    Applied applied();

    /** Describes the damage that scrubbing or {@link #verify} has found. Does not block. */
    Optional<String> damage();

    /** Returns the directories of the earlier copies that were replaced without proof of the same history. Does not block. */
    List<String> unverifiedCopies();

    /** Reads all files while the copy keeps following, and fails unless it is complete, intact and of the primary's history. */
    void verify() throws IOException, InterruptedException;

    /** Stops following for a while, and performs an action. */
    <T> T frozen(Action<T> action) throws IOException, InterruptedException;

    /** Follows again. */
    void resume();
}
