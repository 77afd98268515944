/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.queue.gate.MessageTransit;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.visibility.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases (hides for the visibility timeout) the messages that were taken from a queue for a CMQ receive request, and
 * completes the request once the leases are durable.
 */
record LeasedDeliveries(GateQueue queue, ActiveMQServer server) {
    private static final Logger LOG = LoggerFactory.getLogger(LeasedDeliveries.class);

    /**
     * Completes the receive request with as many of the messages as the lease limits allow, and returns the others to
     * the queue.
     *
     * @param move ended before the response, so that a caller that deletes the messages sees an empty queue
     * @return false if none of the messages is readable, in which case the request is still pending
     */
    <D> boolean leaseAndRespond(PendingReceive<D> receive, List<MessageReference> refs, MessageTransit.Move move) {
        var unleased = new ArrayDeque<>(refs);
        try (var operation = new StorageOperation(server)) {
            var fitting = refs.subList(0, queue.leases().leasableCount(refs));
            if (fitting.isEmpty()) {
                release(unleased);
                receive.result()
                        .completeExceptionally(CmqError.TOO_MANY_INACTIVE.because("queueName", queue.getName()));
                return true;
            }
            var deliveries = new ArrayList<D>();
            var millis = receive.visibility().toMillis();
            var limitsAttempts = receive.reading().limitsAttempts();
            for (var i = 0; i < fitting.size(); i++) {
                var ref = fitting.get(i);
                queue.groups().markInFlight(ref); // Ordering may have been switched on since the message was taken.
                var isLast = i == fitting.size() - 1;
                queue.retries().onLease(ref, receive.client());
                var lease = queue.leases().grant(ref, millis, limitsAttempts, isLast, operation.completion());
                unleased.remove();
                queue.purger().deleteLeasedIfCleared(ref);
                read(receive.reading(), ref, lease).ifPresent(deliveries::add);
            }
            release(unleased);
            move.close();
            if (deliveries.isEmpty()) {
                return false;
            }
            operation.whenDurable(
                    () -> complete(receive, fitting, deliveries), receive.result()::completeExceptionally);
        } catch (Throwable e) {
            LOG.error(
                    "Queue {}: failed to lease messages for a receive request."
                            + " The request fails, and the client can retry it.",
                    queue.getName(),
                    e);
            release(unleased);
            receive.result().completeExceptionally(e);
        }
        return true;
    }

    /**
     * Returns the messages to the queue one at a time, so that a message that fails again does not keep the others out.
     */
    private void release(Deque<MessageReference> unleased) {
        while (!unleased.isEmpty()) {
            try {
                queue.addSorted(List.of(unleased.remove()), true);
            } catch (Throwable e) {
                LOG.error(
                        "Failed to release a message to queue {}. It will be redelivered after the next failover or restart.",
                        queue.getName(),
                        e);
            }
        }
    }

    private <D> void complete(PendingReceive<D> receive, List<MessageReference> leased, List<D> deliveries) {
        try {
            if (queue.trace().isOn()) {
                var client = receive.client().get();
                leased.forEach(ref -> queue.trace().delivered(ref, client));
            }
        } finally {
            receive.result().complete(deliveries);
        }
    }

    /**
     * Reads a leased message, or returns an empty result if it is unreadable. An unreadable message stays leased, so it
     * does not block other messages, and it counts as received.
     */
    private <D> Optional<D> read(ReceivedMessageReader<D> reading, MessageReference ref, Lease lease) {
        try {
            return Optional.of(reading.read(ref, lease));
        } catch (Throwable e) {
            LOG.error(
                    "Queue {}: failed to read message {}. It is skipped until its lease ends.",
                    queue.getName(),
                    lease.messageId(),
                    e);
            return Optional.empty();
        }
    }
}
