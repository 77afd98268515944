/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterTargets.Target;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.lease.LeaseManager;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.visibility.Lease;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Redelivers or dead-letters a message that a JMS or AMQP consumer has released. The queue's CMQ policy applies if
 * there is one; otherwise the settings in {@code broker.xml} apply.
 */
final class RedeliveryHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RedeliveryHandler.class);

    private final GateQueue queue;
    private final QueueRules rules;
    private final DeadLetters deadLetters;
    private final LeaseManager leases;
    private final DelayEngine delays;
    private final ActiveMQServer server;
    private final EngineContext context;

    RedeliveryHandler(
            GateQueue queue,
            QueueRules rules,
            DeadLetters deadLetters,
            LeaseManager leases,
            DelayEngine delays,
            ActiveMQServer server,
            EngineContext context) {
        this.queue = queue;
        this.rules = rules;
        this.deadLetters = deadLetters;
        this.leases = leases;
        this.delays = delays;
        this.server = server;
        this.context = context;
    }

    /**
     * Dead-letters the message if its delivery count requires it. Otherwise stores the count in the journal, even for a
     * paged message.
     *
     * @return whether the message returns to its queue, immediately or after a delay
     */
    boolean prepareRedelivery(MessageReference ref, boolean ignoreDelay) throws Exception {
        queue.trace().returned(ref, "by its consumer");
        var settings = settings();
        var target = rules.countsReceives()
                ? rules.deadLetterByCount(ref).map(Target::queue)
                : deadLetters.targets().ifExhausted(queue, ref);
        if (deadLetters.moveDelivered(queue, ref, target, DeadLetters.exhausted(ref))) {
            return false;
        }
        var isImmediate = DeliveryAttemptTracker.wasOnlyPrefetched(ref) || ignoreDelay;
        var delay = isImmediate ? 0 : delay(settings, ref.getDeliveryCount());
        if (delay > 0 && tryPostpone(ref, delay)) {
            return false;
        }
        if (delay > 0) {
            ref.setScheduledDeliveryTime(context.now() + delay);
        }
        if (ref.isDurable() && queue.isDurable()) {
            if (ref.isPaged() || delay > 0) {
                leases.remember(ref, delay);
            } else {
                server.getStorageManager().updateDeliveryCount(ref);
            }
        }
        return true;
    }

    /** Returns the {@code broker.xml} settings for the queue's address. */
    private AddressSettings settings() {
        return server.getAddressSettingsRepository().getMatch(queue.getAddress().toString());
    }

    /**
     * Moves the message to a bucket if its redelivery delay is long, and returns whether it was moved. If the move
     * fails, the message waits in memory instead, because an exception would leave it in no queue.
     */
    boolean tryPostpone(MessageReference ref, long delayMillis) {
        try {
            return postponeIfDistant(ref, delayMillis);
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

    private boolean postponeIfDistant(MessageReference ref, long delayMillis) throws Exception {
        var due = context.now() + delayMillis;
        var id = ref.getMessageID();
        if (!ref.isDurable() || new DelayTargets(context).find(queue.getID()).isEmpty() || delays.isNear(due)) {
            return false;
        }
        if (queue.groups().appliesTo(ref)) {
            return false; // A message returns from a bucket at the end of the queue, behind the rest of its group.
        }
        var firstReceived = queue.table().lease(id).map(Lease::firstReceived).orElse(0L);
        delays.postpone(
                queue,
                ref,
                due,
                ref.getDeliveryCount(),
                firstReceived,
                MessageMapper.visibleId(ref.getMessage(), id).value());
        return true;
    }

    /** Returns the redelivery delay in milliseconds. */
    private long delay(AddressSettings settings, int deliveryCount) {
        var exponent = Math.max(0, deliveryCount - 1);
        var delay = (double) settings.getRedeliveryDelay() * Math.pow(settings.getRedeliveryMultiplier(), exponent);
        var spread = settings.getRedeliveryCollisionAvoidanceFactor();
        if (spread > 0) {
            delay *= 1 + context.random().nextDouble(-spread, spread);
        }
        return (long) Math.min(delay, (double) settings.getMaxRedeliveryDelay());
    }
}
