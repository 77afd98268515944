/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.replication.store.Generation;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The data of a site on one disk, as a member of its cluster or as a standby's copy. */
final class SiteData {
    static final String SEAL = "seal ";
    static final String UNSEAL = "unseal";
    static final String UNPAIR = "unpair";

    final Cluster cluster;
    List<String> log;
    long untilMillis;
    boolean isDamaged;

    /** The nodes that were promoted together, and their one committed log. */
    static final class Cluster {
        final int generation;
        final Set<String> members;
        long sealedMillis;
        List<String> log;

        Cluster(int generation, Set<String> members, List<String> log) {
            this.generation = generation;
            this.members = members;
            this.log = log;
        }
    }

    SiteData(Cluster cluster, List<String> log) {
        this.cluster = cluster;
        this.log = log;
    }

    static List<String> with(List<String> log, String entry) {
        return Stream.concat(log.stream(), Stream.of(entry)).toList();
    }

    /** Nothing is written after a seal. */
    static @Nullable String sealOf(List<String> log) {
        var last = log.get(log.size() - 1);
        return last.startsWith(SEAL) ? last.substring(SEAL.length()) : null;
    }

    long index() {
        return new Generation(cluster.generation).start().index() + log.size();
    }
}
