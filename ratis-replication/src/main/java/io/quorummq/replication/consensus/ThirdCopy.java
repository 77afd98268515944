/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the confirmations of a group of three until all members have the entry, so that any survivor has everything.
 * While one member is down or slow, the group confirms with two copies, because it would otherwise stop at every restart.
 */
final class ThirdCopy {
    private static final Logger LOG = LoggerFactory.getLogger(ThirdCopy.class);

    /** How long a member must keep up before writes wait for it again. */
    static final Duration PROBATION = Duration.ofSeconds(10);

    private final String shard;
    private final Duration waitMax;
    private final Group group;
    private final LongSupplier nanoTicker;
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
    private volatile boolean isMissing;
    private long lateAt;
    private @Nullable Wait probe;

    /** The Raft group, as this node sees it. */
    interface Group {
        /** Returns the number of voters. Any majority of more than three has three copies. */
        int size();

        boolean isLeader();

        long committedIndex();

        /** Completes when every member has fsynced an entry. Fails when the leadership ends, or after ten seconds. */
        CompletableFuture<Void> onAllMembers(long index);
    }

    private record Wait(long begun, CompletableFuture<Void> end) {}

    ThirdCopy(String shard, Duration waitMax, Group group, LongSupplier nanoTicker) {
        this.shard = shard;
        this.waitMax = waitMax;
        this.group = group;
        this.nanoTicker = nanoTicker;
    }

    /** Returns whether a committed entry must {@linkplain #await wait}. */
    boolean isAwaited() {
        return !waitMax.isZero() && !isMissing && group.size() == 3;
    }

    /** Returns a future that completes when a committed entry may be confirmed. */
    CompletableFuture<Void> await(long index) {
        var wait = new Wait(nanoTicker.getAsLong(), group.onAllMembers(index).copy());
        waits.add(wait);
        return wait.end();
    }

    /** Returns whether this leader confirms writes with two copies although three are wanted. */
    boolean isMissing() {
        return isMissing || (!waitMax.isZero() && group.size() == 2 && group.isLeader());
    }

    /** Must be called several times a second, from one thread. */
    void tick() {
        var now = nanoTicker.getAsLong();
        waits.removeIf(wait -> wait.end().isDone());
        if (isMissing) {
            probe(now);
        } else if (waits.stream().anyMatch(wait -> isLate(wait, now)) && group.isLeader()) {
            LOG.warn(
                    "Shard {}: a replica has not stored a write within {} ms. Confirming writes with two copies until it keeps up",
                    shard,
                    waitMax.toMillis());
            isMissing = true;
            lateAt = now;
            probe = null;
        }
        if (isMissing) {
            waits.forEach(wait -> wait.end().complete(null));
        }
    }

    private boolean isLate(Wait wait, long now) {
        return !wait.end().isDone() && now - wait.begun() >= waitMax.toNanos();
    }

    private void probe(long now) {
        var last = probe;
        if (last != null && (isLate(last, now) || last.end().isCompletedExceptionally())) {
            lateAt = now;
        }
        if (!group.isLeader() || group.size() != 3) {
            isMissing = false;
        } else if (now - lateAt >= PROBATION.toNanos()) {
            LOG.info("Shard {}: confirming writes with three copies again", shard);
            isMissing = false;
        } else if (last == null || last.end().isDone()) {
            probe = new Wait(now, group.onAllMembers(group.committedIndex()));
        }
    }
}
