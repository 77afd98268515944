/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.queue.ShardLeader;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Holds the requests that wait for a leader to be elected, without blocking a thread. Their number is limited, and all
 * of them are woken when the leader changes. A wait is canceled when its client disconnects or the node stops.
 */
final class LeaderWaitList {
    private final ShardLeader leader;
    private final LongPolls bounded;
    private final ScheduledExecutorService threads;
    private final Set<Runnable> alarms = ConcurrentHashMap.newKeySet();
    private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);

    LeaderWaitList(ShardLeader leader, int most, ScheduledExecutorService threads) {
        this.leader = leader;
        this.bounded = new LongPolls(most, "requests");
        this.threads = threads;
    }

    int waiting() {
        return bounded.waiting();
    }

    /**
     * Returns a future that completes at the next leader change. Call this before checking which node is the leader, so
     * that no change is missed.
     */
    synchronized CompletableFuture<Void> nextLeaderChange() {
        if (change.isDone()) {
            // All waiting requests share one callback. A callback per request would accumulate in a future that may
            // stay incomplete for a long time.
            change = leader.nextLeaderChange();
            CompletionStage<Void> changed = change;
            changed.whenComplete((done, failure) -> alarms.forEach(Runnable::run));
        }
        return change;
    }

    /**
     * Returns a stage that completes on an executor thread when the given leader change has happened or the timeout has
     * expired. The stage is canceled when the client no longer waits for the response. Throws error 4480/10460 if too
     * many requests are waiting.
     */
    CompletionStage<Void> awaitLeaderChange(
            CompletableFuture<Void> seen, Duration atMost, ClientConnection connection) {
        var sleeper = new CompletableFuture<Void>();
        var counted = bounded.add(sleeper, connection);
        Runnable alarm = () -> threads.execute(() -> sleeper.complete(null));
        alarms.add(alarm);
        var timer = threads.schedule(alarm, atMost.toMillis() + 1, TimeUnit.MILLISECONDS);
        var over = counted.whenComplete((woken, gone) -> {
            alarms.remove(alarm);
            timer.cancel(false);
        });
        if (seen.isDone()) {
            alarm.run();
        }
        return over;
    }

    /** Cancels all current waits, and every wait that starts later. */
    void cancelAll() {
        bounded.cancelAll();
    }
}
