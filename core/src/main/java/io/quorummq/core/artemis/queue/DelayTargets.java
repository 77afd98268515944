/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.queue.balance.BalancedQueue;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.delay.DelayDestinations;
import io.quorummq.core.artemis.queue.trace.QueueTrace.Removal;
import io.quorummq.core.artemis.queue.trace.TraceableQueue;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.visibility.HiddenMessageTotals;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** Exposes the {@code GateQueue} instances of an engine to the delay scheduler as destinations for delayed messages. */
public final class DelayTargets implements DelayDestinations {
    private final EngineContext context;

    public DelayTargets(EngineContext context) {
        this.context = context;
    }

    @Override
    public Optional<Destination> find(long queueId) {
        return context.queues()
                .find(queueId)
                .filter(queue -> queue.isDurable() && !queue.isTemporary() && !queue.isInternalQueue())
                .map(Target::new);
    }

    @Override
    public HiddenMessageTotals hidden() {
        return context.totals();
    }

    @Override
    public long visibleId(Message message, long id) {
        return MessageMapper.visibleId(message, id).value();
    }

    @Override
    public void setVisibleId(Message message, long id, long shownId) {
        MessageMapper.setVisibleId(message, id, new MessageId(shownId));
    }

    @Override
    public void postpone(Transaction tx, Queue queue, MessageReference ref, boolean delivering) throws Exception {
        if (queue instanceof GateQueue gate) {
            gate.transit().startIn(tx, Runnable::run);
        }
        for (var part : context.parts()) {
            part.postponed(tx, queue, ref);
        }
        RemovalReasons.statePostponed(ref);
        // A non-destructive queue ignores a normal acknowledgement.
        var reason = queue.isNonDestructive() ? AckReason.KILLED : AckReason.NORMAL;
        TraceableQueue.removeFrom(queue, tx, ref, reason, delivering, Removal.POSTPONED);
    }

    private record Target(GateQueue gate) implements Destination {
        @Override
        public BalancedQueue queue() {
            return gate;
        }

        @Override
        public boolean drops() {
            return gate.getPagingStore() instanceof EnginePagingStore pages && pages.dropsMessages();
        }

        @Override
        public boolean isFull() {
            return drops() || (gate.getPagingStore() instanceof EnginePagingStore pages && pages.rejectsMessages());
        }

        @Override
        public long clearedBelow() {
            return gate.clearedBelow();
        }

        @Override
        public long expiresAt(Message message) {
            return gate.rules().expiresAt(message);
        }

        @Override
        public boolean keepsExpired() {
            return gate.rules().deadLetterByAge().isPresent();
        }

        @Override
        public void restoreCount(Transaction tx, Message stored, int deliveries, long firstReceived) throws Exception {
            gate.leases().restore(tx, stored, deliveries, firstReceived);
        }

        @Override
        public void arriving(Transaction tx) {
            // Artemis counts a new message only when the queue's own thread has added it to the list.
            gate.transit().startIn(tx, gate::flushOnIntermediate);
        }

        @Override
        public void deleteDelayed(Predicate<Message> matching) {
            try {
                gate.purger().deleteDelayed(matching);
            } catch (Exception e) {
                throw new IllegalStateException("failed to delete delayed messages of queue " + gate.getName(), e);
            }
        }
    }
}
