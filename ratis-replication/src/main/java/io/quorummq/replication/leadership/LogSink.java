/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.state.ReplicatedState;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** The destination of a log writer's entries: the Raft group of which this node is the leader. */
public interface LogSink {
    /**
     * Submits one entry. The future completes with the outcome once the entry is committed and applied on this node. It
     * fails if the entry was rejected or its outcome is unknown. An immediate rejection is reported as an already
     * completed future, never by throwing.
     */
    CompletableFuture<ReplicatedState.Outcome> submit(ByteBuffer entry);
}
