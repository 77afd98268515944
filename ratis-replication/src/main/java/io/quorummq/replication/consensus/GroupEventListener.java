/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Receives the state machine's events about this node's role in its Raft group. The methods are called on Ratis threads
 * and must not block.
 */
interface GroupEventListener {
    /** Called when this node is the leader in the given term and has applied all entries of earlier terms. */
    void leaderReady(long term);

    /**
     * Called when this node stops being the leader. The Ratis lock is held, and the current term is still the one that
     * is ending.
     */
    void leadershipLost();

    /** Called when another node becomes the leader, or no leader is known. The Ratis lock is held. */
    void leaderChanged();

    /** Called after a log entry has been applied. */
    void applied(long index, int bytes);

    void checkpointBegins();

    /** Called when a checkpoint that ends at the given index has become durable. */
    void checkpointEnds(long index);

    /**
     * Called when the leader's log begins after the end of this node's log. The Ratis lock is held.
     *
     * @return a future; while it is incomplete, Ratis responds to the leader on our behalf. If it fails, the
     *     request is repeated immediately. A null result means that no snapshot transfer is needed
     */
    CompletableFuture<@Nullable TermIndex> snapshotTransferNeeded(String leaderAddress, long firstInLog);

    /** Called when Ratis closes the group on this node without having been asked to. */
    void closedByRatis();

    /** Called when Ratis has closed the group because this node is not a member of it. */
    void notAMember();
}
