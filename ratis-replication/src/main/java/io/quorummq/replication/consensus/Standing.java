/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.consensus.RaftMember.Formation;
import io.quorummq.replication.consensus.RaftMember.Part;
import io.quorummq.replication.ratis.CloseTimeoutException;
import java.io.IOException;
import java.util.Optional;

/** Where this node stands in a group, between opening and closing its part in it. */
sealed interface Standing {
    /** The part that is open. */
    default Optional<RunningMember> running() {
        return Optional.empty();
    }

    default Part part() {
        return running().map(RunningMember::part).orElse(Part.CLOSED);
    }

    /**
     * To be asked before it is opened.
     *
     * @throws IOException this process cannot open it any more
     */
    default void requireClosed(ShardId shard) throws IOException {
        if (running().isPresent()) {
            throw new IllegalStateException("shard " + shard.name() + " is already open");
        }
    }

    /** Its user closes it: it opens no more by itself. */
    default Standing closing() {
        return this;
    }

    /** Not opened yet, or closed by its user. */
    record Closed() implements Standing {}

    /**
     * It takes part.
     *
     * @param again how to open it after a closing in between
     */
    record Open(RunningMember member, Formation again) implements Standing {
        @Override
        public Optional<RunningMember> running() {
            return Optional.of(member);
        }

        @Override
        public Standing closing() {
            return new Closing(member);
        }
    }

    /** Closed until another node's files are in place: then it opens by itself. */
    record Installing(Formation again) implements Standing {
        @Override
        public Standing closing() {
            return new Closed();
        }
    }

    /** Still open, for a moment. */
    record Closing(RunningMember member) implements Standing {
        @Override
        public Optional<RunningMember> running() {
            return Optional.of(member);
        }
    }

    /** It did not close: what is left of it may still write. */
    record Stuck(CloseTimeoutException cause) implements Standing {
        @Override
        public void requireClosed(ShardId shard) throws IOException {
            throw new IOException("shard " + shard.name() + " did not close and cannot be opened again", cause);
        }
    }

    /** The group goes on without this node, for ever. */
    record Removed() implements Standing {
        @Override
        public Part part() {
            return Part.REMOVED;
        }
    }
}
