/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.LastLeader;
import io.quorummq.core.FeatureLevel;
import io.quorummq.replication.store.FileId;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes of the cluster understand, whichever of them leads next. Whoever is about to store, or to send to other nodes, what
 * earlier versions cannot read asks {@link #allows} first. The level is raised when every node can do more, and never lowered.
 */
final class ClusterLevel implements FeatureLevel {
    /**
     * What this version can do: one more whenever something is written that the version before cannot read. While nothing is, going
     * back to the version before stays possible.
     */
    static final int OWN = OWNERSHIP;

    private final ClusterFiles files;
    private final int able;
    private volatile @Nullable FileId read;
    private volatile int inForce = LastLeader.FIRST_LEVEL;

    /** @param able the highest level that this node can do */
    ClusterLevel(ClusterFiles files, int able) {
        this.files = files;
        this.able = able;
    }

    int able() {
        return able;
    }

    @Override
    public boolean allows(int needed) {
        return needed <= inForce || needed <= inForce();
    }

    /** As this replica has it: a look into a table in memory, unless that has changed. */
    int inForce() {
        var now = files.version(ClusterFiles.CONFIGURATION);
        if (now.isPresent() && !now.get().equals(read)) {
            read(now.get());
        }
        return inForce;
    }

    private synchronized void read(FileId version) {
        files.text(version).map(LastLeader::of).ifPresent(last -> {
            inForce = Math.max(inForce, last.level());
            read = version;
        });
    }
}
