/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.PlacementSnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Counts the replicas that arrive on other nodes over a series of snapshots, and records if a shard lacks a voter. */
final class MoveTally {
    private final PlacementSnapshot initial;
    private final Set<Replica> arrived = new HashSet<>();
    private Optional<String> shortfall = Optional.empty();

    MoveTally(PlacementSnapshot initial) {
        this.initial = initial;
    }

    synchronized void observe(PlacementSnapshot snapshot) {
        for (int shard : snapshot.dataShards()) {
            var voters = snapshot.votersOf(shard);
            if (voters.size() < PlacementSnapshot.REPLICAS && shortfall.isEmpty()) {
                shortfall = Optional.of("shard " + shard + " had only the voters " + voters);
            }
            voters.stream()
                    .filter(node -> !initial.votersOf(shard).contains(node))
                    .forEach(node -> arrived.add(new Replica(shard, node)));
        }
    }

    /** Describes the first snapshot in which a shard had fewer than three voters, if any. */
    synchronized Optional<String> shortfall() {
        return shortfall;
    }

    synchronized int moved() {
        return arrived.size();
    }

    /** Returns the nodes that have received a replica, sorted. */
    synchronized List<String> targets() {
        return arrived.stream().map(Replica::node).distinct().sorted().toList();
    }

    private record Replica(int shard, String node) {}
}
