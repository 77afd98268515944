/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.SnapshotExport;

/** A replica whose files other nodes may copy. The methods may be called from any thread. */
public interface SnapshotSource {
    /**
     * Starts an export at the given index or a later one.
     *
     * @throws PeerRejectedException if no export is possible now; the message gives the reason, and a later retry may succeed
     */
    SnapshotExport export(long indexMin) throws PeerRejectedException;

    /**
     * Returns the group's configuration as this replica knows it, in Ratis' encoding. It is never older than an export
     * that was started earlier.
     */
    byte[] configuration() throws PeerRejectedException;

    /** Returns the current size of this replica's Raft log. */
    RetainedLog retainedLog();

    /** Reports that a block of this replica was found to be damaged while it was being read for another node. */
    void damaged(DamageException damage);
}
