/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.queue.balance.BalancedQueue;
import io.quorummq.core.artemis.queue.balance.Discrepancy;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.queue.Imbalance;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.actors.ProcessorBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the balances of an engine's queues on request, and finds those that do not add up. A busy queue rarely adds up
 * at an arbitrary moment, so a queue that shows a difference is then sampled in the background until that is refuted.
 * It never takes a queue's monitor.
 */
public final class BalanceAuditor {
    private static final Logger LOG = LoggerFactory.getLogger(BalanceAuditor.class);
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(100);

    private final ActiveMQServer server;
    private final EngineContext context;
    private final LogLimiter warnings;
    private final IdentityHashMap<Queue, Discrepancy> suspects = new IdentityHashMap<>();
    private boolean isSampling;

    public BalanceAuditor(ActiveMQServer server, EngineContext context) {
        this.server = server;
        this.context = context;
        this.warnings = new LogLimiter(Duration.ofMinutes(10), context.clock());
    }

    /** Returns the balance of a queue, unless its stored messages are still being counted. */
    public static Optional<QueueBalance> balanceOf(Queue queue, EngineContext context) {
        if (!(queue instanceof BalancedQueue balanced) || new ProvisionalCounts(context).isCounting(queue)) {
            return Optional.empty();
        }
        var delays = context.part(DelayEngine.class);
        var balance = balanced.ledger().balance(delays.found(queue.getID()));
        return Optional.of(balance.withoutLeft(MessageEnd.PURGED, delays.spared(queue.getID())));
    }

    /** Checks all loaded queues, including internal ones. */
    public synchronized List<Imbalance> imbalances() {
        var imbalances = new ArrayList<Imbalance>();
        for (var queue : loadedQueues()) {
            var isWrongNow = sample(queue);
            var found = suspects.get(queue);
            if (found != null && (isWrongNow || found.state() != Imbalance.State.CHANGING)) {
                imbalances.add(new Imbalance(queue.getName().toString(), found.balance(), found.state()));
            }
        }
        imbalances.forEach(this::warn);
        scheduleSamples();
        return imbalances;
    }

    private List<Queue> loadedQueues() {
        return Stream.ofNullable(server.getPostOffice())
                .flatMap(context.queues().deferred()::loadedBindings)
                .map(Binding::getBindable)
                .filter(Queue.class::isInstance)
                .map(Queue.class::cast)
                .toList();
    }

    /** Reads the balance of a queue as evidence, and returns whether it shows a difference. */
    private boolean sample(Queue queue) {
        var transit = queue instanceof GateQueue gate ? gate.transit() : null;
        var mark = transit == null ? 0 : transit.mark();
        var wasIdle = isIdle(queue);
        var balance = balanceOf(queue, context).orElse(null);
        if (balance == null) {
            return false;
        }
        var isAtRest = wasIdle && isIdle(queue) && (transit == null || !transit.hasMovedSince(mark));
        var shortfall = shortfall(queue, balance);
        var discrepancy = suspects.get(queue);
        if (discrepancy != null) {
            discrepancy.observe(balance, shortfall, isAtRest, context.now());
        }
        if (discrepancy == null || discrepancy.isRefuted()) {
            suspects.compute(queue, (same, refuted) -> shortfall == 0 ? null : new Discrepancy(balance, context.now()));
        }
        return shortfall != 0;
    }

    /** Arrivals, deliveries and expiries pass through the queue's executor, and are miscounted while they wait for it. */
    private static boolean isIdle(Queue queue) {
        return !(queue.getExecutor() instanceof ProcessorBase<?> executor)
                || (executor.remaining() == 0 && executor.isFlushed());
    }

    private static long shortfall(Queue queue, QueueBalance balance) {
        // A non-destructive queue counts a message once more for each consumer that holds, expires or rejects it.
        var missing = queue.isNonDestructive() ? Math.max(0, balance.missing()) : balance.missing();
        // A negative count is too low, even if another term is wrong by as much.
        return balance.held() < 0 ? Math.max(missing, -balance.held()) : missing;
    }

    private void scheduleSamples() {
        if (!isSampling && !suspects.isEmpty()) {
            try {
                BackgroundTasks.after(server.getScheduledPool(), SAMPLE_PERIOD, this::sampleSuspects);
                isSampling = true;
            } catch (RejectedExecutionException stopping) {
                suspects.clear();
            }
        }
    }

    private synchronized void sampleSuspects() {
        isSampling = false;
        suspects.keySet().removeIf(queue -> ((BalancedQueue) queue).ledger().isQueueDeleted());
        List.copyOf(suspects.keySet()).forEach(this::sample);
        scheduleSamples();
    }

    private void warn(Imbalance imbalance) {
        if (imbalance.state() != Imbalance.State.CHANGING && warnings.allows(imbalance.state())) {
            LOG.warn(
                    "Queue {} holds {} messages than its balance requires: {}. Please report this as a bug."
                            + " The next leader loads the stored messages again.",
                    imbalance.queue(),
                    imbalance.state() == Imbalance.State.MISSING ? "fewer" : "more",
                    imbalance.balance());
        }
    }
}
