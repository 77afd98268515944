/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.queue.balance.BalancedQueue;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.queue.Imbalance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the balances of an engine's queues on request, and finds those that do not add up. */
public final class BalanceAuditor {
    private static final Logger LOG = LoggerFactory.getLogger(BalanceAuditor.class);

    /** No message takes this long between two states, so a difference in an unchanged balance is real. */
    private static final Duration SETTLED = Duration.ofMinutes(1);

    private final ActiveMQServer server;
    private final EngineContext context;
    private final LogLimiter warnings;
    private Map<Long, Observation> unbalanced = Map.of();

    private record Observation(QueueBalance balance, long sinceMillis) {}

    public BalanceAuditor(ActiveMQServer server, EngineContext context) {
        this.server = server;
        this.context = context;
        this.warnings = new LogLimiter(Duration.ofMinutes(10), context.clock());
    }

    /** Returns the balance of a queue, unless its stored messages are still being counted. */
    public static Optional<QueueBalance> balanceOf(Queue queue, EngineContext context) {
        return queue instanceof BalancedQueue balanced && !new ProvisionalCounts(context).isCounting(queue)
                ? Optional.of(balanced.ledger()
                        .balance(context.part(DelayEngine.class).found(queue.getID())))
                : Optional.empty();
    }

    /** Checks all loaded queues, including internal ones, and compares each difference with that of the previous call. */
    public synchronized List<Imbalance> imbalances() {
        var observed = new HashMap<Long, Observation>();
        var imbalances = new ArrayList<Imbalance>();
        for (var queue : context.queues().deferred().ignoreInLists(this::queues)) {
            balanceOf(queue, context).filter(balance -> isWrong(queue, balance)).ifPresent(balance -> {
                var last = unbalanced.get(queue.getID());
                var observation =
                        last != null && last.balance().equals(balance) ? last : new Observation(balance, context.now());
                observed.put(queue.getID(), observation);
                imbalances.add(new Imbalance(queue.getName().toString(), balance, judge(queue, observation)));
            });
        }
        unbalanced = observed;
        return imbalances;
    }

    private List<Queue> queues() {
        return Stream.ofNullable(server.getPostOffice())
                .flatMap(PostOffice::getAllBindings)
                .map(Binding::getBindable)
                .filter(Queue.class::isInstance)
                .map(Queue.class::cast)
                .toList();
    }

    /** A non-destructive queue counts a message once more for each consumer that holds, expires or rejects it. */
    private static boolean isWrong(Queue queue, QueueBalance balance) {
        return queue.isNonDestructive() ? balance.missing() > 0 : balance.missing() != 0;
    }

    private Imbalance.State judge(Queue queue, Observation observation) {
        if (context.now() - observation.sinceMillis() < SETTLED.toMillis()) {
            return Imbalance.State.CHANGING;
        }
        var missing = observation.balance().missing();
        var state = missing > 0 ? Imbalance.State.MISSING : Imbalance.State.SURPLUS;
        if (warnings.allows(state)) {
            LOG.warn(
                    "Queue {} holds {} messages {} than its balance requires: {}. Please report this as a bug."
                            + " The next leader loads the stored messages again.",
                    queue.getName(),
                    Math.abs(missing),
                    missing > 0 ? "fewer" : "more",
                    observation.balance());
        }
        return state;
    }
}
