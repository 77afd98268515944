/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.EngineQueue;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.plugin.ArtemisPluginRejection;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.BodySizeRule;
import io.quorummq.core.artemis.queue.send.Send;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.queue.trace.QueueTrace.Removal;
import io.quorummq.core.artemis.queue.trace.TraceableQueue;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.ApiMessageEncoder;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.artemis.storage.message.FrontMark;
import io.quorummq.core.artemis.storage.message.MessageEditor;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.management.MessageChange;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.core.trace.TraceStage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
import org.jspecify.annotations.Nullable;

/**
 * Stores messages directly in a target queue, bypassing the diverts, filters and other queues of its address, and
 * removes them from a source queue.
 */
record MessageTransferService(
        ActiveMQServer server,
        SendPolicy policy,
        Supplier<PluginEngine> plugins,
        InstantSource clock,
        FeatureLevel level) {
    /** Stores a new message in the queue. The result completes when the message is durable. */
    CompletionStage<MessageId> put(Queue target, NewMessage original, String account) throws Exception {
        var message = encode(target, original, account);
        var id = new MessageId(message.getMessageID());
        policy.check(SendPath.MANAGEMENT_PUT, ApiSend.put(target, original, message));
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            try {
                route(message, target.getAddress(), target, tx, MessageEncoding::updateAfterMove);
            } catch (Exception e) {
                tx.rollback();
                ArtemisPluginRejection.throwIfMarked(e);
                throw e;
            }
            tx.commit();
            return operation.whenDurable(id);
        }
    }

    Message encode(Queue target, NewMessage original, String account) {
        var accepted = plugins.get().apply(account, target.getAddress().toString(), original);
        var id = new MessageId(server.getStorageManager().generateID());
        return new ApiMessageEncoder(server, clock, policy::ownerOf)
                .forQueue(accepted, id.value(), id, target.getAddress());
    }

    /** Rejects an edit or an import while a node could not read what it stores. */
    void requireUpgraded() {
        if (!level.allows(FeatureLevel.EDITS_AND_IMPORTS)) {
            throw CmqError.INTERNAL_ERROR
                    .naming("editing and importing messages needs all nodes upgraded, nothing was done")
                    .withKind(ErrorKind.UNAVAILABLE);
        }
    }

    /** Applies the edit, if there is one, and the checks of a new message. It deletes the file of a message that it does not return. */
    Message edited(Message copy, MessageChange.@Nullable Edit edit, String account, MoveTarget target) {
        var keepsFile = false;
        try {
            var message = edit == null ? copy : MessageEditor.apply(copy, edit, Accounts.idOf(account));
            target.local().flatMap(Send::rulesOf).ifPresent(rules -> BodySizeRule.check(rules, message));
            plugins.get().applyForOperator(account, target.address(), message);
            keepsFile = edit == null || edit.body() == null;
            return message;
        } finally {
            if (!keepsFile) {
                UnstoredMessages.deleteBody(copy);
            }
        }
    }

    /** Who moves messages out of which queue. The targets are by storage ID, and a message without one is not copied. */
    record Transfer(Queue source, MessageMove.Request request, Map<Long, MoveTarget> targets, String account) {
        MessageEnd end() {
            return request.kind() == MessageMove.Kind.DISCARD ? MessageEnd.PURGED : MessageEnd.MOVED;
        }
    }

    /**
     * Moves the messages in one transaction. The result completes with their number when the move is durable. If the
     * move is rejected, the messages stay as they were.
     *
     * @param areUnread whether the messages are on a page that the queue has not read yet; otherwise they were
     *     taken from its memory
     */
    CompletionStage<Integer> move(Transfer transfer, List<FoundMessage> messages, boolean areUnread) throws Exception {
        var source = transfer.source();
        var refs = messages.stream().map(FoundMessage::ref).toList();
        var ids = refs.stream().map(MessageReference::getMessageID).toList();
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            tx.putProperty(TransactionProperty.ON_PAGING_THREAD.index(), true);
            try {
                copy(transfer, messages, tx);
            } catch (Exception e) {
                tx.rollback();
                if (!areUnread) {
                    source.addSorted(refs, false);
                } else if (source instanceof GateQueue gate) {
                    ids.forEach(gate.table()::unclaim);
                }
                throw e;
            }
            for (var ref : refs) {
                var target = transfer.targets().get(ref.getMessageID());
                var action = switch (transfer.request().kind()) {
                    case DISCARD -> "discarded";
                    case RESCHEDULE -> "rescheduled";
                    case MOVE, REDRIVE ->
                        "moved to " + Objects.requireNonNull(target).name();
                };
                var traced = new Removal(TraceStage.DELETED, action + " by " + Accounts.idOf(transfer.account()));
                RemovalReasons.state(ref, transfer.end());
                TraceableQueue.removeFrom(source, tx, ref, AckReason.KILLED, false, traced);
            }
            if (areUnread) {
                ((EngineQueue) source).unreadRemovals().add(tx, ids);
            }
            tx.commit();
            return operation.whenDurable(refs.size());
        }
    }

    /** Stores what takes the place of the messages, if anything does. */
    void copy(Transfer transfer, List<FoundMessage> messages, Transaction tx) throws Exception {
        var added = new HashMap<Long, Integer>();
        for (var found : messages) {
            if (transfer.request().change() instanceof MessageChange.Delay change) {
                reschedule(transfer.source(), found, change.delay(), tx);
                continue;
            }
            var target = transfer.targets().get(found.ref().getMessageID());
            if (target == null) {
                continue;
            }
            var original = SimpleString.of(found.message().getAnnotationString(Message.HDR_ORIGINAL_ADDRESS));
            var address = QueueAddress.ofMovedMessage(server, original, target.address());
            var queue = target.local().orElse(null);
            if (queue != null) {
                var count = added.merge(queue.getID(), 1, Integer::sum);
                policy.check(
                        SendPath.MANAGEMENT_MOVE, ApiSend.move(queue, count, found.state() == MessageState.DELAYED));
            }
            var copy = copyOf(found);
            if (transfer.request().change() instanceof MessageChange.Edit edit) {
                copy = edited(copy, edit, transfer.account(), target);
            }
            // A dead letter that is edited in its place remains one.
            if (!transfer.source().equals(queue) || transfer.request().kind() == MessageMove.Kind.REDRIVE) {
                DeadLetterHistory.clearDeadLetterMarkers(found.message(), copy);
            } else if (found.isInGroup()) {
                FrontMark.set(copy);
            }
            if (queue != null) {
                route(copy, address, queue, tx, MessageEncoding::updateAfterMove);
            } else {
                forward(copy, address, target, tx);
            }
        }
    }

    private void reschedule(Queue queue, FoundMessage found, Duration delay, Transaction tx) throws Exception {
        policy.check(SendPath.MANAGEMENT_MOVE, ApiSend.move(queue, 0, false));
        var due = clock.millis() + delay.toMillis();
        requireUnexpiredAt(due, found.message());
        var copy = copyOf(found);
        copy.setScheduledDeliveryTime(due);
        MessageMapper.setVisibleId(copy, copy.getMessageID(), new MessageId(found.id()));
        route(
                copy,
                Objects.requireNonNullElse(copy.getAddressSimpleString(), queue.getAddress()),
                queue,
                tx,
                MessageEncoding::update);
    }

    /** The expiration follows the machine's clock. */
    void requireUnexpiredAt(long dueMillis, Message message) {
        if (message.getExpiration() > 0 && message.getExpiration() <= dueMillis - OffsetClock.offsetMillis(clock)) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "due time",
                    Instant.ofEpochMilli(dueMillis),
                    "before the message expires at " + Instant.ofEpochMilli(message.getExpiration()));
        }
    }

    private Message copyOf(FoundMessage found) throws ActiveMQException {
        var copy =
                MessageCopier.copy(found.message(), server.getStorageManager().generateID());
        DelayTicket.detachFrom(copy);
        if (found.state() == MessageState.DELAYED) {
            copy.setScheduledDeliveryTime(found.dueMillis()); // An old release has stored relative delays.
        }
        return MessageRouter.of(server).withOrigin(found.message(), copy);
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

    void route(Message message, SimpleString address, Queue target, Transaction tx, Consumer<Message> encoding)
            throws Exception {
        var binding = server.getPostOffice().getBinding(target.getName());
        if (binding == null || !target.getID().equals(binding.getID())) {
            throw CmqError.QUEUE_NOT_FOUND.because("queueName", target.getName());
        }
        message.setAddress(address);
        message.setRoutingType(target.getRoutingType());
        encoding.accept(message);
        // Disable duplicate detection, because the target already knows the message's duplicate id from the original
        // send.
        var context = new RoutingContextImpl(tx)
                .setRoutingType(target.getRoutingType())
                .setDuplicateDetection(false);
        try {
            var stored = LargeServerMessageImpl.checkLargeMessage(message, server.getStorageManager());
            if (!FrontMark.isOn(stored) && FrontMark.isOn(message)) {
                FrontMark.set(stored); // A message that has become a large one has a new ID.
            }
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
