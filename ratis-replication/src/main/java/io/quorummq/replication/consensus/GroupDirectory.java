/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.file.OwnerOnly;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.consensus.RaftMember.Formation;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** What a node has on disk of its part in a group, beside the state, and whether it may take part with that. */
final class GroupDirectory {
    private final LocalNode node;
    private final ShardId shard;
    private final Member self;
    private final List<Member> members;
    private final Path directory;
    private final Path raft;

    /** @param members of a group that is being formed; nobody where this node is to be admitted */
    GroupDirectory(LocalNode node, ShardId shard, List<Member> members) {
        this.node = node;
        this.shard = shard;
        this.members = List.copyOf(members);
        self = node.self();
        directory = shard.directory(node.data());
        raft = shard.raftDirectory(node.data());
        if (!members.isEmpty()
                && members.stream().noneMatch(member -> member.id().equals(self.id()))) {
            throw new IllegalArgumentException(
                    "this node, " + self.label() + " (" + self.id() + "), is not among the members " + members);
        }
    }

    /**
     * With what an opening begins.
     *
     * @param log its torn tail is cut off
     * @param first the members the group was formed with
     * @param last the members it had when this node last heard of a change
     */
    record Contents(LogTail.Extent log, List<Member> first, List<Member> last) {}

    /** Refuses a directory that this node must not take part with. */
    Contents prepare(Formation formation) throws IOException {
        check(formation);
        var last = ConfigurationFiles.applied(current());
        var log = LogTail.repair(current());
        node.requirePort();
        OwnerOnly.makeDirectory(raft);
        SyncedFiles.syncDirectory(raft);
        var first = firstMembers(formation);
        return new Contents(log, first, last.orElse(first));
    }

    /** Where the other members are, as far as this node knows. */
    List<NodeAddress> others(Contents contents) {
        return (contents.last().isEmpty() ? members : contents.last())
                .stream()
                        .filter(member -> !member.id().equals(self.id()))
                        .map(member -> NodeAddress.of(member.address()))
                        .toList();
    }

    /** All that is Ratis', and of this group only. */
    Path raft() {
        return raft;
    }

    /** Where Ratis keeps log, vote and configuration. */
    Path current() {
        return raft.resolve(shard.groupId().toString()).resolve("current");
    }

    /** Refuses a directory of another cluster, and a restart without a vote. */
    private void check(Formation formation) throws IOException {
        checkGroup();
        var vote = current().resolve("raft-meta");
        if (formation == Formation.RESTART && !Files.exists(vote)) {
            throw new IOException("there is no vote in " + vote + ": member " + self.id() + " (node " + self.label()
                    + ") lost its data and must not vote under its old identity. Admit it as a new member with:"
                    + " quorummq cluster replace " + self.label());
        }
    }

    private void checkGroup() throws IOException {
        if (!Files.isDirectory(raft)) {
            return;
        }
        var own = shard.groupId();
        try (var groups = Files.newDirectoryStream(raft)) {
            for (var group : groups) {
                if (!group.getFileName().toString().equals(own.toString())) {
                    throw new IOException(raft + " belongs to another cluster: it holds " + group.getFileName()
                            + ", this cluster's shard is " + own);
                }
            }
        }
    }

    /** With whom the group was formed, written down at the first start; nobody for a node that was or will be admitted later. */
    private List<Member> firstMembers(Formation formation) throws IOException {
        if (formation == Formation.FIRST_START && members.isEmpty()) {
            throw new IllegalArgumentException("cannot form a Raft group without members");
        }
        if (formation == Formation.RESTART) {
            return ConfigurationFiles.first(directory);
        }
        var wanted = formation == Formation.JOINING ? List.<Member>of() : members;
        if (!ConfigurationFiles.firstKnown(directory)) {
            ConfigurationFiles.writeFirst(directory, wanted);
        }
        var first = ConfigurationFiles.first(directory);
        if (!Set.copyOf(first).equals(Set.copyOf(wanted))) {
            throw new IOException(directory + " belongs to a group that was formed with " + first + ", not with "
                    + wanted + "; a new node must start with an empty directory");
        }
        return first;
    }

    /** The configuration that came with another replica's files is in force from now on, unless it is an older one. */
    void advance(ByteBuffer configuration) throws IOException {
        ConfigurationFiles.advance(current(), configuration);
    }
}
