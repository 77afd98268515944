/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.replication.store.Generation;
import java.util.List;

/**
 * The files that a node had as a primary. Its site can return to them until it has a verified copy of its successor.
 *
 * @param history the generation in which the Raft groups of these files were formed
 * @param successor the generation that has replaced them
 * @param isSealed whether the successor began with everything that they hold
 * @param untilMillis the cluster time before which they have every write of the successor, or 0 if that is unknown
 */
public record FormerFiles(int history, int successor, boolean isSealed, long untilMillis) {
    /** Returns their name in the data directory. */
    public String directory() {
        return (isSealed ? "sealed-" : "diverged-") + successor;
    }

    /** Returns whether an intact copy with these indexes continues the files. A shard that was recovered since does not. */
    boolean isContinuedBy(List<Long> indexes) {
        return isSealed
                && indexes.stream().noneMatch(index -> Generation.ofIndex(index).number() > successor);
    }
}
