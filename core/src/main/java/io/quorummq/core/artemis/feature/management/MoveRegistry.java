/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.tenant.TenantUsage;
import io.quorummq.core.management.MessageMove;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/**
 * Tracks each tenant's running and recently finished jobs that move messages between queues, during the current
 * leadership term.
 */
final class MoveRegistry {
    /** The maximum number of running moves. Each may hold a page in memory. */
    private static final int RUNNING_MAX = 8;

    /**
     * The maximum number of running moves for each tenant other than the default one, so that no tenant can block the
     * others.
     */
    private static final int RUNNING_OF_TENANT_MAX = 2;

    private static final int ENDED_MAX = 50;
    private static final int UNLISTED_MAX = 256;

    private final Semaphore unlisted = new Semaphore(UNLISTED_MAX);

    /**
     * Keyed by tenant instance rather than name, so that a tenant that reuses the name of a deleted one does not
     * inherit its moves.
     */
    private final Map<TenantUsage, ArrayDeque<RunningMove>> newestFirst = new HashMap<>();

    synchronized void start(RunningMove move, TenantUsage tenant) {
        newestFirst.keySet().removeIf(TenantUsage::isDeleted);
        var own = newestFirst.computeIfAbsent(tenant, first -> new ArrayDeque<>());
        var most = tenant.name().isDefault() ? RUNNING_MAX : RUNNING_OF_TENANT_MAX;
        var ended = own.stream()
                .filter(other -> other.progress().state() != MessageMove.State.RUNNING)
                .toList();
        if (own.size() - ended.size() >= most) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "running moves", most, "fewer moves; wait for one to finish or cancel one");
        }
        ended.stream().skip(ENDED_MAX).forEach(own::remove);
        own.addFirst(move);
        move.runNextBatch();
    }

    /** Runs the move of a single delayed message, whose caller waits for it. It is not listed. */
    CompletionStage<MessageMove> runUnlisted(RunningMove move) {
        if (!unlisted.tryAcquire()) {
            throw CmqError.INTERNAL_ERROR
                    .naming(UNLISTED_MAX + " delayed messages are being changed already, nothing was done")
                    .withKind(ErrorKind.UNAVAILABLE);
        }
        move.runNextBatch();
        return move.ended().whenComplete((_, _) -> unlisted.release());
    }

    synchronized List<RunningMove> of(TenantUsage tenant) {
        return List.copyOf(newestFirst.getOrDefault(tenant, new ArrayDeque<>()));
    }

    synchronized List<RunningMove> all() {
        return newestFirst.values().stream().flatMap(ArrayDeque::stream).toList();
    }
}
