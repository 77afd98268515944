/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.plugin.ArtemisPluginRejection;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.queue.trace.QueueTrace.Removal;
import io.quorummq.core.artemis.queue.trace.TraceableQueue;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.ApiMessageEncoder;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessagePolicyCheck;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.trace.TraceStage;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * Stores messages directly in a target queue, bypassing the diverts, filters and other queues of its address, and
 * removes them from a source queue.
 */
record MessageTransferService(
        ActiveMQServer server, SendPolicy policy, MessagePolicyCheck plugins, InstantSource clock) {
    /** Stores a new message in the queue. The result completes when the message is durable. */
    CompletionStage<MessageId> put(Queue target, NewMessage original, String account) throws Exception {
        var accepted = plugins.apply(account, target.getAddress().toString(), original);
        var id = new MessageId(server.getStorageManager().generateID());
        var message = new ApiMessageEncoder(server, clock, policy::ownerOf)
                .forQueue(accepted, id.value(), id, target.getAddress());
        policy.check(SendPath.MANAGEMENT_PUT, ApiSend.put(target, original, message));
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            try {
                route(message, target.getAddress(), target, tx);
            } catch (Exception e) {
                tx.rollback();
                ArtemisPluginRejection.throwIfMarked(e);
                throw e;
            }
            tx.commit();
            return operation.whenDurable(id);
        }
    }

    /**
     * Moves the messages in one transaction. The result completes with their number when the move is durable. If the
     * move is rejected, the messages stay where they were.
     *
     * @param targets the target queues by message id; a message without a target is deleted
     * @param areUnread whether the messages are on a page that the queue has not read yet; otherwise they were
     *     taken from its memory
     */
    CompletionStage<Integer> move(
            Queue source, List<MessageReference> refs, Map<Long, MoveTarget> targets, boolean areUnread, String user)
            throws Exception {
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            try {
                copy(refs, targets, tx);
            } catch (Exception e) {
                tx.rollback();
                if (!areUnread) {
                    source.addSorted(refs, true);
                }
                throw e;
            }
            for (var ref : refs) {
                var target = targets.get(ref.getMessageID());
                var traced = new Removal(
                        TraceStage.DELETED,
                        (target == null ? "discarded" : "moved to " + target.name()) + " by " + user);
                RemovalReasons.state(ref, target == null ? MessageEnd.PURGED : MessageEnd.MOVED);
                TraceableQueue.removeFrom(source, tx, ref, AckReason.KILLED, false, traced);
            }
            if (areUnread && source instanceof GateQueue gate) {
                gate.gate()
                        .takeUnread(
                                tx,
                                refs.stream()
                                        .map(MessageReference::getMessageID)
                                        .toList());
            }
            tx.commit();
            return operation.whenDurable(refs.size());
        }
    }

    private void copy(List<MessageReference> refs, Map<Long, MoveTarget> targets, Transaction tx) throws Exception {
        var added = new HashMap<Long, Integer>();
        for (var ref : refs) {
            var target = targets.get(ref.getMessageID());
            if (target == null) {
                continue;
            }
            var original = SimpleString.of(ref.getMessage().getAnnotationString(Message.HDR_ORIGINAL_ADDRESS));
            var address = QueueAddress.ofMovedMessage(server, original, target.address());
            if (target.local().isPresent()) {
                var queue = target.local().get();
                var count = added.merge(queue.getID(), 1, Integer::sum);
                policy.check(SendPath.MANAGEMENT_MOVE, ApiSend.move(queue, count));
                route(copyOf(ref), address, queue, tx);
            } else {
                forward(copyOf(ref), address, target, tx);
            }
        }
    }

    private Message copyOf(MessageReference ref) throws ActiveMQException {
        var copy =
                MessageCopier.copy(ref.getMessage(), server.getStorageManager().generateID());
        DeadLetterHistory.clearDeadLetterMarkers(ref.getMessage(), copy);
        return copy;
    }

    /** Stores the message in the outbox for a queue on another shard. */
    private void forward(Message message, SimpleString address, MoveTarget target, Transaction tx) throws Exception {
        message.setAddress(address.equals(target.address()) ? target.destination() : address);
        message.setRoutingType(null);
        MessageEncoding.updateAfterMove(message);
        var stored = LargeServerMessageImpl.checkLargeMessage(message, server.getStorageManager());
        ForwardMode.MOVE.applyTo(stored);
        try {
            var context = new RoutingContextImpl(tx).setDuplicateDetection(false);
            context.setAddress(target.destination());
            requireStored(MessageRouter.of(server).route(stored, Origin.MOVE, context), target.name());
        } catch (ActiveMQAddressFullException | SendRejectedException refused) {
            throw CmqError.TOO_MANY_MESSAGES.explained(String.valueOf(refused.getMessage()));
        }
    }

    private void route(Message message, SimpleString address, Queue target, Transaction tx) throws Exception {
        var binding = server.getPostOffice().getBinding(target.getName());
        if (binding == null || !target.getID().equals(binding.getID())) {
            throw CmqError.QUEUE_NOT_FOUND.because("queueName", target.getName());
        }
        message.setAddress(address);
        message.setRoutingType(target.getRoutingType());
        MessageEncoding.updateAfterMove(message);
        // Disable duplicate detection, because the target already knows the message's duplicate id from the original
        // send.
        var context = new RoutingContextImpl(tx)
                .setRoutingType(target.getRoutingType())
                .setDuplicateDetection(false);
        try {
            var stored = LargeServerMessageImpl.checkLargeMessage(message, server.getStorageManager());
            requireStored(MessageRouter.of(server).transfer(stored, Origin.MOVE, context, binding), target.getName());
        } catch (ActiveMQAddressFullException refused) {
            throw CmqError.TOO_MANY_MESSAGES.because("queueName", target.getName());
        } catch (SendRejectedException rejection) {
            throw rejection.toCmqError();
        }
    }

    private static void requireStored(RoutingOutcome outcome, SimpleString queue) {
        if (outcome instanceof NotStored failure) {
            throw failure.reason() == MessageEnd.ADDRESS_FULL
                    ? CmqError.TOO_MANY_MESSAGES.because("queueName", queue)
                    : CmqError.PARAMETERS_ERROR.because("queueName", queue, "an enabled queue; this one is disabled");
        }
    }
}
