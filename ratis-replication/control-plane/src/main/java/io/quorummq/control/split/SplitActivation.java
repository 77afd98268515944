/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.artemis.split.JournalPruner;
import io.quorummq.core.artemis.split.SplitSide;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a new leader does about a split before it may start an engine. It decides a prepared split, and after a split
 * that is done it deletes the other side's data. Its successor repeats whatever was interrupted.
 */
record SplitActivation(ReplicatedLayout layout, PeerClient peers, SplitEngine engine, Scheduler scheduler) {
    private static final Logger LOG = LoggerFactory.getLogger(SplitActivation.class);

    /** How long the source shard's clients wait for a majority of complete copies. */
    private static final Duration CONFIRMATION_MAX = Duration.ofSeconds(10);

    /** How long a majority waits for the other copies, which spares their nodes a snapshot transfer. */
    private static final Duration MINORITY_MAX = Duration.ofMillis(500);

    private static final Duration POLL_PERIOD = Duration.ofMillis(10);

    /** Longer than a log may go without a commit before it is fenced. */
    private static final Duration COMMIT_MAX = Duration.ofMinutes(5);

    /** Blocks until the files belong to this shard alone, or leadership is lost. */
    void complete(Shard shard, LeaderFiles files) throws Exception {
        var found = SplitRecord.read(files).filter(last -> !last.step().hasEnded());
        if (found.isEmpty()) {
            return;
        }
        var record = found.get();
        var split = record.split();
        // The new shard's record still says "prepared", but that shard exists only because the split is done.
        var isNewShard = shard.number() == split.target();
        if (!isNewShard && record.step() == SplitStep.PREPARED) {
            record = decide(shard, files, record);
            record.write(files);
        }
        if (record.step() == SplitStep.CANCELLED) {
            return;
        }
        if (shard.number() == 0) {
            // This lets the new shard start now instead of after this one.
            var decided = record;
            scheduler.await(
                    layout.update(files, before -> SplitCoordinator.following(before, decided.split(), decided.hash())),
                    COMMIT_MAX);
        }
        var side = new SplitSide(split.tenant(), split.range(), isNewShard);
        var pruner = new JournalPruner(side, split.target(), record.transactions());
        engine.prune(files, pruner);
        record.finished().write(files);
        LOG.info(
                "Shard {} has deleted the data that the split of {} left to the other shard",
                shard.name(),
                split.subject());
    }

    private SplitRecord decide(Shard shard, LeaderFiles files, SplitRecord prepared) throws InterruptedException {
        var split = prepared.split();
        // Followers learn with the next entry that this term has begun. Without one they would wait for a heartbeat.
        shard.running().ifPresent(raft -> BackgroundTasks.whenDone(raft.verify(), (position, failure) -> {}));
        var confirmed = awaitCopies(split, files);
        if (confirmed.isPresent()) {
            LOG.info(
                    "Moving {} from shard {} to shard {}, because a majority has a complete copy",
                    split.subject(),
                    split.source(),
                    split.target());
            return prepared.done(confirmed.get());
        }
        var reason = "fewer than " + split.majority() + " nodes completed their copies within "
                + CONFIRMATION_MAX.toSeconds() + " s";
        if (!files.isFenced()) {
            LOG.warn("Cancelling the split of {} from shard {}: {}", split.subject(), split.source(), reason);
        }
        return SplitRecord.cancelled(split, reason);
    }

    private Optional<String> awaitCopies(ShardSplit split, LeaderFiles files) throws InterruptedException {
        var poll = new CopyPoll(split, peers);
        var deadline = scheduler.nanoTime() + CONFIRMATION_MAX.toNanos();
        var confirmed = Optional.<String>empty();
        while (!files.isFenced() && scheduler.nanoTime() - deadline < 0) {
            poll.refresh();
            scheduler.sleep(POLL_PERIOD);
            var isAnyPending = poll.isAnyPending();
            var now = poll.confirmedHash();
            if (now.isPresent()) {
                if (!isAnyPending) {
                    return now;
                }
                if (confirmed.isEmpty()) {
                    deadline = scheduler.nanoTime() + MINORITY_MAX.toNanos();
                }
                confirmed = now;
            }
        }
        return confirmed;
    }
}
