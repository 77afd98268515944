/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Store;

/** A replicated state that is stored in files, which can be copied to and from other replicas. */
public interface Replica {
    /** Returns the disk that holds the files, whether or not a store is open. */
    Disk disk();

    /** Returns the current store. Each recovery creates a new instance. */
    Store store();

    /** Returns the known damage to the files. */
    KnownDamage damage();
}
