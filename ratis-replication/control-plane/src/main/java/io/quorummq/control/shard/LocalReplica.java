/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.state.BackgroundScrubber;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.Disk;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files and the Raft member of a shard on this node. They exist from when a replica is placed here until it leaves. */
final class LocalReplica {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);
    private static final Duration SCRUB_REST = Duration.ofHours(1);
    private static final long OPENING_SECONDS_MAX = 30;

    private final ShardId id;
    private final StoreState state;
    private final BackgroundScrubber scrubbing;
    private final ReplicaRepair repair;
    private final Lock opening = new ReentrantLock();
    private @Nullable GroupMember created;
    private volatile @Nullable GroupMember member;

    /** Creates the replica's directory if it is missing, but opens nothing. */
    LocalReplica(ReplicaSpec spec, long scrubBytesPerSecond, InstantSource wall, Scheduler scheduler) {
        id = spec.id();
        state = new StoreState(id.name(), disk(id, spec.data()), spec.store());
        scrubbing = new BackgroundScrubber(
                id.name(),
                state::store,
                new BackgroundScrubber.ScrubRate(scrubBytesPerSecond, SCRUB_REST),
                wall,
                scheduler::nanoTime,
                state.damage()::report);
        repair = new ReplicaRepair(
                () -> member().filter(GroupMember::isOpen), state.damage(), scheduler, scheduler::nanoTime);
    }

    private static Disk disk(ShardId id, DataDirectory data) {
        try {
            return data.disk(id.filesDirectory(data.path()));
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot open the replicated files in this node's data directory " + data.path() + ": " + e, e);
        }
    }

    /** Opens the Raft member. It registers peer services, so an attempt that follows a failure uses the same one. */
    void open(Supplier<GroupMember> factory, RaftMember.StartupMode mode) throws IOException {
        if (created == null) {
            created = factory.get();
        }
        opening.lock();
        try {
            created.open(mode);
            member = created;
        } finally {
            opening.unlock();
        }
        scrubbing.start();
    }

    Optional<GroupMember> member() {
        return Optional.ofNullable(member);
    }

    /** Returns the files for a new leader. A member can be elected before {@link #open} has made it known. */
    StoreState stateOnceOpen() throws InterruptedException {
        if (opening.tryLock(OPENING_SECONDS_MAX, TimeUnit.SECONDS)) {
            opening.unlock();
        }
        if (member == null) {
            throw new IllegalStateException(
                    "the Raft member of shard " + id.name() + " was elected, but has failed to open");
        }
        return state;
    }

    StoreState state() {
        return state;
    }

    BackgroundScrubber scrubbing() {
        return scrubbing;
    }

    ReplicaRepair repair() {
        return repair;
    }

    /** Closes the replica, so that its files can be deleted and another can take its place. */
    void discard() throws IOException {
        scrubbing.close();
        if (created != null) {
            created.discard();
        }
    }

    /** Transfers leadership if this node is the leader, and stops participating in the Raft group. */
    void close() {
        member().ifPresent(here -> {
            retire(here);
            try {
                here.close();
            } catch (IOException e) {
                LOG.error("Failed to close the Raft member of shard {} cleanly; the shutdown continues", id.name(), e);
            }
        });
        scrubbing.close();
    }

    private static void retire(GroupMember member) {
        try {
            member.retire().get(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Leadership transfer did not complete in time; shutting down anyway");
        }
    }
}
