/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** What the state machine has to tell of this node's part in its group, on Ratis' threads: nothing here may take time. */
interface GroupEvents {
    /** This node leads in this term, and has applied everything of earlier ones. */
    void ready(long term);

    /** This node leads no more. Comes under Ratis' lock, while the term is still the one that ends. */
    void lost();

    /** Another node leads, or none that is known. Comes under Ratis' lock. */
    void leaderChanged();

    /** An entry of the log was applied. */
    void applied(long index, int bytes);

    void checkpointBegins();

    /** A checkpoint is durable that ends at this index. */
    void checkpointEnds(long index);

    /**
     * The leader's log begins behind the end of this node's. Comes under Ratis' lock.
     *
     * @return as long as it is not complete Ratis answers for us; a failed one is asked for again at once; null: no files are needed
     */
    CompletableFuture<@Nullable TermIndex> installationNeeded(String leaderAddress, long firstInLog);

    /** Ratis closes the group here, and nobody has asked it to. */
    void closedByRatis();

    /** It did so since this node is no member of the group. */
    void notAMember();
}
