/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import io.quorummq.control.protocol.ClusterFeatureLevels;
import io.quorummq.core.FeatureLevel;
import io.quorummq.replication.store.FileId;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's feature level, which defines what every potential leader can read. Code must check {@link #allows}
 * before it stores, or sends to other nodes, data that earlier versions cannot read. The level is raised once every
 * node supports a higher one and every shard serves, and it is never lowered.
 */
public final class ReplicatedFeatureLevel implements FeatureLevel {
    /**
     * The highest level that this version supports. Increment it whenever a version writes data that the previous
     * version cannot read. A downgrade remains possible as long as no such data is written.
     */
    public static final int OWN = NAMED_ACCESS;

    private final ClusterFiles files;
    private final int able;
    private volatile @Nullable FileId read;
    private volatile int inForce = ClusterFeatureLevels.FIRST_LEVEL;

    /**
     * Creates the tracker.
     *
     * @param able the highest level that this node supports
     */
    public ReplicatedFeatureLevel(ClusterFiles files, int able) {
        this.files = files;
        this.able = able;
    }

    public int maxSupported() {
        return able;
    }

    @Override
    public boolean allows(int needed) {
        return needed <= Math.max(OLDEST, inForce) || needed <= current();
    }

    /**
     * Returns the level in this replica, which is below {@link #OLDEST} until a leader has opened the data. This is an in-memory
     * lookup unless the replicated record has changed.
     */
    public int current() {
        var now = files.version(ClusterFiles.CONFIGURATION);
        if (now.isPresent() && !now.get().equals(read)) {
            read(now.get());
        }
        return inForce;
    }

    private synchronized void read(FileId version) {
        files.text(version).map(LastLeaderRecord::of).ifPresent(last -> {
            inForce = Math.max(inForce, last.level());
            read = version;
        });
    }
}
