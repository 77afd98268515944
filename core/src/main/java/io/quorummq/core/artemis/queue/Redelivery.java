/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.convert.ClassicDuplicates;
import io.quorummq.core.artemis.deadletter.DeadLetters;
import io.quorummq.core.artemis.deadletter.QueueRules;
import io.quorummq.core.artemis.delay.DelayEngine;
import io.quorummq.core.artemis.lease.Leases;
import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.visibility.Lease;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What becomes of a message that a JMS or AMQP consumer gave back: CMQ's policy of the queue, else {@code broker.xml}. */
final class Redelivery {
    private static final Logger LOG = LoggerFactory.getLogger(Redelivery.class);
    private static final String REJECTED = "rejected by a consumer";

    private final ThreadLocal<Boolean> administrator = new ThreadLocal<>();
    private final GateQueue queue;
    private final QueueRules rules;
    private final DeadLetters deadLetters;
    private final Leases leases;
    private final DelayEngine delays;
    private final ActiveMQServer server;
    private final EngineContext context;

    Redelivery(
            GateQueue queue,
            QueueRules rules,
            DeadLetters deadLetters,
            Leases leases,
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
     * Sends the message to where its count says, or notes the count, in the journal also for paged messages.
     *
     * @return whether the message returns to its queue, at once or after a delay
     */
    boolean returns(MessageReference ref, boolean ignoreDelay) throws Exception {
        queue.trace().returned(ref, "by its consumer");
        var settings = settings();
        if (endsFor(ref, settings)) {
            return false;
        }
        // what was only fetched ahead waits for nobody
        var delay = ignoreDelay || ref.getDeliveryCount() == 0 ? 0 : delay(settings, ref.getDeliveryCount());
        if (delay > 0 && isPostponed(ref, delay)) {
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

    /**
     * Moves a message that was delivered too often to where its queue sends it. An exception would leave it in no queue, because
     * the caller is a roll-back, which nothing rolls back.
     *
     * @return false when it returns to its queue
     */
    private boolean endsFor(MessageReference ref, AddressSettings settings) {
        try {
            return deadLettered(ref, settings);
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to dead-letter message {}. It stays in the queue.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
            return false;
        }
    }

    private boolean deadLettered(MessageReference ref, AddressSettings settings) throws Exception {
        if (rules.countsReceives()) {
            var target = rules.deadLetterByCount(ref);
            return target.isPresent() && deadLetters.move(queue, ref, target.get(), reason(ref), true);
        }
        var attempts = settings.getMaxDeliveryAttempts();
        if (attempts <= 0 || ref.getDeliveryCount() < attempts || !deadLetters.canTake(settings)) {
            return false;
        }
        return settings.isAutoCreateDeadLetterResources()
                ? queue.sendToOwnDeadLetterQueue(ref)
                : deadLetters.moveAsConfigured(queue, ref, settings.getDeadLetterAddress(), reason(ref));
    }

    /**
     * Moves a message that a consumer rejects to the dead letters of its queue. Where there are none it stays, for other consumers;
     * Artemis would destroy it.
     *
     * @return whether it was moved
     */
    boolean reject(MessageReference ref) throws Exception {
        if (ClassicDuplicates.takeRejection(ref)) {
            ref.decrementDeliveryCount(); // the application has not seen this delivery
            if (queue.checkRedelivery(ref, context.now(), true).getA()) {
                queue.addSorted(List.of(ref), false);
            }
            return false;
        }
        try {
            if (isMovedAsRejected(ref)) {
                return true;
            }
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to dead-letter rejected message {}. It stays in the queue.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
        }
        queue.cancel(ref, context.now());
        queue.deliverAsync();
        return false;
    }

    private boolean isMovedAsRejected(MessageReference ref) throws Exception {
        var target = rules.deadLetterTarget();
        if (target.isPresent() && deadLetters.move(queue, ref, target.get(), REJECTED, true)) {
            return true;
        }
        var settings = settings();
        if (!deadLetters.canTake(settings) || queue.getAddress().equals(settings.getDeadLetterAddress())) {
            return false;
        }
        if (settings.isAutoCreateDeadLetterResources()) {
            queue.sendToOwnDeadLetterQueue(ref); // whatever it says, the message has left
            return true;
        }
        return deadLetters.moveAsConfigured(queue, ref, settings.getDeadLetterAddress(), REJECTED);
    }

    /** What {@code broker.xml} says of the queue's address. */
    private AddressSettings settings() {
        return server.getAddressSettingsRepository().getMatch(queue.getAddress().toString());
    }

    /** Does what an administrator asks for, who sends messages to the dead letters that {@code broker.xml} names. */
    <T> T givingUp(Callable<T> sending) throws Exception {
        administrator.set(true);
        try {
            return sending.call();
        } finally {
            administrator.remove();
        }
    }

    /** Whether this thread does what an administrator asked for. */
    boolean isGivingUp() {
        return administrator.get() != null;
    }

    /** Refuses to send a message, which counts as in delivery, to dead letters that its queue does not have. */
    void requireDeadLetters(MessageReference ref) throws Exception {
        if (!deadLetters.canTake(settings())) {
            queue.decDelivering(ref);
            throw new ActiveMQIllegalStateException("queue " + queue.getName()
                    + " has no dead-letter queue: broker.xml sets no dead-letter-address for it, or that address"
                    + " has no queue");
        }
    }

    /** Why a message goes that was handed out too often. */
    static String reason(MessageReference ref) {
        return "received " + ref.getDeliveryCount() + " times";
    }

    /**
     * Whether the message went to wait elsewhere, because it is to be delivered again much later than in a moment. Where it cannot
     * go there it waits in memory: an exception would leave it in no queue.
     */
    private boolean isPostponed(MessageReference ref, long delayMillis) {
        try {
            return postponed(ref, delayMillis);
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

    private boolean postponed(MessageReference ref, long delayMillis) throws Exception {
        var due = context.now() + delayMillis;
        var id = ref.getMessageID();
        if (!ref.isDurable() || new DelayTargets(context).find(queue.getID()).isEmpty() || delays.isNear(due)) {
            return false;
        }
        var firstReceived = queue.table().lease(id).map(Lease::firstReceived).orElse(0L);
        delays.postpone(
                queue,
                ref,
                due,
                ref.getDeliveryCount(),
                firstReceived,
                MessageMapper.shownId(ref.getMessage(), id).value());
        return true;
    }

    /** How long the message waits before it is delivered again, in milliseconds. */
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
