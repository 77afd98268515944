/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the recovery of a shard continues from.
 *
 * @param node the node that has the files
 * @param time the cluster time of their last write; empty if the shard starts empty
 * @param lost the nodes whose replicas are missing
 */
public record RecoveryPlan(String node, long index, Optional<Instant> time, List<String> lost) {
    public RecoveryPlan {
        lost = List.copyOf(lost);
    }
}
