/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What a node tells the planner about itself.
 *
 * @param node its UUID as a member of shard 0
 * @param process changes with every start of the node
 * @param replicasMax the number of replicas of data shards for which it has the heap
 * @param shards one entry for each data shard that it knows
 */
public record NodeReport(
        UUID node,
        UUID process,
        long diskFreeBytes,
        long diskTotalBytes,
        int replicasMax,
        boolean isBackingUp,
        List<ShardEntry> shards) {

    /**
     * The node's part in one data shard.
     *
     * @param replica the UUID of its current or last replica
     * @param receivedBytes how much of a snapshot the replica has received
     * @param bytes the size of the files; 0 unless it is the leader
     * @param voters the members of the shard if it is the leader and they are not being switched, otherwise empty
     */
    public record ShardEntry(
            int shard,
            UUID replica,
            boolean isPresent,
            boolean isOpen,
            long term,
            long receivedBytes,
            long bytes,
            List<Voter> voters) {
        public ShardEntry {
            voters = List.copyOf(voters);
        }
    }

    /** A voting member as its leader sees it. */
    public record Voter(UUID uuid, String node, String host, int port, long lagEntries, long silenceMillis) {
        public Voter(Member member, long lagEntries, long silenceMillis) {
            this(member.id(), member.label(), member.host(), member.port(), lagEntries, silenceMillis);
        }

        public Member member() {
            return new Member(uuid, node, host, port);
        }
    }

    public NodeReport {
        shards = List.copyOf(shards);
    }

    public Optional<ShardEntry> shard(int number) {
        return shards.stream().filter(entry -> entry.shard() == number).findAny();
    }
}
