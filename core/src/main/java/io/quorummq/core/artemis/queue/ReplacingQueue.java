/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.Collections;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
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
public abstract class ReplacingQueue extends QueueImpl {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacingQueue.class);

    /** Changed only under the queue's monitor. */
    private final Map<Object, MessageReference> current = new ConcurrentHashMap<>();

    ReplacingQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            GateQueueFactory factory) {
        super(
                configuration,
                filter,
                pages == null ? null : pages.getPagingStore(),
                pages,
                server.getScheduledPool(),
                server.getPostOffice(),
                server.getStorageManager(),
                server.getAddressSettingsRepository(),
                server.getExecutorFactory().getExecutor(),
                server,
                factory);
    }

    /** Returns the keys of the messages that wait in memory. A key that has a text form is a {@link SimpleString}. */
    public Set<Object> getLastValueKeys() {
        return Collections.unmodifiableSet(current.keySet());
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
        if (!scheduleIfPossible(ref)) {
            makeCurrent(ref);
            super.addTail(ref, direct && !isNonDestructive());
        }
    }

    /** A message that has become due replaces the current one. One that returns is kept only if there is no newer one. */
    @Override
    public synchronized void addHead(MessageReference ref, boolean scheduling) {
        var key = keyOf(ref);
        if (key != null && (scheduling || !(isNonDestructive() || current.containsKey(key)))) {
            current.put(key, ref);
        }
        super.addHead(ref, scheduling);
    }

    @Override
    public void addSorted(MessageReference ref, boolean scheduling) {
        addHead(ref, scheduling);
    }

    @Override
    public synchronized void reload(MessageReference ref) {
        makeCurrent(ref);
        super.reload(ref);
    }

    private void makeCurrent(MessageReference ref) {
        var key = keyOf(ref);
        if (key != null) {
            current.put(key, ref);
        }
    }

    /** Deletes the replaced messages. Artemis calls this under the queue's monitor when no consumer takes a message. */
    @Override
    protected void pruneLastValues() {
        try (var all = messageReferences.iterator()) {
            while (all.hasNext()) {
                var ref = all.next();
                var key = keyOf(ref);
                if (key != null && current.get(key) != ref) {
                    all.remove();
                    deleteReplaced(ref);
                }
            }
        }
    }

    private void deleteReplaced(MessageReference ref) {
        try {
            referenceHandled(ref);
            super.refRemoved(ref);
            ref.acknowledge(null, AckReason.REPLACED, null);
        } catch (Exception e) {
            LOG.warn("Failed to delete replaced message {} of queue {}", ref.getMessageID(), getName(), e);
        }
    }

    @Override
    protected void refRemoved(MessageReference ref) {
        forget(ref);
        super.refRemoved(ref);
    }

    @Override
    public void acknowledge(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        if (reason == AckReason.EXPIRED || reason == AckReason.KILLED) {
            forget(ref);
        }
        super.acknowledge(tx, ref, reason, consumer, delivering);
    }

    private synchronized void forget(MessageReference ref) {
        var key = keyOf(ref);
        if (key != null && current.get(key) == ref) {
            current.remove(key);
        }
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
