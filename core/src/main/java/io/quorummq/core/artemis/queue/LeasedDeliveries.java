/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.storage.Operation;
import io.quorummq.core.visibility.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leases what was taken off a queue for a CMQ caller, and answers him when the leases are durable. */
final class LeasedDeliveries {
    private static final Logger LOG = LoggerFactory.getLogger(LeasedDeliveries.class);

    private final GateQueue queue;
    private final ActiveMQServer server;

    LeasedDeliveries(GateQueue queue, ActiveMQServer server) {
        this.queue = queue;
        this.server = server;
    }

    /**
     * Answers the receive with as many of these messages as may be leased; the others go back.
     *
     * @return false if none of them makes sense: then there is no answer yet
     */
    <D> boolean answer(PendingReceive<D> receive, List<MessageReference> refs) {
        var fit = queue.leases().fit(refs);
        if (fit < refs.size()) {
            queue.addSorted(refs.subList(fit, refs.size()), true);
        }
        if (fit == 0) {
            receive.answer().completeExceptionally(CmqError.TOO_MANY_INACTIVE.because("queueName", queue.getName()));
            return true;
        }
        var deliveries = new ArrayList<D>();
        var unleased = new ArrayDeque<>(refs.subList(0, fit));
        try (var operation = new Operation(server)) {
            while (!unleased.isEmpty()) {
                var ref = unleased.element();
                var isLast = unleased.size() == 1;
                var lease = queue.leases().grant(ref, receive.visibility().toMillis(), isLast, operation.completion());
                queue.purge().endLeasedIfCleared(ref);
                unleased.remove();
                read(receive.reading(), ref, lease).ifPresent(deliveries::add);
            }
            if (deliveries.isEmpty()) {
                return false;
            }
            operation.whenDurable(
                    () -> {
                        refs.subList(0, fit).forEach(ref -> queue.trace().delivered(ref, receive.client()));
                        receive.answer().complete(deliveries);
                    },
                    receive.answer()::completeExceptionally);
        } catch (Exception e) {
            queue.addSorted(List.copyOf(unleased), true);
            LOG.error("Queue {}: a receive failed", queue.getName(), e);
            receive.answer().completeExceptionally(e);
        }
        return true;
    }

    /** Empty where the message makes no sense: then it stays leased, lets the others pass and counts as received. */
    private <D> Optional<D> read(Reading<D> reading, MessageReference ref, Lease lease) {
        try {
            return Optional.of(reading.read(ref, lease));
        } catch (RuntimeException e) {
            LOG.error("Queue {}: message {} cannot be read", queue.getName(), ref.getMessageID(), e);
            return Optional.empty();
        }
    }
}
