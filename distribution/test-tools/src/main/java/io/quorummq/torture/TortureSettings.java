/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.load.LoadDestinationKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of one run of the fault-injection test.
 *
 * @param directory the directory in which the cluster is created; it does not exist yet
 * @param nodes the number of nodes with which the cluster begins
 * @param shards the number of shards with which the cluster begins
 * @param spread whether an additional tenant is spread over the last of these shards and a new one
 * @param seed determines the order of the faults and all their random choices
 * @param faults the faults to inject, each once per round
 * @param time no fault is started after this time; zero to run the given number of rounds instead
 * @param rounds how often each fault is injected, if no time is given
 * @param pairs whether every third injection combines two faults
 * @param allowsLongOutages whether an outage or slowdown beyond its limit is only reported
 * @param measuresNodeOutages whether additional producers measure the outage of each node
 * @param messagesPerSecond the total send rate across all protocols
 * @param outlets the kinds of destinations to send to
 * @param bodyLength the size of each message, in bytes
 * @param heap the heap size of each node, in the format of {@code -Xmx}
 * @param usesOptimizingCompiler whether the nodes run with the optimizing JIT compiler, as in production
 * @param electionTimeoutMillis the time after which an unresponsive leader is replaced
 */
record TortureSettings(
        Path directory,
        int nodes,
        int shards,
        boolean spread,
        long seed,
        List<Fault> faults,
        Duration time,
        int rounds,
        boolean pairs,
        boolean allowsLongOutages,
        boolean measuresNodeOutages,
        int messagesPerSecond,
        LoadDestinationKind outlets,
        int bodyLength,
        String heap,
        boolean usesOptimizingCompiler,
        int electionTimeoutMillis) {
    private static final int DISK_MEGABYTES_MIN = 1 << 10;
    private static final int DISK_MEGABYTES_MAX = 256 << 10;
    /** Allows for the Raft log and the journal files of each shard but the first. */
    private static final int SHARD_MEGABYTES = 256;

    /** A message can be in the files, the Raft log and a snapshot transfer at the same time. */
    private static final int COPIES_PER_DISK = 3;
    /** The allowance for a message's headers, journal records and trace events. */
    private static final int MESSAGE_OVERHEAD_BYTES = 1024;

    private static final Duration TYPICAL_FAULT_TIME = Duration.ofSeconds(20);

    TortureSettings {
        faults = List.copyOf(faults);
    }

    boolean hasOnlyApplications() {
        return outlets == LoadDestinationKind.APPLICATIONS;
    }

    /** Returns the number of shards when the load starts, which is also the number of tenants that share the load. */
    int loadedShards() {
        return spread ? shards + 1 : shards;
    }

    /**
     * Returns the size of each node's disk, which must be full only when a fault fills it. The load's messages count
     * too, because they are retained for the replay at the end of the run.
     */
    int diskMegabytes() {
        var duration = time.isZero() ? TYPICAL_FAULT_TIME.multipliedBy((long) rounds * faults.size()) : time;
        var loadBytes = (double) duration.toSeconds() * messagesPerSecond * (bodyLength + MESSAGE_OVERHEAD_BYTES);
        var backlogBytes = faults.stream().mapToLong(Fault::backlogBytes).max().orElse(0);
        var megabytes = COPIES_PER_DISK * (loadBytes + (double) backlogBytes) / (1 << 20);
        return (int) Math.min(
                DISK_MEGABYTES_MAX,
                DISK_MEGABYTES_MIN
                        + (loadedShards()
                                        - 1
                                        + faults.stream()
                                                .filter(Fault::addsShard)
                                                .count())
                                * SHARD_MEGABYTES
                        + megabytes);
    }
}
