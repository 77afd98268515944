/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.ShardLeader;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Holds the requests that wait for the leader of one shard, without blocking a thread. Their number is limited, and all
 * of them are woken when the leader changes. A wait is canceled when its client disconnects or the node stops.
 * Each shard gets only its share of the limits, so that an unavailable shard cannot crowd out the others.
 */
final class LeaderWaitList {
    private final ShardLeader leader;
    private final LongPolls bounded;
    private final long bodyMemoryBytes;
    private final IntSupplier shardCount;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final ScheduledExecutorService threads;
    private final Set<Runnable> alarms = ConcurrentHashMap.newKeySet();
    private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);

    LeaderWaitList(
            ShardLeader leader, RequestSettings settings, IntSupplier shardCount, ScheduledExecutorService threads) {
        this.leader = leader;
        this.bounded =
                new LongPolls(() -> Math.max(1, settings.maxWaitingRequests() / shardCount.getAsInt()), "requests");
        this.bodyMemoryBytes = settings.maxBodyMemoryBytes();
        this.shardCount = shardCount;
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
            changed.whenComplete((done, failure) -> wakeAll());
        }
        return change;
    }

    /** Ends all current waits, so that their requests are attempted again. */
    void wakeAll() {
        if (!alarms.isEmpty()) {
            for (var waiting = alarms.iterator(); waiting.hasNext(); ) {
                var alarm = waiting.next();
                waiting.remove();
                alarm.run();
            }
        }
    }

    /**
     * Returns a stage that completes on an executor thread when the given leader change has happened or the timeout has
     * expired. The stage is canceled when the client no longer waits for the response. Throws error 4480/10460 if too
     * many requests are waiting.
     */
    CompletionStage<Void> awaitLeaderChange(
            CompletableFuture<Void> seen, Duration atMost, AuthenticatedRequest request, ClientConnection connection) {
        var bytes = requireMemoryFor(request);
        var sleeper = new CompletableFuture<Void>();
        var counted = bounded.add(sleeper, connection);
        waitingBytes.addAndGet(bytes);
        Runnable alarm = () -> threads.execute(() -> sleeper.complete(null));
        alarms.add(alarm);
        var timer = threads.schedule(alarm, atMost.toMillis() + 1, TimeUnit.MILLISECONDS);
        var over = counted.whenComplete((woken, gone) -> {
            waitingBytes.addAndGet(-bytes);
            alarms.remove(alarm);
            timer.cancel(false);
        });
        if (seen.isDone()) {
            alarm.run();
        }
        return over;
    }

    /** Returns the bytes to count for a request. The share is halved, because a body is larger than its parameters. */
    private long requireMemoryFor(AuthenticatedRequest request) {
        var shards = shardCount.getAsInt();
        if (shards == 1) {
            return 0;
        }
        if (waitingBytes.get() >= bodyMemoryBytes / shards / 2) {
            throw CmqError.INTERFACE_FREQUENCY.naming("too many large requests are waiting");
        }
        return request.encode().length;
    }

    /** Cancels all current waits, and every wait that starts later. */
    void cancelAll() {
        bounded.cancelAll();
    }
}
