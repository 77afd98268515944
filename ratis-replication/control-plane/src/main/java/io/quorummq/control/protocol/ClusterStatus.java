/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorummq.core.ErrorTexts;
import io.quorummq.replication.peer.ClusterIds;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status of the cluster as seen by one node. The leader has more information about the other replicas than a
 * follower does.
 *
 * @param level the cluster's current feature level; see {@link ClusterFeatureLevels}
 * @param standby null if the cluster has no standby site
 */
public record ClusterStatus(
        String cluster,
        List<ShardStatus> shards,
        List<String> warnings,
        int level,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StandbyLag standby) {
    /** The value of an index or a lag that is not known. */
    public static final long UNKNOWN = -1;

    /**
     * The status of one shard.
     *
     * @param leader null if the shard has no leader
     * @param tenants the number of tenants that the layout assigns to the shard; null for shard 0, which
     *     has all others
     */
    @JsonPropertyOrder({"shard", "leader", "term", "tenants", "replicas"})
    public record ShardStatus(
            String shard,
            @Nullable String leader,
            long term,
            List<ReplicaStatus> replicas,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Long tenants) {
        /** Makes a defensive copy of the list. */
        public ShardStatus {
            replicas = List.copyOf(replicas);
        }

        /** Creates a status without a number of tenants. */
        public ShardStatus(String shard, @Nullable String leader, long term, List<ReplicaStatus> replicas) {
            this(shard, leader, term, replicas, null);
        }

        public ShardStatus withTenants(long count) {
            return new ShardStatus(shard, leader, term, replicas, count);
        }

        /** Returns whether a leader reports that its engine has loaded the shard. */
        public boolean serves() {
            return replicas.stream()
                    .anyMatch(one -> one.role().equals(ReplicaStatus.LEADER) && !ErrorTexts.isOpening(one.state()));
        }

        public Optional<ReplicaStatus> replica(String label) {
            return replicas.stream().filter(one -> one.id().equals(label)).findFirst();
        }
    }

    /**
     * The status of one replica.
     *
     * @param role {@value #LEADER}, {@value #FOLLOWER} or {@value #JOINING}; other values denote non-voting
     *     replicas
     * @param applied the index of the last log entry applied to the replica's files
     * @param fsynced the index of the last log entry synced to the replica's disk
     * @param lagEntries the number of entries by which the replica is behind the leader
     * @param lagBytes the approximate size of those entries
     * @param clockAheadSeconds how far the node's wall clock is ahead of the cluster time; null if unknown
     * @param state {@value #OK}, or a description of a problem or of pending work
     * @param level the highest feature level that the node supports, or {@link ClusterFeatureLevels#UNKNOWN}
     */
    public record ReplicaStatus(
            String id,
            String uuid,
            String address,
            String role,
            long applied,
            long fsynced,
            long lagEntries,
            long lagBytes,
            @Nullable Double clockAheadSeconds,
            String state,
            int level,
            @JsonUnwrapped @Nullable MachineInfo machine) {
        public static final String LEADER = "leader";
        public static final String FOLLOWER = "follower";
        /** The role of a node that has been admitted but is not yet a voting member. */
        public static final String JOINING = "joining";

        public static final String OK = "ok";

        /**
         * The prefix of the state of a node that must not become the leader because it could not open its acceptors.
         */
        public static final String CANNOT_SERVE = ErrorTexts.CANNOT_SERVE;

        /** The state of a leader whose engine is still starting. */
        public static final String OPENING = ErrorTexts.OPENING;

        /** The largest lag that counts as up to date. Under load, some entries are always in flight. */
        private static final long LAG_ENTRIES_MAX = 200;

        /** The members of the machine are beside those of the replica. */
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static ReplicaStatus of(JsonNode json) {
            return new ReplicaStatus(
                    JsonMembers.text(json, "id"),
                    JsonMembers.text(json, "uuid"),
                    JsonMembers.text(json, "address"),
                    JsonMembers.text(json, "role"),
                    JsonMembers.number(json, "applied"),
                    JsonMembers.number(json, "fsynced"),
                    JsonMembers.number(json, "lagEntries"),
                    JsonMembers.number(json, "lagBytes"),
                    json.hasNonNull("clockAheadSeconds")
                            ? json.get("clockAheadSeconds").asDouble()
                            : null,
                    JsonMembers.text(json, "state"),
                    Math.toIntExact(JsonMembers.number(json, "level")),
                    MachineInfo.of(json));
        }

        /** Returns whether the replica is a voting member and has caught up with the leader. */
        public boolean isUpToDate() {
            return (role.equals(LEADER) || role.equals(FOLLOWER)) && lagEntries >= 0 && lagEntries <= LAG_ENTRIES_MAX;
        }

        private ReplicaStatus withoutId() {
            return new ReplicaStatus(
                    id,
                    "",
                    address,
                    role,
                    applied,
                    fsynced,
                    lagEntries,
                    lagBytes,
                    clockAheadSeconds,
                    state,
                    level,
                    machine);
        }

        /** Returns a copy of this status with the given lag. */
        public ReplicaStatus withLag(long entries, long bytes) {
            return new ReplicaStatus(
                    id,
                    uuid,
                    address,
                    role,
                    applied,
                    fsynced,
                    entries,
                    bytes,
                    clockAheadSeconds,
                    state,
                    level,
                    machine);
        }
    }

    /** Makes defensive copies of the lists. */
    public ClusterStatus {
        shards = List.copyOf(shards);
        warnings = List.copyOf(warnings);
    }

    /** Creates the status of a cluster without a standby site. */
    public ClusterStatus(String cluster, List<ShardStatus> shards, List<String> warnings, int level) {
        this(cluster, shards, warnings, level, null);
    }

    /** Returns the current feature level and the levels that the nodes support. */
    public ClusterFeatureLevels levels() {
        return ClusterFeatureLevels.of(
                level,
                shards.stream().flatMap(shard -> shard.replicas().stream()).toList());
    }

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    List<String> heldBackBy() {
        return levels().heldBackBy();
    }

    /** Returns the shards that keep the feature level from rising although every node supports a higher one. */
    public List<String> awaitedShards() {
        return levels().highestCommonLevel() > level
                ? shards.stream()
                        .filter(shard -> !shard.serves())
                        .map(ShardStatus::shard)
                        .toList()
                : List.of();
    }

    /** Returns a copy with a warning for each of the {@link #awaitedShards}. */
    public ClusterStatus withAwaitedShardWarnings() {
        var added = awaitedShards().stream()
                .map(shard -> "the feature level stays at " + level + " until shard " + shard
                        + " serves under the new version: if it does not start, see the logs of its nodes");
        return new ClusterStatus(
                cluster, shards, Stream.concat(warnings.stream(), added).toList(), level, standby);
    }

    /** Returns the status without the IDs with which a local process could call a peer port that has no TLS. */
    public ClusterStatus withoutIds() {
        var hidden = shards.stream()
                .map(shard -> new ShardStatus(
                        shard.shard(),
                        shard.leader(),
                        shard.term(),
                        shard.replicas().stream().map(ReplicaStatus::withoutId).toList(),
                        shard.tenants()))
                .toList();
        return new ClusterStatus(ClusterIds.shortForm(cluster), hidden, warnings, level, standby);
    }

    /** Returns whether every shard has a leader. */
    public boolean hasLeader() {
        return shards.stream().allMatch(shard -> shard.leader() != null);
    }

    /** Returns the replicas of the given node, one for each shard. */
    public Stream<ReplicaStatus> replicas(String label) {
        return shards.stream().flatMap(shard -> shard.replica(label).stream());
    }
}
