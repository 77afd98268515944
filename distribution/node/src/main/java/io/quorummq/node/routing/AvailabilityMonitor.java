/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.routing;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.DaemonThreadFactory;
import io.quorummq.node.shard.Shard;
import io.quorummq.replication.consensus.RaftMember;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** Observes a shard on a dedicated thread, and keeps the node's readiness up to date. */
public final class AvailabilityMonitor implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofMillis(100);

    private final Shard shard;
    private final Readiness readiness;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DaemonThreadFactory("availability"));
    private volatile boolean isReady;

    public AvailabilityMonitor(Shard shard, LongSupplier nanoTicker) {
        this.shard = shard;
        readiness = new Readiness(nanoTicker);
    }

    /** Starts observing. A node that is already serving is ready when this method returns. */
    public void start() {
        update();
        BackgroundTasks.every(timer, PERIOD, this::update);
    }

    private synchronized void update() {
        var member = shard.member();
        readiness.update(
                member.flatMap(RaftMember::view),
                shard.serving().isPresent(),
                member.filter(RaftMember::isReceivingSnapshot).isPresent());
        isReady = readiness.isReady();
    }

    /** Returns whether this node has caught up and is in contact with a majority. Does not block. */
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
