/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.io.IOException;

/**
 * Thrown when entries are missing between the last checkpoint and the first entry of the Raft log. Only a snapshot
 * transfer can fill the gap.
 */
public final class MissingEntriesException extends IOException {
    private static final long serialVersionUID = 1;

    private final long indexWanted;

    MissingEntriesException(String shard, String why, long indexWanted) {
        super("shard " + shard + ": " + why
                + ". This node neither votes nor serves clients until it has received a snapshot up to entry "
                + indexWanted + " from another node");
        this.indexWanted = indexWanted;
    }

    /** Returns the lowest index that a snapshot transfer must reach to connect to the log. */
    public long indexWanted() {
        return indexWanted;
    }
}
