/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.io.IOException;
import java.util.Optional;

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

    /** Returns the exception of this type in the cause chain of a failure, if there is one. */
    static Optional<MissingEntriesException> in(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof MissingEntriesException missing) {
                return Optional.of(missing);
            }
        }
        return Optional.empty();
    }

    /** Returns the lowest index that a snapshot transfer must reach to connect to the log. */
    public long indexWanted() {
        return indexWanted;
    }
}
