/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.consensus.RaftMember.StartupMode;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.snapshot.SnapshotDownload.DownloadedSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Manages a node's on-disk Raft data for one group, apart from the replicated state, and checks whether the node may
 * participate with that data.
 */
final class GroupDirectory {
    private final LocalNodeContext node;
    private final ShardId shard;
    private final Member self;
    private final List<Member> members;
    private final Path directory;
    private final Path raft;

    /**
     * Describes the directory of a shard.
     *
     * @param members the members of a group that is being formed; empty if this node is to be admitted to an
     *     existing group
     */
    GroupDirectory(LocalNodeContext node, ShardId shard, List<Member> members) {
        this.node = node;
        this.shard = shard;
        this.members = List.copyOf(members);
        self = node.self();
        directory = shard.directory(node.data());
        raft = shard.raftDirectory(node.data());
        if (!members.isEmpty()
                && members.stream().noneMatch(member -> member.id().equals(self.id()))) {
            throw new IllegalArgumentException("this node, " + self.label() + " (" + self.id()
                    + "), is not among the members of the Raft group: " + members);
        }
    }

    /**
     * The on-disk data from which the Raft group is opened.
     *
     * @param log the extent of the log after any torn tail has been truncated
     * @param first the initial members of the group
     * @param last the members as of the last change that this node knows of
     */
    record StoredGroupState(RaftLogValidator.Extent log, List<Member> first, List<Member> last) {}

    /** Validates and prepares the directory. Throws if this node must not participate with its contents. */
    StoredGroupState prepare(StartupMode formation) throws IOException {
        check(formation);
        var log = RaftLogValidator.repair(current());
        RaftConfigurationFiles.deleteFailedFirstWrite(current(), log);
        var last = RaftConfigurationFiles.applied(current());
        node.requirePort();
        RaftConfigurationFiles.deleteBootstrap(current());
        OwnerOnlyFiles.createDirectory(raft);
        SyncedFiles.syncDirectory(raft);
        var first = firstMembers(formation);
        return new StoredGroupState(log, first, last.orElse(first));
    }

    /** Returns the endpoints of the other members, as far as this node knows them. */
    List<NodeAddress> others(StoredGroupState contents) {
        return (contents.last().isEmpty() ? members : contents.last())
                .stream()
                        .filter(member -> !member.id().equals(self.id()))
                        .map(member -> NodeAddress.of(member.address()))
                        .toList();
    }

    /** Returns the Ratis storage directory, which contains only this group's data. */
    Path raft() {
        return raft;
    }

    /** Returns the directory in which Ratis keeps the log, the vote and the configuration. */
    Path current() {
        return shard.logIn(directory);
    }

    /** Rejects a directory that belongs to another cluster, and a restart without a persisted vote. */
    private void check(StartupMode formation) throws IOException {
        checkGroup();
        var vote = current().resolve("raft-meta");
        if (formation == StartupMode.RESTART && !Files.exists(vote)) {
            throw new IOException(
                    "there is no vote in " + vote + ", the file in which Raft stores its term and vote: member "
                            + self.id() + " (node " + self.label()
                            + ") lost its data and must not vote under its old identity. A single node needs a restore from a backup. In a cluster, admit it as a new member with:"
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

    /**
     * Returns the initial members of the group, which are recorded at the first start. The list is empty for a node
     * that was or will be admitted later.
     */
    private List<Member> firstMembers(StartupMode formation) throws IOException {
        if (formation == StartupMode.FIRST_START && members.isEmpty()) {
            throw new IllegalArgumentException("cannot form a Raft group without members");
        }
        if (formation == StartupMode.RESTART) {
            return RaftConfigurationFiles.readInitialMembers(directory);
        }
        var wanted = formation == StartupMode.JOINING ? List.<Member>of() : members;
        if (!RaftConfigurationFiles.hasInitialMembers(directory)) {
            RaftConfigurationFiles.writeInitialMembers(directory, wanted);
        }
        var first = RaftConfigurationFiles.readInitialMembers(directory);
        if (!Set.copyOf(first).equals(Set.copyOf(wanted))) {
            throw new IOException(directory + " belongs to a group that was formed with " + first + ", not with "
                    + wanted + "; a new node must start with an empty directory");
        }
        return first;
    }

    /** Replaces the stored configuration with the one received in a snapshot transfer. */
    void adoptConfiguration(DownloadedSnapshot snapshot) throws IOException {
        RaftConfigurationFiles.adoptTransferred(
                current(), snapshot.configuration(), snapshot.position().index());
    }
}
