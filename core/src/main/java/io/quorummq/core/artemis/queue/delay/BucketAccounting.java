/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.queue.balance.MessageLedger;
import io.quorummq.core.artemis.queue.delay.DeliveryPlanner.DeliveryPlan;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel.Bucket;
import io.quorummq.core.queue.MessageEnd;
import java.util.HashSet;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;

/** Applies the committed changes of delay buckets to their index, and to the ledgers of the destination queues. */
record BucketAccounting(DelayIndex index, DelayDestinations destinations, DeliveryPlanner planner) {
    /** Records a new message that was routed to a bucket instead of its queues. */
    void sent(Bucket bucket, DelayTicket ticket, long wake) {
        ticket.queues().forEach(id -> ledgerOf(id).ifPresent(ledger -> ledger.entered(1, null)));
        stored(bucket, ticket, wake);
    }

    /** Records a message that has reached a bucket. It ends here for a queue that was purged in the meantime. */
    void stored(Bucket bucket, DelayTicket ticket, long wake) {
        var live = new HashSet<>(planner.liveQueueIds(ticket));
        index.add(bucket, live, wake);
        for (var id : ticket.queues()) {
            if (!live.contains(id)) {
                ledgerOf(id).ifPresent(ledger -> ledger.left(MessageEnd.PURGED, 1, null));
            }
        }
    }

    /** Records a message that has left its bucket according to the plan. */
    void taken(Bucket bucket, DelayTicket ticket, Message message, DeliveryPlan plan) {
        var live = new HashSet<>(planner.liveQueueIds(ticket));
        index.remove(bucket, live);
        plan.ends().forEach((id, end) -> {
            if (live.contains(id)) {
                ledgerOf(id).ifPresent(ledger -> ledger.leftBucket(end, message));
            }
        });
        for (var id : plan.keeping()) {
            if (!live.contains(id)) {
                // A purge during the move counts both the message and its copy.
                ledgerOf(id).ifPresent(ledger -> ledger.entered(1, null));
            }
        }
    }

    private Optional<MessageLedger> ledgerOf(long queueId) {
        return destinations.find(queueId).map(destination -> destination.queue().ledger());
    }
}
