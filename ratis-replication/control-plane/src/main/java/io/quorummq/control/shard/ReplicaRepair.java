/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.state.KnownDamage;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs corrupt files of this replica by fetching data from another node. Repairs run only while this node is not the
 * leader.
 */
final class ReplicaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

    private final Supplier<Optional<GroupMember>> running;
    private final KnownDamage damage;
    private final Executor threads;
    private final LongSupplier nanoTicker;
    private boolean busy;
    private Optional<Long> failedAt = Optional.empty();

    /**
     * Creates the repair task.
     *
     * @param running supplies this node's Raft member while it is open
     */
    ReplicaRepair(
            Supplier<Optional<GroupMember>> running, KnownDamage damage, Executor threads, LongSupplier nanoTicker) {
        this.running = running;
        this.damage = damage;
        this.threads = threads;
        this.nanoTicker = nanoTicker;
    }

    /** Returns a description of the known corruption, or empty if none is known. */
    Optional<String> problem() {
        var places = damage.locations();
        return places.isEmpty()
                ? Optional.empty()
                : Optional.of("damaged, serves nobody: "
                        + places.stream().map(String::valueOf).collect(Collectors.joining(", ")));
    }

    /**
     * Starts a repair if one is needed. Must be called periodically. A leader with corrupt files first steps down on
     * its own.
     */
    synchronized void repairIfNeeded() {
        var paused = failedAt.filter(at -> nanoTicker.getAsLong() - at < PAUSE_NANOS);
        if (busy || paused.isPresent() || damage.locations().isEmpty()) {
            return;
        }
        running.get()
                .filter(member -> !member.isReceivingSnapshot()
                        && !member.status().leads()
                        && member.membership().members().size() > 1)
                .ifPresent(this::begin);
    }

    private void begin(GroupMember member) {
        busy = true;
        LOG.warn(
                "Repairing this replica with data from another node; its state is: {}",
                problem().orElse("sound"));
        threads.execute(() -> perform(member));
    }

    private void perform(GroupMember member) {
        try {
            BackgroundTasks.whenDone(member.repair(LIMIT), (done, failure) -> {
                if (failure == null) {
                    LOG.info("This replica's files have been repaired");
                    onFinished(false);
                } else {
                    LOG.warn("Failed to repair this replica; will retry later: {}", failure.getMessage());
                    onFinished(true);
                }
            });
        } catch (IOException | RuntimeException e) {
            LOG.warn("Failed to repair this replica; will retry later", e);
            onFinished(true);
        }
    }

    private synchronized void onFinished(boolean failed) {
        busy = false;
        failedAt = failed ? Optional.of(nanoTicker.getAsLong()) : Optional.empty();
    }
}
