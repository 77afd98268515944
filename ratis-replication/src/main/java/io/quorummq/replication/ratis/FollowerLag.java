/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.core.thread.Unattended;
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
 * Lets one follower have its entries in batches while the others make the majority: one request and one fsync for many entries.
 *
 * <p>First all get every entry at once, until each has answered a few; the slowest is late from then on. That begins anew when a prompt
 * one is slower than usual, when one comes or goes, and every few seconds. Nothing here bears on what counts as committed.
 */
public final class FollowerLag {
    static final int TRIAL_ANSWERS = 4;

    private static final long CHOICE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final long PATIENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int PATIENCE_IN_USUAL_TIMES = 3;

    private final long lagNanos;
    private final LongSupplier nanoTicker;
    private final List<Follower> followers = new ArrayList<>();
    private @Nullable Follower late;
    private long chosenAt;
    private int handOvers;

    /** @param lag how long entries may gather for the late one; zero: none is late */
    public FollowerLag(Duration lag, LongSupplier nanoTicker) {
        this.lagNanos = lag.toNanos();
        this.nanoTicker = nanoTicker;
    }

    /** None is late until that has ended: the successor needs every entry. */
    public void suspendUntil(CompletionStage<?> handOver) {
        countHandOvers(1);
        Unattended.whenDone(handOver, (done, failure) -> countHandOvers(-1));
    }

    private synchronized void countHandOvers(int more) {
        handOvers += more;
        beginTrial();
    }

    /**
     * A follower with a vote that takes entries as they come.
     *
     * @param wake has its sender ask again how long to wait
     */
    synchronized Follower join(Runnable wake) {
        var follower = new Follower(wake);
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
                && voters > 2
                && followers.size() == voters - 1
                && followers.stream()
                        .allMatch(follower -> follower.answers == TRIAL_ANSWERS && follower.usualNanos < lagNanos)) {
            late = Collections.max(followers, Comparator.comparingLong(follower -> follower.usualNanos));
            chosenAt = now;
        }
    }

    /** What the sender to one follower tells and asks. */
    final class Follower {
        private final Runnable wake;
        private final ArrayDeque<Long> unansweredSince = new ArrayDeque<>();
        private long sentAt;
        private long usualNanos;
        private int answers;

        private Follower(Runnable wake) {
            this.wake = wake;
        }

        /** How long its entries may wait before this is asked again; not positive: they go out now. */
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

        /** A request with entries goes out. */
        void sent() {
            synchronized (FollowerLag.this) {
                sentAt = nanoTicker.getAsLong();
                unansweredSince.addLast(sentAt);
            }
        }

        /**
         * The entries of a request are on its disk.
         *
         * @param voters how many members have a vote, the leader too
         */
        void answered(int voters) {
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

        /** How many requests with entries are under way. */
        int unanswered() {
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
