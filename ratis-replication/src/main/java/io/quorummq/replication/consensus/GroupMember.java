/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.leadership.LeaderRole;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.ratis.CloseTimeoutException;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** This node's member of one Raft group, as the layers above replication use it. */
public interface GroupMember extends AutoCloseable {

    /** Works like {@link LeaderRole#transferLeadership}. */
    CompletableFuture<Void> transferLeadership(UUID successor, Duration limit);

    /** Returns whether this node is the leader, has started its services and may still write. */
    boolean isServing();

    /** Works like {@link LeaderRole#resign}. */
    CompletableFuture<Void> resign();

    /** Works like {@link LeaderRole#abdicate}. */
    void abdicate(String reason);

    /** Returns the UUID under which this node votes. */
    UUID id();

    /**
     * Checks the log, truncates a torn tail, and starts participating in the group. If there is a gap between the files
     * and the log, the member stays closed until it has received a snapshot from another node, and then opens by
     * itself; see {@link #isReceivingSnapshot}.
     *
     * @throws CorruptLogException if the log is damaged, in which case nothing was modified
     * @throws IOException if the vote file is missing on a restart, the directory belongs to another cluster, the
     *     port is in use, or the disk fails
     */
    void open(RaftMember.StartupMode formation) throws IOException;

    boolean isOpen();

    /** Returns how this node participates in the group, without contacting any other node. */
    RaftMember.Participation part();

    RaftStatus status();

    /** Returns this node's view of its leader, or empty unless the node is open and a voting member. */
    Optional<GroupView> view();

    /** Returns the membership of the group. A new instance is created each time the member is opened. */
    GroupMembership membership();

    /** Returns how far each follower is behind this leader, or an empty list if this node is not the leader. */
    List<ReplicaLag> lags();

    /** Returns whether this leader confirms writes with two copies although its settings ask for three. */
    boolean isThirdCopyMissing();

    /** Returns whether this leader can commit a write only with a follower that is below its {@code min-disk-free}. */
    default boolean isMajorityFull() {
        return false;
    }

    /** Returns whether this closed member is needed, because no majority of the members is open and has room. Waits for their responses. */
    default boolean isNeeded() {
        return true;
    }

    /** Replaces the files of this closed member with those of another if that leaves enough free space, and waits for that. */
    default void refreshToFreeSpace() throws IOException, InterruptedException {}

    /** Returns whether {@link #refreshToFreeSpace} has deleted files of this closed member, and has yet to fetch the rest. */
    default boolean isIncomplete() {
        return false;
    }

    /** Returns the current replication metrics. They are also available while the member is closed. */
    ReplicationMetricsSnapshot figures();

    /** Returns the committed log entries of the currently open group. */
    CommittedLog committedLog();

    /**
     * Makes every replica hash its state at the same log entry, which follows everything acknowledged before this call.
     * Must be called on the leader. The hashes have to be requested from the individual replicas.
     */
    CompletableFuture<LogPosition> verify();

    /**
     * Returns whether this node is receiving a snapshot from another node. The member may be open or closed in the
     * meantime.
     */
    boolean isReceivingSnapshot();

    /** Returns the bytes that the current or last snapshot transfer has fetched, or zero if there has been none. */
    long snapshotBytesReceived();

    /**
     * Repairs the files: closes the member, copies whatever differs from another node, and reopens it. The future
     * completes when the member is open. It fails if no node sent its files within the time limit, in which case the
     * member is reopened with the files it had.
     */
    CompletableFuture<Void> repair(Duration limit) throws IOException;

    /**
     * Starts the first election of a new group without waiting for the election timeout. It should be called on one
     * member, when a majority is open. If that election fails, the next one follows after the timeout.
     */
    void startFirstElection();

    /**
     * Transfers leadership if this node is the leader and another node can take over. This node will not become the
     * leader again before it is closed, which must follow. The future completes when the transfer is done.
     */
    CompletableFuture<Void> retire();

    /**
     * Closes the member permanently and unregisters its peer services. The caller may then delete the shard's directory,
     * and create another member with the same port and clock. Idle threads end by themselves within seconds. May be
     * called in any state, and more than once.
     *
     * @throws CloseTimeoutException if this or an earlier attempt to close timed out; the directory must then be neither
     *     deleted nor used again by this process
     */
    void discard() throws IOException;

    /**
     * Stops participating in the group: fences the log, stops serving, and releases the port and the files. Does
     * nothing if the member is already closed.
     *
     * @throws CloseTimeoutException if closing timed out; the process must then be halted before anything else uses
     *     the files
     */
    @Override
    void close() throws IOException;
}
