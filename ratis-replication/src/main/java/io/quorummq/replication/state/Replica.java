/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Store;

/**
 * Gives snapshot transfers, backups and checksum verification access to this node's copy of the replicated files: their
 * disk, their store and their known damage.
 */
public interface Replica {
    /** Returns the disk that holds the files, whether or not a store is open. */
    Disk disk();

    /** Returns the current store. Each recovery creates a new instance. */
    Store store();

    /** Returns the known damage to the files. */
    KnownDamage damage();
}
