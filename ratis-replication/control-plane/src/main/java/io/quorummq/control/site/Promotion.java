/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that the nodes of a standby site form.
 *
 * @param members a new UUID for each node that takes part
 * @param hash identifies the files that all of them have
 * @param untilMillis the cluster time before which every confirmed write is in those files
 * @param seal the switchover in which the old primary was sealed, or null if the promotion was forced
 */
public record Promotion(
        int generation,
        Map<String, UUID> members,
        int shards,
        String hash,
        long untilMillis,
        @Nullable String seal) {
    public Promotion {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }
}
