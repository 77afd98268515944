/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Decimal32;
import org.apache.qpid.proton.amqp.Decimal64;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue in which a message replaces the earlier one with the same key. It takes the place of Artemis' last-value queue,
 * which fails at a key that is binary, or that is not a string in an AMQP message.
 */
public abstract class ReplacingQueue extends EngineQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacingQueue.class);

    /** Artemis can only search all scheduled messages, so one search serves the replacements of this period. */
    private static final Duration SWEEP_DELAY = Duration.ofMillis(200);

    private final LastValueOrder order = new LastValueOrder(this::keyOf);
    private final AtomicBoolean isSweepPending = new AtomicBoolean();
    private final ReplacedPagedValues replaced;

    ReplacingQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            GateQueueFactory factory,
            EngineContext context) {
        super(configuration, filter, pages, server, factory, context);
        this.replaced = context.part(ReplacedPagedValues.class);
    }

    /** Returns the keys of the unacknowledged messages in memory. A key that has a text form is a {@link SimpleString}. */
    public Set<Object> getLastValueKeys() {
        return order.keys();
    }

    /** Returns the key of a readable message, or null if it replaces no other. */
    @Nullable
    Object keyOf(MessageReference ref) {
        var message = ref.getMessage();
        var value = propertyOf(message, getLastValueKey());
        return asKey(value != null ? value : propertyOf(message, Message.HDR_LAST_VALUE_NAME));
    }

    private static @Nullable Object propertyOf(Message message, SimpleString name) {
        if (!(message instanceof AMQPMessage amqp)) {
            return message.getObjectProperty(name);
        }
        // For some names, getObjectProperty would return a header.
        var text = name.toString();
        if (!amqp.containsProperty(text)) {
            return null;
        }
        var decoded = AMQPMessageBrokerAccessor.getDecodedApplicationProperties(amqp);
        return (decoded != null ? decoded : amqp.getApplicationProperties())
                .getValue()
                .get(text);
    }

    /** Equal values give equal keys, whatever the protocol. AMQP allows no list, map or array as a property, so these are no keys. */
    private static @Nullable Object asKey(@Nullable Object value) {
        if (value instanceof SimpleString
                || value instanceof Decimal32
                || value instanceof Decimal64
                || value instanceof Decimal128) {
            return value;
        }
        if (value instanceof CharSequence
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof UUID) {
            return SimpleString.of(value.toString());
        }
        if (value instanceof Date time) {
            return asKey(time.toInstant().toEpochMilli());
        }
        return value instanceof byte[] bytes ? new Binary(bytes) : value instanceof Binary ? value : null;
    }

    @Override
    public synchronized void addTail(MessageReference ref, boolean direct) {
        if (replaced.contains(ref)) {
            deleteReplaced(ref, false);
        } else if (!scheduleIfPossible(ref)) {
            makeNewest(ref);
            super.addTail(ref, direct && !isNonDestructive());
        }
    }

    /** Adds messages that have become due. Artemis passes the latest first, so the earliest would remain. */
    @Override
    public synchronized void addHead(List<MessageReference> refs, boolean scheduling) {
        refs.stream()
                .filter(ReplacingQueue::isArriving)
                .sorted(Comparator.comparingLong(ReplacingQueue::dueTimeOf)
                        .thenComparingLong(MessageReference::getMessageID))
                .forEach(this::makeNewest);
        super.addHead(refs, scheduling);
        pruneLastValues(); // A paused queue would later deliver the replaced values after these.
    }

    /** A message that has become due replaces the current one. One that returns is kept only if no newer one has arrived. */
    @Override
    public synchronized void addHead(MessageReference ref, boolean scheduling) {
        if (ref.isAlreadyAcked()) {
            return;
        }
        if (isArriving(ref)) {
            makeNewest(ref);
        } else if (isReturning(ref)) {
            order.addAsOldest(ref);
        }
        if (order.isSuperseded(ref) || replaced.contains(ref)) {
            deleteReplaced(ref, false);
        } else {
            super.addHead(ref, scheduling);
        }
    }

    static boolean isReturning(MessageReference ref) {
        return ref.getSequence() > 0 || ref.getDeliveryCount() > 0;
    }

    private static boolean isArriving(MessageReference ref) {
        return !isReturning(ref) && ref.getScheduledDeliveryTime() == 0;
    }

    @Override
    public void addSorted(MessageReference ref, boolean scheduling) {
        addHead(ref, scheduling);
    }

    @Override
    public synchronized void reload(MessageReference ref) {
        if (scheduleIfPossible(ref)) {
            order.addIfDelivered(ref);
        } else {
            order.add(ref);
            super.reload(ref);
        }
    }

    private void makeNewest(MessageReference ref) {
        var previous = order.add(ref);
        if (previous == null) {
            return;
        }
        if (dueTimeOf(previous) > 0 || dueTimeOf(ref) > 0) {
            keepOlderFromRestart(ref, null); // The journal does not tell in which order these became visible.
        }
        if (previous.getScheduledDeliveryTime() > 0 && !isSweepPending.getAndSet(true)) {
            BackgroundTasks.after(
                    server.getScheduledPool(), SWEEP_DELAY, () -> getExecutor().execute(this::sweepScheduled));
        }
    }

    private static long dueTimeOf(MessageReference ref) {
        return Objects.requireNonNullElse(ref.getMessage().getScheduledDeliveryTime(), 0L);
    }

    /**
     * Stores that this value has superseded the older ones. They remain in memory until their consumers are done with them.
     * Artemis ignores the second acknowledgement of a message in the journal.
     */
    private void keepOlderFromRestart(MessageReference ref, @Nullable Transaction tx) {
        for (var older : order.takeOlder(ref, tx)) {
            try {
                if (isDurable() && older.isPaged()) {
                    replaced.add(older);
                } else if (isDurable() && older.isDurable()) {
                    server.getStorageManager().storeAcknowledge(getID(), older.getMessageID());
                }
            } catch (Exception e) {
                LOG.warn("Failed to delete replaced message {} of queue {}", older.getMessageID(), getName(), e);
            }
        }
    }

    /** Deletes the replaced messages that wait for a redelivery. */
    private void sweepScheduled() {
        isSweepPending.set(false);
        try {
            scheduledDeliveryHandler.cancel(order::isSuperseded).forEach(waiting -> deleteReplaced(waiting, false));
        } catch (ActiveMQException e) {
            throw new IllegalStateException("failed to read the scheduled messages of queue " + getName(), e);
        }
    }

    /** Deletes the replaced messages. Artemis calls this under the queue's monitor when no consumer takes a message. */
    @Override
    protected void pruneLastValues() {
        if (!order.hasSuperseded()) {
            return;
        }
        try (var all = messageReferences.iterator()) {
            while (all.hasNext()) {
                var ref = all.next();
                if (order.isSuperseded(ref)) {
                    all.remove();
                    referenceHandled(ref);
                    refRemoved(ref);
                    deleteReplaced(ref, true);
                }
            }
        }
    }

    private void deleteReplaced(MessageReference ref, boolean delivering) {
        try {
            acknowledge(null, ref, AckReason.REPLACED, null, delivering);
        } catch (Exception e) {
            LOG.warn("Failed to delete replaced message {} of queue {}", ref.getMessageID(), getName(), e);
        }
    }

    /** After a restart, nothing would tell that the older values in delivery have been replaced by this one. */
    @Override
    public void acknowledge(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        if (reason != AckReason.REPLACED) {
            keepOlderFromRestart(ref, tx);
        }
        super.acknowledge(tx, ref, reason, consumer, delivering);
    }

    @Override
    public void postAcknowledge(MessageReference ref, AckReason reason, boolean delivering) {
        if (!isNonDestructive() || reason != AckReason.NORMAL) {
            order.remove(ref);
            replaced.remove(ref);
        }
        super.postAcknowledge(ref, reason, delivering);
    }

    /** Leaves out the messages in delivery, which a non-destructive queue would count twice. */
    @Override
    public long getMessageCount() {
        return super.getMessageCount() - getDeliveringCount();
    }

    @Override
    public boolean allowsReferenceCallback() {
        return false;
    }
}
