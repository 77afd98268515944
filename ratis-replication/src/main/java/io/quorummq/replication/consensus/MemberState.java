/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.consensus.RaftMember.Participation;
import io.quorummq.replication.consensus.RaftMember.StartupMode;
import io.quorummq.replication.ratis.CloseTimeoutException;
import java.io.IOException;
import java.util.Optional;

/**
 * The lifecycle state of this node in one Raft group: open, closing, closed, receiving a snapshot, removed, or
 * stuck after a failed close. {@link RaftMember} uses it to decide which operations are allowed.
 */
sealed interface MemberState {
    /** Returns the running member, if it is open. */
    default Optional<RunningMember> running() {
        return Optional.empty();
    }

    default Participation part() {
        return running().map(RunningMember::part).orElse(Participation.CLOSED);
    }

    /**
     * Checks that the member can be opened.
     *
     * @throws IOException if this process can no longer open it
     */
    default void requireClosed(ShardId shard) throws IOException {
        if (running().isPresent()) {
            throw new IllegalStateException("shard " + shard.name() + " is already open"
                    + " on this node and cannot be opened twice; this is an internal error");
        }
    }

    /** Returns the state after the owner has asked to close the member, from which it no longer reopens by itself. */
    default MemberState closing() {
        return this;
    }

    /** The member has not been opened yet, or was closed by its owner. */
    record Closed() implements MemberState {}

    /**
     * The member participates in the group.
     *
     * @param again how to reopen the member after it has been closed temporarily
     */
    record Open(RunningMember member, StartupMode again) implements MemberState {
        @Override
        public Optional<RunningMember> running() {
            return Optional.of(member);
        }

        @Override
        public MemberState closing() {
            return new Closing(member);
        }
    }

    /** The member is closed until a snapshot transfer has finished, and then reopens by itself. */
    record Installing(StartupMode again) implements MemberState {
        @Override
        public MemberState closing() {
            return new Closed();
        }
    }

    /** The member is still open but is about to be closed. */
    record Closing(RunningMember member) implements MemberState {
        @Override
        public Optional<RunningMember> running() {
            return Optional.of(member);
        }
    }

    /** The member did not close in time, and its remaining threads may still write. */
    record Stuck(CloseTimeoutException cause) implements MemberState {
        @Override
        public void requireClosed(ShardId shard) throws IOException {
            throw new IOException(
                    "shard " + shard.name() + " did not close and cannot be opened again"
                            + " in this process; restart the node",
                    cause);
        }
    }

    /** This node was permanently removed from the group. */
    record Removed() implements MemberState {
        @Override
        public Participation part() {
            return Participation.REMOVED;
        }
    }
}
