/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.process.Progress;
import io.quorummq.torture.cluster.LocalNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

/**
 * Supervises the filling or the draining of a backlog. There is no limit on the total time: the phase fails when it stops making
 * progress. If the leader changes, as it can on an overloaded machine, the clients resume on the new leader.
 *
 * @param verb what has been done to the messages that are counted, such as "sent"
 * @param count how many messages of a queue are done
 */
record BacklogPhase(Ground ground, List<BacklogQueue> queues, String verb, ToLongFunction<BacklogQueue> count) {
    private static final Duration STALL_MAX = Duration.ofMinutes(3);
    private static final Duration ELECTION_MAX = Duration.ofSeconds(10);
    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int FAILOVERS_MAX = 5;

    /**
     * Returns when all messages are done.
     *
     * @param start starts the clients on the given leader
     * @param check is called repeatedly while the clients work; the phase does not end before it holds
     */
    void run(BiConsumer<BacklogClients, LocalNode> start, Waits.Condition check) throws Exception {
        var begun = System.nanoTime();
        var progress = Progress.every(PROGRESS_PERIOD, this::state, ground::note);
        try (progress) {
            for (var failovers = 0; !attempt(start, check); failovers++) {
                if (failovers == FAILOVERS_MAX) {
                    throw new FaultFailure("the leader changed more than %d times; %s".formatted(failovers, state()));
                }
                queues.forEach(BacklogQueue::allowDuplicates);
                ground.note("the leader changed; resuming on the new leader, and allowing duplicates from now on");
            }
        }
        ground.note("%s in %d s"
                .formatted(state(), Duration.ofNanos(System.nanoTime() - begun).toSeconds()));
    }

    /** Returns false if a change of leader interrupted the clients. */
    private boolean attempt(BiConsumer<BacklogClients, LocalNode> start, Waits.Condition check) throws Exception {
        var leader = ground.cluster().awaitLeader(STALL_MAX);
        var term = term(leader);
        Exception failure;
        try (var clients = new BacklogClients()) {
            start.accept(clients, leader);
            if (awaitDone(clients, check)) {
                return true;
            }
            failure = clients.failure().orElseThrow();
        }
        if (failure instanceof FaultFailure wrongMessage) {
            throw wrongMessage;
        }
        var hasFailedOver = Waits.holdsWithin(ground, ELECTION_MAX, () -> {
            ground.cluster().requireAlive();
            return term(ground.cluster().awaitLeader(STALL_MAX)) != term;
        });
        if (!hasFailedOver) {
            throw new FaultFailure("a client failed with %s; %s".formatted(failure, state()));
        }
        return false;
    }

    /** Returns false if a client failed. */
    private boolean awaitDone(BacklogClients clients, Waits.Condition check) throws Exception {
        var last = -1L;
        var lastProgress = System.nanoTime();
        while (clients.failure().isEmpty()) {
            ground.cluster().requireAlive();
            var done = done();
            if (check.holds() && done == total()) {
                return clients.failure().isEmpty();
            }
            if (done != last) {
                last = done;
                lastProgress = System.nanoTime();
            } else if (System.nanoTime() - lastProgress > STALL_MAX.toNanos()) {
                throw stalled();
            }
            ground.pause(POLL);
        }
        return false;
    }

    private FaultFailure stalled() {
        var slowest = queues.stream().min(Comparator.comparingLong(count)).orElseThrow();
        var detail = done() == total()
                ? "a queue still reports messages"
                : "queue %s is at message %d".formatted(slowest.name(), count.applyAsLong(slowest));
        return new FaultFailure("no progress for %d s: %s, and %s".formatted(STALL_MAX.toSeconds(), state(), detail));
    }

    private static long term(LocalNode node) throws IOException {
        return (long) node.metric("quorummq_raft_term");
    }

    /** How much is done, from 0 to 100. */
    long percent() {
        return done() * 100 / total();
    }

    private long done() {
        return queues.stream().mapToLong(count).sum();
    }

    private long total() {
        return queues.stream().mapToLong(BacklogQueue::messages).sum();
    }

    private String state() {
        return "%d of %d messages %s".formatted(done(), total(), verb);
    }
}
