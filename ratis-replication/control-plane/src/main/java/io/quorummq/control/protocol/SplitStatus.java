/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.tenant.NameRange;
import java.util.List;
import java.util.Optional;

/**
 * The state of a shard split, which moves a tenant or a range of its names from the source shard to a new one.
 *
 * @param number counts the splits of the cluster, including the cancelled ones
 * @param range the names that move, or empty if the whole tenant moves
 * @param reason why the split was cancelled, or empty
 * @param copies the reports of the nodes that responded; empty unless the split is planned or copying
 */
public record SplitStatus(
        long number,
        String tenant,
        Optional<NameRange> range,
        int source,
        int target,
        SplitStep step,
        String reason,
        List<SplitCopyReport> copies) {
    public SplitStatus {
        copies = List.copyOf(copies);
    }

    /** Describes what moves, for example {@code acme} or {@code acme (names with prefix orders)}. */
    public String subject() {
        return tenant + range.map(names -> " (" + names + ")").orElse("");
    }
}
