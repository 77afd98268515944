/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import io.quorummq.replication.leadership.ReplicaLag;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership from a leader whose wall clock is wrong to a member whose clock is right, because Artemis' own
 * message expiry uses the wall clock.
 *
 * <p>The successor's clock must be well within the limit, so that it has no reason to transfer leadership back. If all
 * clocks are wrong, no member is better and the leader stays. The remaining cases, such as fluctuating clocks and
 * failed transfers, are limited to one attempt per minute.
 */
public final class LeaderClockMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderClockMonitor.class);
    private static final long RIGHT_NANOS_MAX =
            TimeUnit.MILLISECONDS.toNanos(InitialClusterTime.DIFFERENCE_MILLIS_MAX / 2);
    private static final long ATTEMPT_NANOS_MIN = TimeUnit.MINUTES.toNanos(1);
    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(10);
    private static final long LAG_ENTRIES_MAX = 200;
    private static final long SILENCE_MILLIS_MAX = 2_000;

    private final String shard;
    private final ClusterClock clock;
    private final Supplier<List<ReplicaLag>> lags;
    private final LeadershipTransferAction leadership;
    private final LongSupplier nanoTicker;
    private boolean attempted;
    private long attemptedAt;

    /** Transfers leadership to another member. */
    public interface LeadershipTransferAction {
        void to(UUID successor, Duration limit);
    }

    /**
     * Creates the monitor.
     *
     * @param lags supplies the lag of the other members, as this leader knows it
     */
    public LeaderClockMonitor(
            String shard,
            ClusterClock clock,
            Supplier<List<ReplicaLag>> lags,
            LeadershipTransferAction leadership,
            LongSupplier nanoTicker) {
        this.shard = shard;
        this.clock = clock;
        this.lags = lags;
        this.leadership = leadership;
        this.nanoTicker = nanoTicker;
    }

    /**
     * Transfers leadership if this node's clock is wrong. Must be called on the leader with the members' latest
     * responses.
     */
    synchronized void check(Collection<MemberClock> clocks) {
        var ahead = clock.wallAheadMillis();
        if (Math.abs(ahead) <= InitialClusterTime.DIFFERENCE_MILLIS_MAX || attemptedLately()) {
            return;
        }
        successor(clocks, clock.wallOffsetNanos() - TimeUnit.MILLISECONDS.toNanos(ahead), lags.get())
                .ifPresent(successor -> {
                    attempted = true;
                    attemptedAt = nanoTicker.getAsLong();
                    LOG.warn(
                            "Shard {}: the clock of this node is {} ms {} the cluster time, while the"
                                    + " clock of {} is correct; transferring leadership to that node",
                            shard,
                            Math.abs(ahead),
                            ahead > 0 ? "ahead of" : "behind",
                            successor.label());
                    leadership.to(successor.member(), HAND_OVER_MAX);
                });
    }

    private boolean attemptedLately() {
        return attempted && nanoTicker.getAsLong() - attemptedAt < ATTEMPT_NANOS_MIN;
    }

    /**
     * Returns the member with the least lag among those that respond to Raft, have nearly all entries, and have a
     * correct clock.
     *
     * @param clusterOffsetNanos the cluster time, as nanoseconds ahead of this node's monotonic clock
     */
    static Optional<MemberClock> successor(
            Collection<MemberClock> clocks, long clusterOffsetNanos, Collection<ReplicaLag> lags) {
        return lags.stream()
                .filter(lag -> lag.entries() <= LAG_ENTRIES_MAX && lag.silenceMillis() <= SILENCE_MILLIS_MAX)
                .sorted(Comparator.comparingLong(ReplicaLag::entries))
                .flatMap(lag -> clocks.stream().filter(one -> one.member().equals(lag.member())))
                .filter(one -> Math.abs(one.wallOffsetNanos() - clusterOffsetNanos) <= RIGHT_NANOS_MAX)
                .findFirst();
    }
}
