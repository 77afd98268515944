/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft operations with which this node, as the leader, steps down or transfers leadership to another node. The
 * returned futures complete exceptionally on failure.
 */
public interface LeadershipControl {
    /**
     * Gives up leadership of the given term without naming a successor. Does nothing if this node is not the leader in
     * that term.
     */
    CompletableFuture<Void> stepDown(long term);

    /** Transfers leadership to another member once it has caught up. Writes are rejected in the meantime. */
    CompletableFuture<Void> transfer(UUID member, Duration limit);

    /** Returns a responsive member that could become the leader instead of this node, or empty if there is none. */
    Optional<UUID> successor();

    /** Returns whether this node is the leader in the given term, as far as it knows. */
    boolean isLeaderInTerm(long term);
}
