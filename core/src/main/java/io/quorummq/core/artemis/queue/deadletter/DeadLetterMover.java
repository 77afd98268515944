/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeadLetterEvent;
import java.time.InstantSource;
import org.apache.activemq.artemis.api.core.ActiveMQQueueExistsException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves messages to dead-letter queues. The copy, the acknowledgement and the removal of the lease happen in one
 * transaction.
 */
public final class DeadLetterMover {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMover.class);

    private final ActiveMQServer server;
    private final StorageManager storage;
    private final InstantSource clock;

    public DeadLetterMover(ActiveMQServer server, InstantSource clock) {
        this.server = server;
        this.storage = server.getStorageManager();
        this.clock = clock;
    }

    /**
     * Moves a message to the target queue as a new message, with a new id, a new retention period and a receive count
     * of zero.
     *
     * @param reason a short description of why the message is dead-lettered
     * @param delivering whether the message was being delivered to a JMS or AMQP consumer
     * @return false if nothing is bound to the target or the target would drop the message, in which case the
     *     message must stay in its queue
     */
    public boolean move(Queue from, MessageReference ref, SimpleString target, String reason, boolean delivering)
            throws Exception {
        return move(from, ref, target, RoutingType.ANYCAST, reason, delivering);
    }

    /** Moves a message to the dead-letter address configured in {@code broker.xml}, which can also be a topic. */
    public boolean moveAsConfigured(Queue from, MessageReference ref, SimpleString target, String reason)
            throws Exception {
        return move(from, ref, target, null, reason, true);
    }

    /** Works like {@link #moveAsConfigured}, for a message that is leased and therefore not in delivery. */
    public boolean moveLeasedAsConfigured(Queue from, MessageReference ref, AddressSettings settings, String reason)
            throws Exception {
        if (settings.isAutoCreateDeadLetterResources()) {
            createDeadLetterQueue(from.getAddress(), settings);
        }
        return move(from, ref, settings.getDeadLetterAddress(), null, reason, false);
    }

    /**
     * Stores a dead letter in place of a message that is being routed to a queue.
     *
     * @param own the dead-letter queue that the queue's attributes name, or null to use that of {@code broker.xml}
     * @return false if no dead-letter queue accepts the message
     */
    public boolean storeInstead(
            Queue queue, Message message, @Nullable SimpleString own, String reason, @Nullable Transaction tx)
            throws Exception {
        var settings = server.getAddressSettingsRepository()
                .getMatch(queue.getAddress().toString());
        var target = own == null ? settings.getDeadLetterAddress() : own;
        if ((own == null && !hasDeadLetterDestination(settings)) || target.equals(queue.getAddress())) {
            return false;
        }
        if (own == null && settings.isAutoCreateDeadLetterResources()) {
            createDeadLetterQueue(queue.getAddress(), settings);
        }
        if (!canAccept(target, queue, message.getMessageID())) {
            return false;
        }
        var routing = own == null ? null : RoutingType.ANYCAST;
        var copy = deadLetter(queue, message, 0, target, routing, reason);
        if (tx != null) {
            return route(copy, routing, tx);
        }
        var alone = new TransactionImpl(storage);
        var isStored = routeOrRollBack(copy, routing, alone);
        if (isStored) {
            alone.commit();
        }
        return isStored;
    }

    private boolean route(Message copy, @Nullable RoutingType routing, Transaction tx) throws Exception {
        return RoutingOutcomePlugin.route(
                server.getPostOffice(), copy, new RoutingContextImpl(tx).setRoutingType(routing), null);
    }

    private boolean routeOrRollBack(Message copy, @Nullable RoutingType routing, Transaction tx) throws Exception {
        var isStored = false;
        try {
            isStored = route(copy, routing, tx);
            return isStored;
        } finally {
            if (!isStored) {
                tx.rollback();
            }
        }
    }

    /** Creates the per-address dead-letter queue, as Artemis does when {@code broker.xml} enables this. */
    private void createDeadLetterQueue(SimpleString address, AddressSettings settings) throws Exception {
        var name = settings.getDeadLetterQueuePrefix().concat(address).concat(settings.getDeadLetterQueueSuffix());
        if (server.locateQueue(name) != null) {
            return;
        }
        var literal = "'" + address.toString().replace("'", "''") + "'";
        try {
            server.createQueue(
                    QueueConfiguration.of(name)
                            .setAddress(settings.getDeadLetterAddress())
                            .setFilterString(Message.HDR_ORIGINAL_ADDRESS + " = " + literal)
                            .setAutoCreated(true)
                            .setAutoCreateAddress(true),
                    true);
        } catch (ActiveMQQueueExistsException madeMeanwhile) {
            // The queue was created concurrently, which is fine.
        }
    }

    /** Returns whether the target is full and would drop a message. */
    public boolean wouldDrop(SimpleString target) throws Exception {
        return server.getPagingManager().getPageStore(target) instanceof EnginePagingStore pages
                && pages.dropsMessages();
    }

    private boolean move(
            Queue from,
            MessageReference ref,
            SimpleString target,
            @Nullable RoutingType routing,
            String reason,
            boolean delivering)
            throws Exception {
        if (!canAccept(target, from, ref.getMessageID())) {
            return false;
        }
        var copy = deadLetter(from, ref.getMessage(), ref.getDeliveryCount(), target, routing, reason);
        var tx = new TransactionImpl(storage);
        if (!routeOrRollBack(copy, routing, tx)) {
            LOG.warn(
                    "Queue {}: message {} was not dead-lettered because {} did not accept it; it"
                            + " stays in the queue",
                    from.getName(),
                    ref.getMessageID(),
                    target);
            return false;
        }
        if (from instanceof DeadLetterSource source) {
            source.beforeDeadLetter(ref, "to " + target + ": " + reason);
        }
        from.acknowledge(tx, ref, AckReason.KILLED, null, delivering);
        tx.commit();
        return true;
    }

    private boolean canAccept(SimpleString target, Queue from, long messageId) throws Exception {
        if (server.getPostOffice().lookupBindingsForAddress(target) == null) {
            LOG.warn(
                    "Queue {}: message {} was not dead-lettered because dead-letter queue {} does not"
                            + " exist; it stays in the queue",
                    from.getName(),
                    messageId,
                    target);
            return false;
        }
        if (wouldDrop(target)) {
            LOG.warn(
                    "Queue {}: message {} was not dead-lettered because {} is full and would drop it;"
                            + " it stays in the queue",
                    from.getName(),
                    messageId,
                    target);
            return false;
        }
        return true;
    }

    private Message deadLetter(
            Queue from,
            Message message,
            int deliveries,
            SimpleString target,
            @Nullable RoutingType routing,
            String reason)
            throws Exception {
        var copy = MessageCopier.copyForMove(message, storage.generateID());
        DeadLetterHistory.add(
                message,
                copy,
                new DeadLetterEvent(
                        clock.millis(), new DeadLetter(from.getName().toString(), reason), deliveries));
        copy.setAddress(target);
        copy.referenceOriginalMessage(message, from.getName());
        copy.setExpiration(0);
        copy.setScheduledDeliveryTime(0L);
        copy.setRoutingType(routing);
        MessageMapper.setDeadLetterReason(copy, reason);
        MessageMapper.stamp(copy, clock.millis());
        MessageEncoding.updateAfterMove(copy);
        return LargeServerMessageImpl.checkLargeMessage(copy, storage);
    }

    /** Returns whether the settings name an Artemis dead-letter address that would retain a message. */
    public boolean hasDeadLetterDestination(AddressSettings settings) throws Exception {
        var address = settings.getDeadLetterAddress();
        if (address == null || address.isEmpty()) {
            return false;
        }
        if (settings.isAutoCreateDeadLetterResources()) {
            return true;
        }
        var bindings = server.getPostOffice().lookupBindingsForAddress(address);
        return bindings != null && !bindings.getBindings().isEmpty();
    }
}
