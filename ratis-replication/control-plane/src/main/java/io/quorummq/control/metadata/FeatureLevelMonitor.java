/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the cluster's feature level, the version of the data formats that all nodes can read, while this node is the
 * leader. It raises the level as soon as every node supports a higher one and every shard serves, so that an
 * upgrade that cannot load a shard can be rolled back. It also warns about nodes that are too old for the current level.
 */
public final class FeatureLevelMonitor implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelMonitor.class);
    /** The number of checks between two polls of the other nodes when the level cannot be raised any further. */
    private static final int LOOKS_BETWEEN_QUESTIONS = 10;

    private final ReplicatedFeatureLevel level;
    private final Supplier<Optional<IntFunction<CompletableFuture<Void>>>> leading;
    private final Supplier<CompletableFuture<ClusterStatus>> status;
    private CompletableFuture<Void> asked = CompletableFuture.completedFuture(null);
    private volatile Optional<String> trouble = Optional.empty();
    private int looks;

    /**
     * Creates the monitor.
     *
     * @param leading supplies a function that raises the level; empty while this node is not the leader
     * @param status queries the status of every replica of every shard
     */
    public FeatureLevelMonitor(
            ReplicatedFeatureLevel level,
            Supplier<Optional<IntFunction<CompletableFuture<Void>>>> leading,
            Supplier<CompletableFuture<ClusterStatus>> status) {
        this.level = level;
        this.leading = leading;
        this.status = status;
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("check feature level", this::check));
    }

    /** Works like {@link #check}, and waits for the outcome. Must be called before the periodic tasks start. */
    public void checkAndWait() {
        check();
        asked.join();
    }

    /** Checks whether the level can be raised. */
    public void check() {
        var raise = leading.get();
        if (raise.isEmpty() || !asked.isDone()) {
            return;
        }
        if (!level.allows(level.maxSupported()) || looks++ % LOOKS_BETWEEN_QUESTIONS == 0) {
            asked = status.get()
                    .thenCompose(now -> raiseIfPossible(now, raise.get()))
                    .exceptionally(failure -> {
                        LOG.debug("Failed to check or raise the feature level; it remains unchanged", failure);
                        return null;
                    });
        }
    }

    /**
     * Raises the level if all nodes support a higher one. A node that was downgraded after it reported its level, or
     * that is joining at this moment, may be too old for the new level. It can still be a follower, but never becomes
     * the leader.
     */
    private CompletableFuture<Void> raiseIfPossible(ClusterStatus now, IntFunction<CompletableFuture<Void>> raise) {
        var levels = now.levels();
        logIfChanged(levels.incompatibilityWarning());
        var possible = levels.highestCommonLevel();
        if (level.allows(possible) || !now.awaitedShards().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return raise.apply(possible)
                .thenRun(() ->
                        LOG.info("Raised the cluster's feature level to {}, which every node supports", possible));
    }

    private void logIfChanged(Optional<String> now) {
        now.filter(words -> !trouble.equals(now)).ifPresent(LOG::warn);
        trouble = now;
    }
}
