/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.cluster.ClusterStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** While this node leads: raises the cluster's level as soon as every node can do more, and tells of nodes that are too old for it. */
final class LevelWatch {
    private static final Logger LOG = LoggerFactory.getLogger(LevelWatch.class);
    /** Where there is nothing to raise, the others are asked at every so manieth look. */
    private static final int LOOKS_BETWEEN_QUESTIONS = 10;

    private final ClusterLevel level;
    private final Supplier<Optional<IntFunction<CompletableFuture<Void>>>> leading;
    private final Supplier<CompletableFuture<ClusterStatus>> status;
    private CompletableFuture<Void> asked = CompletableFuture.completedFuture(null);
    private volatile Optional<String> trouble = Optional.empty();
    private int looks;

    /**
     * @param leading puts a level in force; empty while this node does not lead
     * @param status asks every node how it is
     */
    LevelWatch(
            ClusterLevel level,
            Supplier<Optional<IntFunction<CompletableFuture<Void>>>> leading,
            Supplier<CompletableFuture<ClusterStatus>> status) {
        this.level = level;
        this.leading = leading;
        this.status = status;
    }

    /** To be called now and then, on every node. */
    void look() {
        var raise = leading.get();
        if (raise.isEmpty() || !asked.isDone()) {
            return;
        }
        if (!level.allows(level.able()) || looks++ % LOOKS_BETWEEN_QUESTIONS == 0) {
            asked = status.get().thenCompose(now -> follow(now, raise.get())).exceptionally(failure -> {
                LOG.debug("Failed to check or raise the feature level; it remains unchanged", failure);
                return null;
            });
        }
    }

    /** One that was asked and is older by now, or joins at this moment, is too old from then on: it follows, and never leads. */
    private CompletableFuture<Void> follow(ClusterStatus now, IntFunction<CompletableFuture<Void>> raise) {
        var levels = now.levels();
        tell(levels.trouble());
        var possible = levels.possible();
        if (level.allows(possible)) {
            return CompletableFuture.completedFuture(null);
        }
        return raise.apply(possible)
                .thenRun(() ->
                        LOG.info("Raised the cluster's feature level to {}, which every node supports", possible));
    }

    private void tell(Optional<String> now) {
        now.filter(words -> !trouble.equals(now)).ifPresent(LOG::warn);
        trouble = now;
    }
}
