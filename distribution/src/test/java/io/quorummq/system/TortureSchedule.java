/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.testing.Rotation;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultCatalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the faults of a build. One sharded cluster always gets a leader kill, a partition, a power cut and an
 * interrupted split. A second cluster gets some of the other faults. A complete run takes every turn.
 */
final class TortureSchedule {
    static final Duration LONGEST = Duration.ofSeconds(3);

    static final List<Fault> ALL_FAULTS =
            FaultCatalog.upTo(LONGEST).complete(LONGEST).all();

    private static final List<String> IN_EVERY_BUILD = List.of("kill-leader", "partition-leader", "power-cut-all");
    private static final List<String> OVERLOAD_FAULTS =
            List.of("leak-connections", "leak-queues", "leak-transactions", "many-queues", "poison-message");
    private static final int UNSHARDED_TURNS = 8;

    /** The kinds of clusters that the faults need. */
    enum Cluster {
        UNSHARDED("--rate=80"),
        SHARDED("--shards=2", "--rate=40", "--election-timeout=3000"),
        SPREAD("--spread", "--rate=40", "--election-timeout=3000"),
        /** Needs the default heap. With less, the transactions that the limits allow can raise the memory alarm. */
        OVERLOADED("--rate=40", "--election-timeout=3000", "--backlog-queues=12", "--backlog-queue-size=24M"),
        FOUR_NODES("--nodes=4", "--shards=3", "--rate=30", "--election-timeout=3000"),
        GROWING("--shards=3", "--rate=30", "--election-timeout=3000");

        final List<String> options;

        Cluster(String... options) {
            this.options = List.of(options);
        }
    }

    private TortureSchedule() {}

    /** Returns the names of the faults for each cluster that the build needs. */
    static Map<Cluster, Set<String>> of(Rotation rotation) {
        var faults = new EnumMap<Cluster, Set<String>>(Cluster.class);
        for (var turn : rotation.choose("splits", splitTurns())) {
            turn.addTo(faults).addAll(IN_EVERY_BUILD);
        }
        rotation.choose("faults", otherTurns()).forEach(turn -> turn.addTo(faults));
        return faults;
    }

    private static List<Turn> splitTurns() {
        return List.of(
                new Turn(Cluster.SHARDED, "split-copying-leader"),
                new Turn(Cluster.SHARDED, "split-copying-follower", "kill-shard-leader"),
                new Turn(Cluster.SHARDED, "split-prepared-leader"),
                new Turn(Cluster.SHARDED, "split-prepared-follower", "flood-shard"),
                new Turn(Cluster.SHARDED, "split-done-leader"),
                new Turn(Cluster.SHARDED, "split-done-follower"),
                new Turn(Cluster.SPREAD, "split-range-copying", "owner-outage"),
                new Turn(Cluster.SPREAD, "split-range-prepared"),
                new Turn(Cluster.SPREAD, "split-range-done"));
    }

    private static List<Turn> otherTurns() {
        var unsharded = FaultCatalog.upTo(LONGEST).all().stream()
                .map(Fault::name)
                .filter(name -> !OVERLOAD_FAULTS.contains(name))
                .toList();
        var turns = new ArrayList<Turn>();
        // The catalog lists similar faults together, so each turn takes from all parts of it.
        for (var first = 0; first < UNSHARDED_TURNS; first++) {
            var indexes = IntStream.iterate(first, index -> index < unsharded.size(), index -> index + UNSHARDED_TURNS);
            turns.add(
                    new Turn(Cluster.UNSHARDED, indexes.mapToObj(unsharded::get).toList()));
        }
        turns.add(new Turn(Cluster.OVERLOADED, OVERLOAD_FAULTS));
        Stream.of("heal", "drain", "move-interrupted").forEach(name -> turns.add(new Turn(Cluster.FOUR_NODES, name)));
        turns.add(new Turn(Cluster.GROWING, "elastic"));
        return turns;
    }

    private record Turn(Cluster cluster, Collection<String> faults) {
        Turn(Cluster cluster, String... faults) {
            this(cluster, List.of(faults));
        }

        /** Adds the faults to those of the cluster, and returns the result. */
        Set<String> addTo(Map<Cluster, Set<String>> schedule) {
            var scheduled = schedule.computeIfAbsent(cluster, any -> new LinkedHashSet<>());
            scheduled.addAll(faults);
            return scheduled;
        }
    }
}
