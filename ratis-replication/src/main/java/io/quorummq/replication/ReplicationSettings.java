/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication;

import io.quorummq.core.PluginProperties;
import io.quorummq.core.artemis.gateway.LoginRouting;
import io.quorummq.replication.consensus.RaftSettings;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Settings of the replicated store, read from the properties of {@link ReplicationPlugin}.
 *
 * @param rehearsals the number of warm-up runs after startup, in which a follower acts as leader on scratch files
 * @param port the port on which this node listens for other nodes, if it differs from the one in
 *     {@code etc/cluster.properties}
 * @param relayPort the port to which other nodes relay client connections, if it differs from the default
 * @param initialShards the number of shards with which a new cluster begins
 * @param leaderBalanceDelay how long a node must have been responsive before shards with tenants are transferred to it;
 *     zero turns the balancing of leaders off
 * @param healAfter how long a node must have been unreachable before its replicas are rebuilt on other nodes; zero turns
 *     self-healing off
 * @param copyBytesPerSecond the rate at which a new replica copies the files of its shard; zero means unlimited
 * @param copyDiskPercentMax the disk usage that a node must not exceed by receiving a new replica
 * @param retainedLogBytes the size up to which a replica retains its log for an archive or a standby that is behind
 */
public record ReplicationSettings(
        RaftSettings raft,
        long scrubBytesPerSecond,
        int rehearsals,
        OptionalInt port,
        OptionalInt relayPort,
        int initialShards,
        Duration leaderBalanceDelay,
        Duration healAfter,
        long copyBytesPerSecond,
        int copyDiskPercentMax,
        AutoSplitSettings autoSplit,
        long retainedLogBytes) {
    /** The maximum number of shards, each of which has a replica on every node. */
    public static final int SHARDS_MAX = LoginRouting.SHARDS_MAX;

    /** Larger than the number of nodes, whose ports differ by one when they share a machine. */
    private static final int SHARD_PORT_DISTANCE = 10;

    /** Larger than any port offset that the default ports allow, so that nodes on one machine never collide. */
    private static final int RELAY_PORT_DISTANCE = 10_000;

    private static final int PORT_MAX = 65_535;
    private static final int MEGABYTE = 1 << 20;

    private static final int WAITING_SHARE_OF_HEAP = 8;

    /**
     * Parses the settings from plugin properties. Unknown keys and out-of-range values are rejected.
     *
     * @param heapBytes the maximum heap size of this process, of which the Raft log uses no more than a fixed share
     */
    public static ReplicationSettings of(Map<String, String> properties, long heapBytes) {
        var read = new PluginProperties(ReplicationPlugin.class, properties);
        var raft = raftOf(read, heapBytes);
        var scrub = read.number("scrub-megabytes-per-second", 4, 0, 10_000) * MEGABYTE;
        var rehearsals = read.integer("rehearsals", 3, 0, 10);
        var port = read.integer("port", 0, 1, PORT_MAX);
        var relayPort = read.integer(ReplicationPlugin.RELAY_PORT, 0, 1, PORT_MAX);
        var initialShards = read.integer(ReplicationPlugin.INITIAL_SHARDS, 1, 1, SHARDS_MAX);
        var balanceDelay = read.seconds("leader-balance-seconds", Duration.ofMinutes(5), 0, 86_400);
        var healAfter = read.seconds("heal-after-seconds", Duration.ofMinutes(10), 0, 604_800);
        var copyRate = read.number("copy-megabytes-per-second", 50, 0, 10_000) * MEGABYTE;
        var copyDiskPercentMax = read.integer("copy-disk-percent-max", 80, 1, 100);
        var autoSplit = AutoSplitSettings.of(read);
        var retainedLog = read.number("retained-log-megabytes", 2048, 0, 1 << 24) * MEGABYTE;
        read.rejectUnknownKeys();
        return new ReplicationSettings(
                raft,
                scrub,
                rehearsals,
                ifSet(port),
                ifSet(relayPort),
                initialShards,
                balanceDelay,
                healAfter,
                copyRate,
                copyDiskPercentMax,
                autoSplit,
                retainedLog);
    }

    /** Returns the relay port of a node that has the given peer port and does not set its relay port. */
    public static int defaultRelayPort(int peerPort) {
        return peerPort + RELAY_PORT_DISTANCE <= PORT_MAX
                ? peerPort + RELAY_PORT_DISTANCE
                : peerPort - RELAY_PORT_DISTANCE;
    }

    /** Returns the port of a shard's replica on a node that has the given peer port. Shard 0 uses the peer port itself. */
    public static int shardPort(int peerPort, int shard) {
        var distance = shard == 0 ? 0 : RELAY_PORT_DISTANCE + shard * SHARD_PORT_DISTANCE;
        return peerPort + distance <= PORT_MAX ? peerPort + distance : peerPort - distance;
    }

    /** Returns the port on which a node with the given peer port listens for the other site. It follows the shard ports. */
    public static int standbyPort(int peerPort) {
        return shardPort(peerPort, SHARDS_MAX);
    }

    private static OptionalInt ifSet(int port) {
        return port == 0 ? OptionalInt.empty() : OptionalInt.of(port);
    }

    private static RaftSettings raftOf(PluginProperties read, long heapBytes) {
        var defaults = RaftSettings.defaults();
        var timeout = read.number(
                "election-timeout-millis", defaults.electionTimeoutMin().toMillis(), 50, 60_000);
        var usual = defaults.withElectionTimeouts(Duration.ofMillis(timeout), Duration.ofMillis(2 * timeout));
        var segment = read.number("log-segment-megabytes", usual.segmentBytes() / MEGABYTE, 4, 256);
        var kept = read.integer("kept-checkpoints", usual.keptCheckpoints(), 0, 1_000);
        var checkpointLog = read.number("checkpoint-log-megabytes", usual.checkpointLogBytes() / MEGABYTE, 1, 16_384);
        var followerLag = read.number("follower-lag-millis", usual.followerLag().toMillis(), 0, 200);
        var thirdCopyWait = read.number("third-copy-wait-millis", 0, 0, 5000);
        var writing = usual.writing();
        var waiting = Math.max(writing.operationBytesMax(), heapBytes / WAITING_SHARE_OF_HEAP);
        return new RaftSettings(
                usual.electionTimeoutMin(),
                usual.electionTimeoutMax(),
                usual.requestTimeout(),
                usual.stepDownWait(),
                segment * MEGABYTE,
                usual.preallocatedBytes(),
                kept,
                checkpointLog * MEGABYTE,
                read.seconds("checkpoint-interval-seconds", usual.checkpointInterval(), 1, 86_400),
                writing.withWaitingBytesMax(Math.min(writing.waitingBytesMax(), waiting)),
                Duration.ofMillis(followerLag),
                usual.newMemberSilenceMin(),
                Duration.ofMillis(thirdCopyWait));
    }
}
