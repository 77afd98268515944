/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.WaitingMessages;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.artemis.storage.message.MessageIds;
import io.quorummq.core.management.MessageState;
import java.time.InstantSource;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * A message of a queue as an operator sees it, wherever it is stored.
 *
 * @param dueMillis when it becomes visible, or 0 if it is visible or that depends on its consumer
 */
record FoundMessage(MessageReference ref, MessageState state, int attempts, long dueMillis) {
    static FoundMessage visible(MessageReference ref) {
        return new FoundMessage(ref, MessageState.VISIBLE, ref.getDeliveryCount(), 0);
    }

    static FoundMessage delivered(MessageReference ref) {
        return new FoundMessage(ref, MessageState.LEASED, ref.getDeliveryCount(), 0);
    }

    static FoundMessage inBucket(MessageReference ref, DelayTicket ticket) {
        return waiting(ref, ticket.deliveries(), ticket.due());
    }

    static FoundMessage waiting(MessageReference ref, int attempts, long dueMillis) {
        return new FoundMessage(
                ref, attempts > 0 ? MessageState.BACKING_OFF : MessageState.DELAYED, attempts, dueMillis);
    }

    /** Describes a message on a page of its queue. */
    static FoundMessage unread(MessageReference ref) {
        if (ref.getQueue() instanceof GateQueue gate) {
            return in(gate, ref);
        }
        // Artemis' scheduler follows the machine's clock.
        var due = ref.getScheduledDeliveryTime();
        return due > InstantSource.system().millis() ? waiting(ref, 0, due) : visible(ref);
    }

    /** Describes a message that no consumer of a messaging protocol holds. It may still be on its page. */
    static FoundMessage in(GateQueue queue, MessageReference ref) {
        var table = queue.table();
        var lease = table.isEmpty() ? null : table.lease(ref.getMessageID()).orElse(null);
        var attempts = Math.max(ref.getDeliveryCount(), lease == null ? 0 : lease.receiveCount());
        var due = table.isEmpty() ? 0 : table.hiddenUntil(ref.getMessageID());
        if (due == 0 && ref.getScheduledDeliveryTime() <= queue.gate().now()) {
            return new FoundMessage(ref, MessageState.VISIBLE, attempts, 0);
        }
        return lease != null && lease.handle() > 0 && table.isLeased(ref.getMessageID())
                ? new FoundMessage(ref, MessageState.LEASED, attempts, due)
                : waiting(ref, attempts, due == 0 ? ref.getScheduledDeliveryTime() : due);
    }

    Message message() {
        return ref.getMessage();
    }

    long id() {
        return MessageIds.shown(message());
    }

    /** Returns false if a consumer has acknowledged the message, which deletes the file of a large one even while the test reads it. */
    boolean testUnlessConsumed(Predicate<FoundMessage> test) {
        try {
            return WaitingMessages.testUnlessConsumed(ref, _ -> test.test(this));
        } catch (RuntimeException e) {
            if (message() instanceof LargeServerMessage large
                    && !large.getLargeBody().createFile().exists()) {
                return false;
            }
            throw e;
        }
    }

    /** Returns whether the message has a place in a group. A delayed one gets it when it is due. */
    boolean isInGroup() {
        var group = message().getGroupID();
        return state != MessageState.DELAYED && group != null && !group.isEmpty();
    }
}
