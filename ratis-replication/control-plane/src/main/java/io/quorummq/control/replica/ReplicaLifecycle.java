/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.replica;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.layout.ShardRecovery;
import io.quorummq.control.placement.MoveExecutor;
import io.quorummq.control.shard.ReplicaMarker;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, opens and deletes this node's replica of one data shard. A replica is created only for a founder, as the target
 * of a move or by a recovery, and deleted only when the shard's leader has confirmed that it has left. Not thread-safe.
 */
final class ReplicaLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLifecycle.class);

    /** The pause between questions about a replica that the layout still lists. Each costs a log entry in shard 0. */
    private static final Duration QUESTION_PAUSE = Duration.ofSeconds(5);

    private static final Duration RECOVERY_PAUSE = Duration.ofSeconds(30);

    private final ManagedReplica replica;
    private final Shard shard;

    private final ReplicaContext shared;
    private final Runnable wake;
    private final Path directory;
    private volatile ReplicaMarker marker;
    private @Nullable CompletableFuture<Boolean> question;
    private volatile boolean isSuspended;
    private @Nullable ShardRecovery failedRecovery;
    private long askedAt;

    /**
     * Gives the shard the replica that this node already has, or has to found.
     *
     * @param wake schedules a call of {@link #advance}
     */
    ReplicaLifecycle(ManagedReplica replica, ReplicaContext shared, Runnable wake) throws IOException {
        this.replica = replica;

        this.shared = shared;
        this.wake = wake;
        shard = replica.shard();
        directory = shard.id().directory(shared.data().path());
        askedAt = shared.scheduler().nanoTime();
        marker = ReplicaMarker.read(shared.data(), shard.number());
        if (marker.state() == ReplicaMarker.State.LEFT) {
            shared.data().delete(directory);
        } else if (!isAbandoned() && beginsWithReplica()) {
            replica.create();
        }
    }

    private boolean beginsWithReplica() {
        if (marker.state() == ReplicaMarker.State.NEW) {
            return includesSelf(listed().founders());
        }

        // A single node has nothing to rebuild from, and fails to open the replica instead.
        if (marker.state() == ReplicaMarker.State.STARTED
                && !shared.data().exists(directory)
                && !shared.identity().others().isEmpty()) {
            LOG.error(
                    "{} is missing. The replica of shard {} will be rebuilt from the others", directory, shard.name());
            return false;
        }
        return true;
    }

    /** Returns whether the shard has been recovered since this node got its replica, if it has one. */
    private boolean isAbandoned() {
        return marker.isBefore(listed().generation());
    }

    private boolean includesSelf(List<Member> nodes) {
        var self = shared.identity().self().id();
        return nodes.stream().anyMatch(member -> member.id().equals(self));
    }

    private Layout.DataShard listed() {
        return shared.layout().current().dataShard(shard.number());
    }

    ManagedReplica replica() {
        return replica;
    }

    /** Returns the UUID of the current or last replica. May be called on any thread. */
    UUID id() {
        return marker.replica().orElseGet(() -> shared.identity().self().id());
    }

    /** Returns the UUID of the replica that the shard's move gives to this node, if it does. */
    private Optional<UUID> arriving() {
        return listed().move()
                .filter(move -> move.isTo(shared.identity().self().id()))
                .map(ReplicaMove::replica);
    }

    /** Returns whether {@link #advance} may have work. May be called on any thread. */
    boolean needsAttention() {
        return isAbandoned()
                || (shard.hasReplica()
                        ? shard.member().isEmpty() || isSuspended || mayHaveLeft()
                        : arriving().isPresent());
    }

    private boolean mayHaveLeft() {
        return !arriving().equals(Optional.of(id()))
                && (!shard.isListed()
                        || shard.voterView().filter(GroupView::hasLeader).isEmpty());
    }

    /** Takes the next step, and returns the founders of the shard if this node has just founded it. */
    List<Member> advance(Runnable beforeOpening) throws IOException {
        if (isAbandoned() && !tryToRecover(listed().recovery().orElseThrow())) {
            return List.of();
        }
        if (shard.hasReplica() && mayHaveLeft()) {
            deleteIfLeft();
        }
        if (isSuspended && (shard.isListed() || arriving().equals(Optional.of(id())))) {
            // The copy became a member just as its move was aborted, or this node's layout was outdated.
            isSuspended = false;
            if (shard.running().isEmpty()) {
                shard.raft().open(RaftMember.StartupMode.RESTART);
            }
        }
        var arriving = arriving();
        if (!shard.hasReplica() && arriving.isPresent() && !arriving.equals(marker.replica())) {
            create(arriving.get());
        }
        if (shard.hasReplica() && shard.member().isEmpty()) {
            beforeOpening.run();
            return open();
        }
        return List.of();
    }

    /** A failure must not keep the node from starting, because the operator may have to choose other files. */
    private boolean tryToRecover(ShardRecovery recovery) {
        var now = shared.scheduler().nanoTime();
        if (recovery.equals(failedRecovery) && now - askedAt < RECOVERY_PAUSE.toNanos()) {
            return false;
        }
        try {
            recover(recovery);
            return true;
        } catch (IOException e) {
            LOG.error(
                    "Failed to recover shard {}: {}. Will retry in {} s, unless 'quorummq shard recover' is given other files",
                    shard.name(),
                    FileFailure.text(e),
                    RECOVERY_PAUSE.toSeconds());
            failedRecovery = recovery;
            askedAt = shared.scheduler().nanoTime();
            return false;
        }
    }

    private void recover(ShardRecovery recovery) throws IOException {
        if (shard.hasReplica()) {
            shard.discardReplica();
        }
        isSuspended = false;
        question = null;
        var files = new RecoveredFiles(shared.data(), shard, recovery);
        files.abandon();
        var next = new ReplicaMarker(ReplicaMarker.State.LEFT, marker.replica(), recovery.generation());
        if (recovery.node().equals(shared.identity().self().id())) {
            // After a crash, the node may start with an older layout, and must not take an unfinished copy for its
            // replica.
            mark(ReplicaMarker.State.LEFT);
            files.rebuild();
            next = new ReplicaMarker(
                    ReplicaMarker.State.RECOVERED,
                    Optional.of(recovery.founder().id()),
                    recovery.generation());
        }
        next.write(shared.data(), shard.number());
        marker = next;
        if (next.state() == ReplicaMarker.State.RECOVERED) {
            replica.create();
        }
    }

    private void create(UUID id) throws IOException {
        var joining = new ReplicaMarker(ReplicaMarker.State.JOINING, Optional.of(id), listed().generation());
        shared.data().delete(directory);
        joining.write(shared.data(), shard.number());
        replica.create();
        marker = joining;
    }

    private List<Member> open() throws IOException {
        var state = marker.state();
        if (state == ReplicaMarker.State.STARTED) {
            replica.open(id(), List.of(), RaftMember.StartupMode.RESTART);
            return List.of();
        }
        if (state == ReplicaMarker.State.RECOVERED) {
            var self = shared.identity().self();
            replica.open(
                    id(),
                    List.of(new Member(id(), self.label(), self.host(), self.port())),
                    RaftMember.StartupMode.FIRST_START);
            mark(ReplicaMarker.State.STARTED);
            return List.of();
        }
        // The founders in a restored layout are the members of the cluster that was backed up.
        var founders = state == ReplicaMarker.State.RESTORED ? shared.identity().initialMembers() : listed().founders();
        var founds = state != ReplicaMarker.State.JOINING
                && includesSelf(founders)
                && (state == ReplicaMarker.State.RESTORED || shared.splits().provideInitialFiles(shard));
        if (founds) {
            replica.open(id(), founders, RaftMember.StartupMode.FIRST_START);
        } else {
            replica.open(id(), List.of(), RaftMember.StartupMode.JOINING);
        }
        mark(ReplicaMarker.State.STARTED);
        LOG.info("Opened a new replica of shard {}, listening on {}", shard.name(), shard.address());
        return founds ? founders : List.of();
    }

    private void mark(ReplicaMarker.State state) {
        marker.at(state).write(shared.data(), shard.number());
        marker = marker.at(state);
    }

    private void deleteIfLeft() throws IOException {
        var asked = question;
        if (asked == null) {
            stopAbortedCopy();
            ask();
        } else if (asked.isDone()) {
            question = null;
            if (!asked.isCompletedExceptionally() && asked.join()) {
                delete();
            }
        }
    }

    /** Raft keeps feeding a joining replica for as long as it responds, even after its move was aborted. */
    private void stopAbortedCopy() throws IOException {
        var joining = shard.member().filter(member -> member.part() == RaftMember.Participation.JOINING);
        if (joining.isPresent() && !shard.isListed() && marker.replica().isPresent()) {
            joining.get().close();
            isSuspended = true;
        }
    }

    private void ask() {
        var now = shared.scheduler().nanoTime();
        var pause = shard.isListed() ? QUESTION_PAUSE : QUESTION_PAUSE.dividedBy(10);
        var leader = shard.reportedLeader();
        if (leader.isPresent() && now - askedAt >= pause.toNanos()) {
            askedAt = now;
            var asked = MoveExecutor.askWhetherLeft(shared.peers(), leader.get(), id(), listed().generation());
            question = asked;
            BackgroundTasks.whenDone(asked, (hasLeft, failure) -> wake.run());
        }
    }

    private void delete() throws IOException {
        mark(ReplicaMarker.State.LEFT);
        isSuspended = false;
        shard.discardReplica();
        shared.data().delete(directory);
        LOG.info("Deleted this node's replica of shard {}, which is no longer a member of it", shard.name());
    }
}
