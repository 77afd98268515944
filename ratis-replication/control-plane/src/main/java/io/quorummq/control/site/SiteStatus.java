/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells the nodes of both sites about itself.
 *
 * @param promotion the last promotion that it knows of
 * @param seal on a primary, the switchover for which shard 0 is sealed; on a standby, the one for which all shards are
 * @param isReady whether it serves clients as a primary, or could be promoted as a standby
 */
public record SiteStatus(
        Site site,
        String node,
        SiteRole role,
        int generation,
        @Nullable Promotion promotion,
        @Nullable String seal,
        boolean isReady,
        Progress progress) {

    /**
     * How far a standby node has come.
     *
     * @param untilMillis the cluster time before which it has every confirmed write, or 0
     * @param bytesBehind the size of the entries that were waiting at its last request
     * @param problem why it is not following, or an empty string
     */
    public record Progress(List<Long> indexes, long untilMillis, long bytesBehind, String problem) {
        public static final Progress NONE = new Progress(List.of(), 0, 0, "");

        public Progress {
            indexes = List.copyOf(indexes);
        }

        public Progress withProblem(String text) {
            return new Progress(indexes, untilMillis, bytesBehind, text);
        }
    }
}
