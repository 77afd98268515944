/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.management.ActivityCounts;
import io.quorummq.core.management.ActivityHistory;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically records the counts of all queues in memory, for the charts of the console. */
public final class HistorySampler implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(HistorySampler.class);
    private static final long PERIOD_SECONDS = 10;

    /** The history may take one hundredth of the engine's memory budget, up to {@link #BYTES_MAX}. */
    private static final int HEAP_DIVISOR = 100;

    private static final long BYTES_MAX = 32L << 20;

    private final ActiveMQServer server;
    private final EngineContext context;
    private final ActivityHistory history;
    private @Nullable ScheduledFuture<?> next;

    public HistorySampler(ActiveMQServer server, EngineContext context) {
        this.server = server;
        this.context = context;
        this.history = new ActivityHistory(Math.min(BYTES_MAX, context.budget().heapBytes() / HEAP_DIVISOR));
    }

    @Override
    public void start() {
        next = server.getScheduledPool().scheduleWithFixedDelay(this::sample, 0, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    private void sample() {
        try {
            var counts = new HashMap<Long, ActivityCounts>();
            context.queues().deferred().loadedBindings(server.getPostOffice()).forEach(binding -> {
                if (binding.getBindable() instanceof Queue queue && !queue.isInternalQueue()) {
                    counts.put(queue.getID(), countsOf(queue));
                }
            });
            history.add(context.now(), counts);
        } catch (RuntimeException e) {
            LOG.debug("Failed to sample the queues, of which one may just have been deleted; skipping this sample", e);
        }
    }

    /** Unlike the inventory, this does not look at any message, so it never waits for a busy queue. */
    private static ActivityCounts countsOf(Queue queue) {
        var leased = queue.getDeliveringCount()
                + (queue instanceof GateQueue gate ? gate.table().leased() : 0);
        var delayed = queue.getScheduledCount();
        return new ActivityCounts(
                Math.max(0, queue.getMessageCount() - leased - delayed),
                leased,
                delayed,
                queue.getMessagesAdded(),
                queue.getMessagesAcknowledged(),
                queue instanceof GateQueue gate ? gate.evictor().deadLettered() : queue.getMessagesKilled());
    }

    List<ActivityHistory.Sample> historyOf(Stream<Queue> queues) {
        return history.of(queues.map(Queue::getID).collect(Collectors.toSet()));
    }

    @Override
    public void close() {
        if (next != null) {
            next.cancel(false);
        }
    }
}
