/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.snapshot.RetainedLog;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Tells a leader how much room its followers have. Without that, producers could fill the disks of a majority while the leader's
 * own has room, and leave none for consuming.
 */
final class MemberDisks {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    /** An upper limit on the rate at which a follower's disk fills. */
    private static final long BYTES_PER_SECOND_MAX = 1L << 30;

    private final UUID self;
    private final Function<Member, CompletableFuture<RetainedLog>> ask;
    private final LongSupplier nanoTicker;
    private final Map<UUID, Report> reports = new ConcurrentHashMap<>();
    private volatile List<Member> followers = List.of();

    /** A response, or a request that is running or has failed. */
    private record Report(Optional<Long> spareBytes, long renewAt) {}

    MemberDisks(UUID self, Function<Member, CompletableFuture<RetainedLog>> ask, LongSupplier nanoTicker) {
        this.self = self;
        this.ask = ask;
        this.nanoTicker = nanoTicker;
    }

    /** Asks the members that could have run out of room since their last response. A follower passes no members. */
    void poll(List<Member> members) {
        followers = members.stream().filter(member -> !member.id().equals(self)).toList();
        reports.keySet().retainAll(followers.stream().map(Member::id).toList());
        for (var follower : followers) {
            var last = reports.get(follower.id());
            if (last == null || nanoTicker.getAsLong() - last.renewAt() >= 0) {
                report(follower, spareBytesOf(follower), PAUSE_MAX);
                BackgroundTasks.whenDone(ask.apply(follower), (log, failure) -> {
                    if (failure != null) {
                        report(follower, Optional.empty(), Duration.ofSeconds(1));
                    } else {
                        var seconds = Math.min(PAUSE_MAX.toSeconds(), log.spareBytes() / BYTES_PER_SECOND_MAX);
                        report(follower, Optional.of(log.spareBytes()), Duration.ofSeconds(seconds));
                    }
                });
            }
        }
    }

    private void report(Member follower, Optional<Long> spareBytes, Duration validity) {
        reports.put(follower.id(), new Report(spareBytes, nanoTicker.getAsLong() + validity.toNanos()));
    }

    private Optional<Long> spareBytesOf(Member follower) {
        return Optional.ofNullable(reports.get(follower.id())).flatMap(Report::spareBytes);
    }

    /** Returns whether a write can be committed only with a follower that is below its {@code min-disk-free}. */
    boolean isMajorityFull() {
        return followers.stream().anyMatch(follower -> spareBytesOf(follower).equals(Optional.of(0L)))
                && !isMajority(1 + withMoreThan(0).size());
    }

    /** Returns the most current follower of those with more than the spare bytes, if they are a majority. */
    Optional<UUID> successor(List<ReplicaLag> lags, long spareBytes) {
        var roomy = withMoreThan(spareBytes).stream().map(Member::id).toList();
        return lags.stream()
                .filter(lag -> isMajority(roomy.size()) && roomy.contains(lag.member()))
                .min(Comparator.comparingLong(ReplicaLag::entries))
                .map(ReplicaLag::member);
    }

    private List<Member> withMoreThan(long spareBytes) {
        return followers.stream()
                .filter(follower -> spareBytesOf(follower).orElse(0L) > spareBytes)
                .toList();
    }

    private boolean isMajority(int count) {
        return 2 * count > followers.size() + 1;
    }
}
