/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.extension.RoutedCopy;
import io.quorummq.core.artemis.queue.trace.TraceEngine;
import io.quorummq.core.queue.MessageEnd;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Counts, traces and logs the messages that one engine drops. */
public final class Drops {
    private static final Logger LOG = LoggerFactory.getLogger(Drops.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(5);

    private final EndCounts counts = new EndCounts();
    private final Supplier<TraceEngine> traces;
    private final LogLimiter lines;

    public Drops(Supplier<TraceEngine> traces, LongSupplier nanoTicker) {
        this.traces = traces;
        this.lines = new LogLimiter(LOG_INTERVAL, nanoTicker);
    }

    /**
     * Records a message that is dropped before it is in a queue. In a transaction, it counts when that commits. Never throws.
     *
     * @param queue the queue for which the message was meant, whose balance then shows it as entered and left
     */
    public void record(
            MessageEnd reason, SimpleString address, @Nullable Queue queue, Message message, @Nullable Transaction tx) {
        if (queue instanceof BalancedQueue balanced) {
            balanced.ledger().entered(1, tx);
            balanced.ledger().left(reason, 1, tx);
        } else {
            PendingCounts.add(tx, new AtAddress(this, reason, address), 1);
        }
        if (tx != null) {
            RoutedCopy.mark(tx);
        }
        trace(reason, address, queue, message, tx);
    }

    /** Counts and logs messages of a queue or address, without a trace event and outside any balance. */
    public void add(MessageEnd reason, SimpleString destination, long messages) {
        var total = counts.add(reason, messages);
        if (lines.allows(reason)) {
            LOG.atLevel(reason.isExpected() ? Level.INFO : Level.WARN)
                    .log(
                            "A message for {} was {} (reason {}, {} on this shard so far). Each reason is logged at most every {} minutes.",
                            destination,
                            reason.description(),
                            reason.label(),
                            total,
                            LOG_INTERVAL.toMinutes());
        }
    }

    void trace(
            MessageEnd reason, SimpleString address, @Nullable Queue queue, Message message, @Nullable Transaction tx) {
        try {
            traces.get().dropped(reason, address, queue, message, tx);
        } catch (RuntimeException e) {
            LOG.debug("Failed to trace the drop of message {} for {}", message.getMessageID(), address, e);
        }
    }

    /** Returns the number of messages that were dropped for the reason since the engine started. */
    public long count(MessageEnd reason) {
        return counts.get(reason);
    }

    private record AtAddress(Drops drops, MessageEnd reason, SimpleString address) implements PendingCounts.Counter {
        @Override
        public void add(long messages) {
            drops.add(reason, address, messages);
        }
    }
}
