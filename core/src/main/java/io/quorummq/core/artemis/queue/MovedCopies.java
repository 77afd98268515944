/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.InternalSettings;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.deadletter.PendingMove;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.queue.MessageEnd;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.postoffice.impl.LocalQueueBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQPluginRunnable;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.utils.ByteUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds and routes the copy of an expired or moved message, with the properties and plugin calls that Artemis gives it. */
record MovedCopies(Queue queue, ActiveMQServer server, InstantSource clock) {
    private static final Logger LOG = LoggerFactory.getLogger(MovedCopies.class);

    /** Returns nothing if the message's address has no expiry address, or nothing is bound to that. */
    Optional<SimpleString> expiryTarget(MessageReference ref) throws Exception {
        if (InternalSettings.isMqttState(queue.getAddress().toString()) && !queue.isInternalQueue()) {
            return Optional.empty(); // A retained message has the address of its topic.
        }
        var origin = Objects.requireNonNullElse(ref.getMessage().getAddressSimpleString(), queue.getAddress());
        return DeadLetters.of(server).targets().ofExpired(origin);
    }

    /** Deletes an expired message that has no target, which needs no transaction. */
    void discard(MessageReference ref, @Nullable ServerConsumer consumer, boolean delivering) throws Exception {
        RemovalReasons.state(ref, MessageEnd.EXPIRED);
        queue.acknowledge(null, ref, AckReason.EXPIRED, consumer, delivering);
        afterExpiry(ref, null, consumer);
    }

    private void afterExpiry(MessageReference ref, @Nullable SimpleString target, @Nullable ServerConsumer consumer) {
        queue.getConsumersRefCount().check(); // The queue may be due for auto-deletion now.
        report(ref, plugin -> plugin.messageExpired(ref, target, consumer));
    }

