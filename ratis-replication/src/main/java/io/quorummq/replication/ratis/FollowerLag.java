/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one follower receive its entries in batches while the others form the majority, so that many entries share one
 * request and one fsync.
 *
 * <p>In a trial phase, all followers receive every entry immediately until each has responded a few times. The slowest
 * one then becomes the lagging follower. The trial restarts when a prompt follower is slower than usual, when a
 * follower joins or leaves, and every few seconds. This class has no effect on what counts as committed.
 */
public final class FollowerLag {
    static final int TRIAL_ANSWERS = 4;

    private static final long CHOICE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final long PATIENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int PATIENCE_IN_USUAL_TIMES = 3;

    private final long lagNanos;
    private final int copies;
    private final LongSupplier nanoTicker;
    private final List<FollowerPacing> followers = new ArrayList<>();
    private @Nullable FollowerPacing late;
    private long chosenAt;
    private int handOvers;

    /**
     * Creates an instance.
     *
     * @param lag how long entries may be batched for the lagging follower; zero disables batching
     * @param copies the number of copies for which a write waits at least, none of which may lag
     */
    public FollowerLag(Duration lag, int copies, LongSupplier nanoTicker) {
        this.copies = copies;
        this.lagNanos = lag.toNanos();
        this.nanoTicker = nanoTicker;
    }

    /** Suspends batching until the given leadership transfer has ended, because the successor needs every entry. */
    public void suspendUntil(CompletionStage<?> handOver) {
        countHandOvers(1);
        BackgroundTasks.whenDone(handOver, (done, failure) -> countHandOvers(-1));
    }

    private synchronized void countHandOvers(int more) {
        handOvers += more;
        beginTrial();
    }

    /**
     * Registers a voting follower that is receiving entries as they arrive.
     *
     * @param wake makes the follower's log appender ask again how long to wait
     */
    synchronized FollowerPacing join(Runnable wake) {
        var follower = new FollowerPacing(wake);
        followers.add(follower);
        beginTrial();
        return follower;
    }

    private void beginTrial() {
        followers.forEach(follower -> follower.answers = 0);
        if (late != null) {
            late.wake.run();
            late = null;
        }
    }

    private void choose(int voters, long now) {
        if (handOvers == 0
                && voters > copies
                && followers.size() == voters - 1
                && followers.stream()
                        .allMatch(follower -> follower.answers == TRIAL_ANSWERS && follower.usualNanos < lagNanos)) {
            late = Collections.max(followers, Comparator.comparingLong(follower -> follower.usualNanos));
            chosenAt = now;
        }
    }

    /** The state of one follower, which its log appender updates and queries. */
    final class FollowerPacing {
        private final Runnable wake;
        private final ArrayDeque<Long> unansweredSince = new ArrayDeque<>();
        private long sentAt;
        private long usualNanos;
        private int answers;

        private FollowerPacing(Runnable wake) {
            this.wake = wake;
        }

        /**
         * Returns how long the follower's entries may be held before this method is called again. If the result is not
         * positive, they are sent now.
         */
        long holdNanos() {
            synchronized (FollowerLag.this) {
                if (late != this) {
                    return 0;
                }
                var now = nanoTicker.getAsLong();
                var trust = chosenAt + CHOICE_NANOS_MAX - now;
                for (var other : followers) {
                    trust = other == this ? trust : Math.min(trust, other.patienceNanosLeft(now));
                }
                if (trust <= 0) {
                    beginTrial();
                }
                return Math.min(trust, sentAt + lagNanos - now);
            }
        }

        private long patienceNanosLeft(long now) {
            var since = unansweredSince.peekFirst();
            return Math.max(PATIENCE_NANOS_MIN, PATIENCE_IN_USUAL_TIMES * usualNanos)
                    - (since == null ? 0 : now - since);
        }

        /** Records that a request with entries is being sent. */
        void sent() {
            synchronized (FollowerLag.this) {
                sentAt = nanoTicker.getAsLong();
                unansweredSince.addLast(sentAt);
            }
        }

        /**
         * Records that the entries of a request are on the follower's disk.
         *
         * @param voters the number of voting members, including the leader
         */
        void acknowledged(int voters) {
            synchronized (FollowerLag.this) {
                var now = nanoTicker.getAsLong();
                answers = Math.min(answers + 1, TRIAL_ANSWERS);
                usualNanos += (now - unansweredSince.removeFirst() - usualNanos) / answers;
                if (late == null) {
                    choose(voters, now);
                } else if (followers.size() != voters - 1) {
                    beginTrial();
                }
            }
        }

        /** Returns the number of requests with entries that are in flight. */
        int inFlightCount() {
            synchronized (FollowerLag.this) {
                return unansweredSince.size();
            }
        }

        void leave() {
            synchronized (FollowerLag.this) {
                followers.remove(this);
                beginTrial();
            }
        }
    }
}
