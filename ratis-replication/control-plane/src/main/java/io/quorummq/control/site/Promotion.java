/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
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
 * @param resumes the history of the {@link FormerFiles} to which the site returns, in which case no cluster is formed
 */
public record Promotion(
        int generation,
        Map<String, UUID> members,
        int shards,
        String hash,
        long untilMillis,
        @Nullable String seal,
        Optional<Integer> resumes) {
    public Promotion {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    static Promotion resuming(FormerFiles files, int generation) {
        return new Promotion(generation, Map.of(), 0, "", files.untilMillis(), null, Optional.of(files.history()));
    }

    boolean returnsTo(int history) {
        return resumes.equals(Optional.of(history));
    }
}