    /** Routes no copy if there is no target. */
    PendingMove expire(
            MessageReference ref,
            Optional<SimpleString> target,
            @Nullable ServerConsumer consumer,
            boolean delivering,
            Transaction tx)
            throws Exception {
        PendingMove.Removal acknowledgement = () -> {
            queue.acknowledge(tx, ref, AckReason.EXPIRED, consumer, delivering);
            tx.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterCommit(Transaction committed) {
                    afterExpiry(ref, target.orElse(null), consumer);
                }
            });
        };
        if (target.isEmpty()) {
            return new PendingMove(RoutingOutcome.Accepted.DROPPED, MessageEnd.EXPIRED, acknowledgement);
        }
        var copy = copyOf(ref, target.get(), Origin.EXPIRY);
        // A mirror expires the message itself.
        var context = new RoutingContextImpl(tx).setMirrorOption(RoutingContext.MirrorOption.disabled);
        var hasOnlyListeners = QueueAddress.targetsOf(server, target.get()).isEmpty();
        var end = hasOnlyListeners ? MessageEnd.EXPIRED : MessageEnd.MOVED_ON_EXPIRY;
        return new PendingMove(route(copy, Origin.EXPIRY, context, null), end, () -> {
            acknowledgement.run();
            report(
                    ref,
                    plugin -> plugin.messageMoved(
                            tx, ref, AckReason.EXPIRED, target.get(), null, consumer, copy, RoutingStatus.OK));
        });
    }

    /** Calls a hook of users' Artemis plugins, which cannot undo the move. */
    private void report(MessageReference ref, ActiveMQPluginRunnable<ActiveMQServerMessagePlugin> hook) {
        try {
            server.callBrokerMessagePlugins(hook);
        } catch (ActiveMQException e) {
            LOG.warn("A plugin failed after message {} left queue {}", ref.getMessageID(), queue.getName(), e);
        }
    }

    PendingMove move(MessageReference ref, SimpleString target, @Nullable Binding only, Transaction tx)
            throws Exception {
        return move(ref, copyOf(ref, target, Origin.MOVE), Origin.MOVE, only, tx);
    }

    /** Sends a message to its original address, and there only to the queue that it has left. */
    PendingMove retry(MessageReference ref, Binding origin, Transaction tx) throws Exception {
        var address = SimpleString.of(ref.getMessage().getAnnotationString(Message.HDR_ORIGINAL_ADDRESS));
        var copy = copyOf(ref, address, Origin.RETRY);
        if (origin instanceof LocalQueueBinding && !origin.getUniqueName().equals(address)) {
            copy.putExtraBytesProperty(Message.HDR_ROUTE_TO_IDS, ByteUtil.longToBytes(origin.getID()));
        }
        return move(ref, copy, Origin.RETRY, null, tx);
    }

    private PendingMove move(MessageReference ref, Message copy, Origin origin, @Nullable Binding only, Transaction tx)
            throws Exception {
        var target = copy.getAddressSimpleString();
        // Artemis would also record the id of a failed move, and delete the message as a duplicate in the next one.
        var outcome = route(copy, origin, new RoutingContextImpl(tx).setDuplicateDetection(false), only);
        return new PendingMove(outcome, MessageEnd.MOVED, () -> {
            var id = ref.getMessage().getDuplicateIDBytes();
            if (id != null && !isDuplicate(ref, target)) {
                server.getPostOffice().getDuplicateIDCache(target).addToCache(id, tx);
            }
            var reason = acknowledge(ref, tx);
            report(ref, plugin -> plugin.messageMoved(tx, ref, reason, target, null, null, copy, RoutingStatus.OK));
        });
    }

    /** Returns whether the address knows the message's duplicate id. */
    boolean isDuplicate(MessageReference ref, SimpleString target) {
        var id = ref.getMessage().getDuplicateIDBytes();
        return id != null && server.getPostOffice().getDuplicateIDCache(target).contains(id);
    }

    PendingMove dropDuplicate(MessageReference ref, Transaction tx) {
        return new PendingMove(RoutingOutcome.Accepted.DUPLICATE, MessageEnd.DUPLICATE, () -> acknowledge(ref, tx));
    }

    private AckReason acknowledge(MessageReference ref, Transaction tx) throws Exception {
        // A non-destructive queue does not store a normal acknowledgement.
        var reason = queue.isNonDestructive() ? AckReason.KILLED : AckReason.NORMAL;
        queue.acknowledge(tx, ref, reason, null, true);
        return reason;
    }

    /** Stores a copy of a message that stays in its queue. */
    void storeCopy(long originalId, Message copy, @Nullable Binding only) throws Exception {
        var target = copy.getAddress();
        var context = new RoutingContextImpl(null).setDuplicateDetection(false);
        if (route(copy, Origin.OTHER, context, only) != RoutingOutcome.Accepted.STORED) {
            throw new ActiveMQIllegalStateException("failed to copy message " + originalId + ": " + target
                    + " does not store it, because it is disabled or full");
        }
    }

    Message copyOf(MessageReference ref, SimpleString target, Origin origin) throws Exception {
        var original = ref.getMessage();
        var copy =
                MessageCopier.copyForMove(original, server.getStorageManager().generateID());
        MessageRouter.of(server).withOrigin(original, copy);
        copy.setAddress(target);
        if (origin.source() == Origin.Source.QUEUE) {
            copy.referenceOriginalMessage(original, queue.getName());
        }
        copy.setExpiration(0);
        copy.setRoutingType(
                original.getBrokerProperty(Message.HDR_ORIG_ROUTING_TYPE) instanceof Byte type
                        ? RoutingType.getType(type)
                        : null);
        if (origin == Origin.EXPIRY) {
            copy.setBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME, clock.millis());
        }
        MessageEncoding.updateAfterMove(copy);
        return LargeServerMessageImpl.checkLargeMessage(copy, server.getStorageManager());
    }

    private RoutingOutcome route(Message copy, Origin origin, RoutingContext context, @Nullable Binding only)
            throws Exception {
        try {
            return MessageRouter.of(server).transfer(copy, origin, context, only);
        } catch (Exception e) {
            UnstoredMessages.deleteBody(copy);
            throw e;
        }
    }
}
