/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.process.ProgressReporter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

/**
 * Supervises the filling or draining of the large message backlog with which the fault-injection test
 * tests the nodes' memory limits. There is no limit on the total time: the phase fails when
 * it stops making progress. If the leader changes, as it can on an overloaded machine, the clients resume on the new
 * leader.
 *
 * @param verb describes the counted messages in progress lines, such as "sent"
 * @param count returns the number of completed messages of a queue
 */
record BacklogPhase(FaultContext context, List<BacklogQueue> queues, String verb, ToLongFunction<BacklogQueue> count) {
    private static final Duration STALL_MAX = Duration.ofMinutes(3);
    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(100);

    /**
     * Runs the phase until all messages are complete.
     *
     * @param start starts the clients through the given nodes
     * @param check polled while the clients work; the phase does not end before it holds
     */
    void run(BiConsumer<BacklogClients, EntryNodes> start, FaultWaits.Condition check) throws Exception {
        var begun = System.nanoTime();
        var progress = ProgressReporter.every(PROGRESS_PERIOD, this::state, context::note);
        try (progress) {
            LeaderClients.run(context, (leader, isAfterFailover) -> {
                if (isAfterFailover) {
                    queues.forEach(BacklogQueue::allowDuplicates);
                }
                try (var clients = new BacklogClients()) {
                    start.accept(clients, new EntryNodes(context));
                    awaitDone(clients, check);
                }
            });
        }
        context.note("%s in %d s"
                .formatted(state(), Duration.ofNanos(System.nanoTime() - begun).toSeconds()));
    }

    private void awaitDone(BacklogClients clients, FaultWaits.Condition check) throws Exception {
        var last = -1L;
        var lastProgress = System.nanoTime();
        while (true) {
            context.cluster().requireAlive();
            var done = done();
            var isDone = check.holds() && done == total();
            clients.throwFirstFailure();
            if (isDone) {
                return;
            }
            if (done != last) {
                last = done;
                lastProgress = System.nanoTime();
            } else if (System.nanoTime() - lastProgress > STALL_MAX.toNanos()) {
                throw stalled();
            }
            context.pause(POLL);
        }
    }

    private FaultFailure stalled() {
        var slowest = queues.stream().min(Comparator.comparingLong(count)).orElseThrow();
        var detail = done() == total()
                ? "a queue still reports messages"
                : "queue %s is at message %d".formatted(slowest.name(), count.applyAsLong(slowest));
        return new FaultFailure("no progress for %d s: %s, and %s".formatted(STALL_MAX.toSeconds(), state(), detail));
    }

    /** Returns the progress, from 0 to 100. */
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
