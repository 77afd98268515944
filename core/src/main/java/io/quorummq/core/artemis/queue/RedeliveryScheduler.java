/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.visibility.Lease;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores when a message of a {@link GateQueue} is redelivered: in its lease record or, after a long delay, in a bucket. */
public final class RedeliveryScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(RedeliveryScheduler.class);

    private final GateQueue queue;
    private final DelayEngine delays;
    private final StorageManager storage;
    private final EngineContext context;

    RedeliveryScheduler(GateQueue queue, DelayEngine delays, StorageManager storage, EngineContext context) {
        this.queue = queue;
        this.delays = delays;
        this.storage = storage;
        this.context = context;
    }

    /** Implements {@link EngineQueue#scheduleRedelivery}, even for a paged message. */
    boolean schedule(MessageReference ref, long delayMillis) throws Exception {
        if (delayMillis > 0) {
            if (tryPostpone(ref, delayMillis, true)) {
                return false;
            }
            ref.setScheduledDeliveryTime(context.now() + delayMillis);
        }
        if (ref.isDurable() && queue.isDurable()) {
            if (ref.isPaged() || delayMillis > 0) {
                queue.leases().remember(ref, delayMillis);
            } else {
                storage.updateDeliveryCount(ref);
            }
        }
        return true;
    }

    /**
     * Hides a message whose lease has expired until its back-off ends, and returns whether it did. Nothing is stored, because
     * the next leader derives the back-off from the same lease.
     */
    boolean backOffAfterLease(MessageReference ref) {
        var lease = queue.departures.leaseOfReceiver(ref).orElse(null);
        if (lease == null) {
            return false;
        }
        var pause = queue.retries().beginRetry(lease.receiveCount());
        var due = lease.visibleAt() + (queue.rules().isOn(QueueAttribute.PLAIN_LEASES) ? 0 : pause);
        var delayMillis = due - context.now();
        if (delayMillis > 0 && tryPostpone(ref, delayMillis)) {
            return true;
        }
        queue.table().updateLease(lease.with(ownerOfPause(), due));
        return queue.gate().hideAgain(ref);
    }

    /**
     * Returns the handle for the pause after a lease. If the memory for delayed messages is used up, the message stays leased
     * under a negative handle, which nobody knows. The lease limits then keep receivers from filling the heap.
     */
    long ownerOfPause() {
        return delays.isNear(context.now()) ? Lease.NO_HANDLE : -queue.leases().newHandle();
    }

    /**
     * Moves the message to a bucket if its redelivery delay is long, and returns whether it was moved. If the move
     * fails, the message waits in memory instead, because an exception would leave it in no queue.
     */
    public boolean tryPostpone(MessageReference ref, long delayMillis) {
        return tryPostpone(ref, delayMillis, false);
    }

    private boolean tryPostpone(MessageReference ref, long delayMillis, boolean delivering) {
        try {
            return postponeIfDistant(ref, delayMillis, delivering);
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to move message {} to a delay bucket. It will wait for"
                            + " redelivery in memory.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
            return false;
        }
    }

    private boolean postponeIfDistant(MessageReference ref, long delayMillis, boolean delivering) throws Exception {
        var due = context.now() + delayMillis;
        var id = ref.getMessageID();
        if (!ref.isDurable() || new DelayTargets(context).find(queue.getID()).isEmpty() || delays.isNear(due)) {
            return false;
        }
        // After a restart, the groups of an HTTP consumer are not ordered until its next receive.
        if (queue.groups().appliesTo(ref)
                || (queue.groups().ignoresGroupOf(ref)
                        && queue.departures.leaseOfReceiver(ref).isPresent())) {
            return false; // A message returns from a bucket at the end of the queue, behind the rest of its group.
        }
        var firstReceived = queue.table().lease(id).map(Lease::firstReceived).orElse(0L);
        delays.postpone(
                queue,
                ref,
                delivering,
                due,
                ref.getDeliveryCount(),
                firstReceived,
                MessageMapper.visibleId(ref.getMessage(), id).value());
        return true;
    }
}
