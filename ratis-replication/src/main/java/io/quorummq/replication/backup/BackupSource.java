/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.util.Optional;

/** The shards of a cluster, as seen from the node that writes a {@link Backup}. Shards are numbered from 0. */
public interface BackupSource {
    /** Returns the number of shards according to the local replica of shard 0. */
    int shardCount();

    /** Returns a number that changes when a tenant is placed on or removed from a shard other than 0. */
    long layoutRevision();

    /**
     * Returns the number of shard splits that the cluster has begun.
     *
     * @throws IOException if one of them is still running
     */
    long endedSplits() throws IOException;

    /**
     * Makes the shard's leader append an entry with {@link RaftMember#verify}, and returns its position once it is
     * committed.
     */
    LogPosition barrier(int shard) throws IOException, InterruptedException;

    /**
     * Returns how to reach a shard of which this node currently has no usable replica. If the result is empty, {@link
     * #state} and {@link #log} give access to the local replica.
     */
    Optional<RemoteShard> remote(int shard) throws IOException;

    StoreState state(int shard) throws IOException;

    /** Returns the log of the currently open Raft group; see {@link RaftMember#committedLog}. */
    CommittedLog log(int shard) throws IOException;

    /** Returns what the backup holds in place of a data shard that it must skip, or empty if it copies the shard. */
    default Optional<ShardOrigin> substitute(int shard) {
        return Optional.empty();
    }

    /** Stops the shards from forwarding messages to each other, until the result is released. */
    default ForwardingHold pauseForwarding() {
        return () -> true;
    }

    /** A pause of the forwarding between shards. */
    interface ForwardingHold {
        /** Resumes forwarding, and returns whether it was paused on all shards for the whole time. */
        boolean release();
    }
}
