/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.OpenWireDuplicateBypass;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterMover;
import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.lease.LeaseManager;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.visibility.Lease;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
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
    private static final String REJECTED = "rejected by a consumer";

    private final ThreadLocal<Boolean> administrator = new ThreadLocal<>();
    private final GateQueue queue;
    private final QueueRules rules;
    private final DeadLetterMover deadLetters;
    private final LeaseManager leases;
    private final DelayEngine delays;
    private final ActiveMQServer server;
    private final EngineContext context;

    RedeliveryHandler(
            GateQueue queue,
            QueueRules rules,
            DeadLetterMover deadLetters,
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
        if (tryDeadLetter(ref, settings)) {
            return false;
        }
        // A message that was only prefetched gets no redelivery delay.
        var delay = ignoreDelay || ref.getDeliveryCount() == 0 ? 0 : delay(settings, ref.getDeliveryCount());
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

    /**
     * Moves a message that was delivered too often to its dead-letter queue. Failures are logged rather than thrown:
     * the caller is a rollback, which cannot itself be rolled back, so an exception would leave the message in no
     * queue.
     *
     * @return false if the message returns to its queue
     */
    private boolean tryDeadLetter(MessageReference ref, AddressSettings settings) {
        try {
            return deadLetterIfExhausted(ref, settings);
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to dead-letter message {}. It stays in the queue.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
            return false;
        }
    }

    private boolean deadLetterIfExhausted(MessageReference ref, AddressSettings settings) throws Exception {
        if (rules.countsReceives()) {
            var target = rules.deadLetterByCount(ref);
            return target.isPresent() && deadLetters.move(queue, ref, target.get(), reason(ref), true);
        }
        var attempts = settings.getMaxDeliveryAttempts();
        if (attempts <= 0 || ref.getDeliveryCount() < attempts || !deadLetters.hasDeadLetterDestination(settings)) {
            return false;
        }
        return settings.isAutoCreateDeadLetterResources()
                ? queue.sendToOwnDeadLetterQueue(ref)
                : deadLetters.moveAsConfigured(queue, ref, settings.getDeadLetterAddress(), reason(ref));
    }

    /**
     * Moves a message that a consumer rejects to its dead-letter queue. If there is no dead-letter queue, the message
     * stays available to other consumers, whereas Artemis would discard it.
     *
     * @return whether the message was moved
     */
    boolean reject(MessageReference ref) throws Exception {
        if (OpenWireDuplicateBypass.takeRejection(ref)) {
            ref.decrementDeliveryCount(); // The application has not seen this delivery.
            if (queue.checkRedelivery(ref, context.now(), true).getA()) {
                queue.addSorted(List.of(ref), false);
            }
            return false;
        }
        try {
            if (deadLetterRejected(ref)) {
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

    private boolean deadLetterRejected(MessageReference ref) throws Exception {
        var target = rules.deadLetterTarget();
        if (target.isPresent() && deadLetters.move(queue, ref, target.get(), REJECTED, true)) {
            return true;
        }
        var settings = settings();
        if (!deadLetters.hasDeadLetterDestination(settings)
                || queue.getAddress().equals(settings.getDeadLetterAddress())) {
            return false;
        }
        if (settings.isAutoCreateDeadLetterResources()) {
            queue.sendToOwnDeadLetterQueue(ref); // The message has left the queue regardless of the return value.
            return true;
        }
        return deadLetters.moveAsConfigured(queue, ref, settings.getDeadLetterAddress(), REJECTED);
    }

    /** Returns the {@code broker.xml} settings for the queue's address. */
    AddressSettings settings() {
        return server.getAddressSettingsRepository().getMatch(queue.getAddress().toString());
    }

    /** Runs an administrator's request to send messages to the dead-letter address configured in {@code broker.xml}. */
    <T> T runAsAdministrator(Callable<T> sending) throws Exception {
        administrator.set(true);
        try {
            return sending.call();
        } finally {
            administrator.remove();
        }
    }

    /** Returns whether the current thread is dead-lettering messages at an administrator's request. */
    boolean isAdministratorRequest() {
        return administrator.get() != null;
    }

    /**
     * Throws if the queue has no dead-letter queue. In that case the message is first removed from the count of
     * messages in delivery.
     */
    void requireDeadLetters(MessageReference ref) throws Exception {
        if (!deadLetters.hasDeadLetterDestination(settings())) {
            queue.decDelivering(ref);
            throw new ActiveMQIllegalStateException("queue " + queue.getName()
                    + " has no dead-letter queue: broker.xml sets no dead-letter-address for it, or that address"
                    + " has no queue");
        }
    }

    /** Returns the dead-letter reason for a message that was delivered too often. */
    static String reason(MessageReference ref) {
        return "received " + ref.getDeliveryCount() + " times";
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
