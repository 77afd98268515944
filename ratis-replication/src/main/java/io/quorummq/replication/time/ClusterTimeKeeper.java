/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the cluster time on the leader. It determines the time before the leader starts serving, announces it to
 * the other members every two seconds, and slews it toward the wall clocks that they report.
 */
public final class ClusterTimeKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTimeKeeper.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);
    /**
     * The timeout for a member's response. A member that is slower or is powered off is ignored in that round, and a leader that does
     * not know the time starts serving this much later.
     */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final Duration SILENT_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration WARNING_PERIOD = Duration.ofMinutes(1);

    private final String shard;
    private final UUID self;
    private final ClusterClock clock;
    private final Supplier<List<Member>> members;
    private final PeerClient peers;
    private final LeaderClockMonitor wrongClock;
    private final LongSupplier nanoTicker;

    private @Nullable Leadership leadership;
    private @Nullable CompletableFuture<List<MemberClock>> asking;
    private long askedAt;
    private long unsettledTerm;

    public ClusterTimeKeeper(
            String shard,
            UUID self,
            ClusterClock clock,
            Supplier<List<Member>> members,
            PeerClient peers,
            LeaderClockMonitor wrongClock,
            LongSupplier nanoTicker) {
        this.shard = shard;
        this.self = self;
        this.clock = clock;
        this.members = members;
        this.peers = peers;
        this.wrongClock = wrongClock;
        this.nanoTicker = nanoTicker;
    }

    /**
     * Establishes the time for a new leadership. Must be called before the leader's first entry is written. It waits
     * for responses only if this process does not know the time, and then until a majority or a member that knows it has
     * responded. The log's last time would be followed by a jump, which would cut short the leases and delays that began
     * before it. A leader that is deposed in the meantime changes only its own clock, which the next leader corrects.
     */
    void begin(Leadership begun) throws InterruptedException {
        var warnAt = nanoTicker.getAsLong() + SILENT_WAIT_MAX.toNanos();
        while (!clock.isRunning() && !begun.log().isFenced()) {
            var all = members.get();
            var clocks = new ClockResponses(all, new ClockCall.ClockQuery(begun.term(), false, 0)).awaitEnoughToBegin();
            if (settle(begun, all.size(), clocks)) {
                break;
            }
            if (nanoTicker.getAsLong() - warnAt >= 0) {
                warnAt = nanoTicker.getAsLong() + WARNING_PERIOD.toNanos();
                LOG.warn(
                        "Shard {}: the new leader does not serve until a majority of its {} members has told the time. So far, only {} did",
                        shard,
                        all.size(),
                        clocks.stream().map(MemberClock::label).toList());
            }
            Poller.SYSTEM.sleep(RETRY_PAUSE);
        }
        synchronized (this) {
            leadership = begun;
            asking = null;
            askedAt = nanoTicker.getAsLong() - PERIOD_NANOS;
        }
    }

    /**
     * Queries the members' clocks if this node is the leader and a query is due. Must be called periodically on every
     * node. Never blocks.
     */
    public void tick() {
        Leadership now;
        CompletableFuture<List<MemberClock>> answers;
        List<Member> all;
        synchronized (this) {
            now = leadership;
            if (now == null
                    || nanoTicker.getAsLong() - askedAt < PERIOD_NANOS
                    || (asking != null && !asking.isDone())) {
                return;
            }
            if (now.log().isFenced()) {
                leadership = null;
                return;
            }
            askedAt = nanoTicker.getAsLong();
            all = members.get();
            answers = new ClockResponses(all, new ClockCall.ClockQuery(now.term(), clock.isRunning(), clock.millis()))
                    .all();
            asking = answers;
        }
        answers.thenAccept(clocks -> conclude(now, all.size(), clocks)).exceptionally(failure -> {
            LOG.error(
                    "Shard {}: failed to compare the clocks of the members, so the cluster time was not adjusted in this round",
                    shard,
                    failure);
            return null;
        });
    }

    private void conclude(Leadership asked, int size, List<MemberClock> clocks) {
        if (asked.log().isFenced()) {
            return;
        }
        if (!clock.isRunning()) {
            settle(asked, size, clocks);
        }
        if (clock.isRunning() && clocks.size() > size / 2) {
            clock.slewToward(MemberClock.medianRange(clocks));
            wrongClock.check(clocks);
        }
    }

    /** Returns whether the responses were enough to tell the time. */
    private synchronized boolean settle(Leadership asking, int size, List<MemberClock> clocks) {
        var start = InitialClusterTime.of(
                size, clocks.stream().map(MemberClock::time).toList());
        if (asking.log().isFenced() || start.notBefore().isEmpty()) {
            return false;
        }
        clock.advanceTo(start.notBefore().getAsLong());
        if (start.settled()) {
            clock.settle();
            LOG.info(
                    "Shard {}: the cluster time is {}, based on the clocks of {} of {} members",
                    shard,
                    clock.instant(),
                    clocks.size(),
                    size);
        } else if (unsettledTerm != asking.term()) {
            unsettledTerm = asking.term();
            LOG.warn(
                    "Shard {}: after a full cluster shutdown, the nodes' clocks disagree: {}; {} of {}"
                            + " members responded. The cluster time resumes at {} and will move forward once"
                            + " more members agree",
                    shard,
                    clocks.stream()
                            .map(one -> one.label() + " reports "
                                    + Instant.ofEpochMilli(one.time().wallMillis()))
                            .collect(Collectors.joining(", ")),
                    clocks.size(),
                    size,
                    clock.instant());
        }
        return true;
    }

    private MemberClock own() {
        return new MemberClock(
                self,
                members.get().stream()
                        .filter(member -> member.id().equals(self))
                        .map(Member::label)
                        .findFirst()
                        .orElse("this node"),
                new NodeTime(clock.isRunning(), clock.millis(), clock.wallMillis()),
                clock.wallOffsetNanos());
    }

    /** Sends one clock query to every other member and collects the responses. */
    private final class ClockResponses {
        private final List<MemberClock> answered = new ArrayList<>();
        private final CompletableFuture<List<MemberClock>> all = new CompletableFuture<>();
        private final CompletableFuture<List<MemberClock>> enough = new CompletableFuture<>();
        private final AtomicInteger missing;

        ClockResponses(List<Member> members, ClockCall.ClockQuery question) {
            answered.add(own());
            var others =
                    members.stream().filter(member -> !member.id().equals(self)).toList();
            missing = new AtomicInteger(others.size() + 1);
            for (var member : others) {
                ask(member, question);
            }
            countDown();
        }

        private void ask(Member member, ClockCall.ClockQuery question) {
            var address = member.peerAddress();
            BackgroundTasks.whenDone(
                    peers.call(address, ClockCall.service(shard), question.encode(), ANSWER_MAX)
                            .thenAccept(bytes -> recordResponse(member, ClockCall.decode(bytes))),
                    (done, failure) -> {
                        if (failure != null) {
                            LOG.debug(
                                    "Shard {}: node {} did not respond to the clock query",
                                    shard,
                                    member.label(),
                                    failure);
                        }
                        countDown();
                    });
        }

        /**
         * Records a response. The member read its clock at some point between request and response, and is assumed to
         * have read it just now. A cluster time that is behind by the network delay only makes messages late by that
         * much, whereas one that is ahead would make them early.
         */
        private synchronized void recordResponse(Member member, NodeTime time) {
            answered.add(new MemberClock(
                    member.id(),
                    member.label(),
                    time,
                    TimeUnit.MILLISECONDS.toNanos(time.wallMillis()) - nanoTicker.getAsLong()));
            if (time.running()) {
                enough.complete(List.copyOf(answered));
            }
        }

        private void countDown() {
            if (missing.decrementAndGet() == 0) {
                synchronized (this) {
                    all.complete(List.copyOf(answered));
                    enough.complete(List.copyOf(answered));
                }
            }
        }

        CompletableFuture<List<MemberClock>> all() {
            return all;
        }

        /**
         * Waits until all members have responded, one of them knows the cluster time, or the timeout expires. Returns
         * the responses received so far.
         */
        List<MemberClock> awaitEnoughToBegin() throws InterruptedException {
            try {
                return enough.get(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException late) {
                synchronized (this) {
                    return List.copyOf(answered);
                }
            }
        }
    }
}
