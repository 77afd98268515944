/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.BodySizeRule;
import io.quorummq.core.artemis.queue.send.DeletedQueueSendGuard;
import io.quorummq.core.artemis.queue.send.Send;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.trace.ForwardOrigin;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.SendRules;
import io.quorummq.core.tenant.TrafficClass;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Stores the messages of one forwarded batch in one transaction, under the rules of their queue or topic. */
final class BatchDelivery {
    private final ActiveMQServer server;
    private final EngineContext context;
    private final SendPolicy policy;
    private final DuplicateSendHandler repeatedSends;
    private final DestinationResolver destinations;
    private final int source;

    /** The most by which the source's clock can be behind that of this shard. It includes the time in transit. */
    private final long sourceLagMillis;

    private final Transaction tx;
    private final Set<DuplicateId> duplicateIds = new HashSet<>();

    /** The number of messages in the transaction, which their queue does not count yet. */
    private int routed;

    private BatchDelivery(Factory engine, ForwardBatch batch, Transaction tx) {
        this.server = engine.server();
        this.context = engine.context();
        this.policy = engine.policy();
        this.repeatedSends = engine.repeatedSends();
        this.destinations = engine.destinations();
        this.source = batch.source();
        this.sourceLagMillis = Math.max(0, context.now() - batch.sentMillis());
        this.tx = tx;
    }

    /**
     * Stores a message, skips it as a duplicate, or dead-letters it.
     *
     * @throws NotStoredException if the message has to wait; the transaction is still usable, unlike after other failures
     */
    void deliver(Envelope envelope) throws Exception {
        HopCount.arrived(envelope, tx);
        try {
            var redirected = new LiteralTopicRedirect(server, context).apply(envelope);
            if (redirected.isPresent()) {
                deliverRedirected(redirected.get());
                return;
            }
            var destination = destinations.resolve(envelope);
            requireCapacity(envelope, destination);
            if (envelope.mode() == ForwardMode.UNDELIVERABLE) {
                requireDeadLettered(
                        envelope, DeadLetters.of(server).storeAt(envelope.address(), () -> decode(envelope), tx));
                return;
            }
            HopCount.requireWithinLimit(envelope);
            var message = decode(envelope);
            RoutingOutcome outcome;
            try {
                outcome = store(envelope, destination, message);
            } catch (NotStoredException e) {
                EncodedMessage.discard(message);
                throw e;
            }
            if (outcome instanceof NotStored failure) {
                throw failure.reason() == MessageEnd.ADDRESS_FULL
                        ? NotStoredException.temporary(failure.describe())
                        : NotStoredException.permanent(failure.cause());
            }
        } catch (NotStoredException e) {
            if (!e.isPermanent()) {
                throw e;
            }
            deadLetter(envelope, e.reason());
        }
    }

    /** A range can begin between an address and the topic, which is then on yet another shard. */
    private void deliverRedirected(Envelope envelope) throws Exception {
        if (!destinations.tenants().owners().isRemote(envelope.address().toString())) {
            deliver(envelope);
            return;
        }
        var message = decode(envelope);
        envelope.mode().applyTo(message, envelope.mark().user());
        var topic = new DestinationResolver.Destination(envelope.address(), RoutingType.MULTICAST, null, false);
        if (route(envelope, topic, message) instanceof NotStored failure) {
            throw NotStoredException.temporary(failure.describe());
        }
    }

    private Message decode(Envelope envelope) throws Exception {
        var message = envelope.decode(server.getStorageManager());
        new ForwardOrigin(source, "").applyTo(message);
        return message;
    }

    private void requireCapacity(Envelope envelope, DestinationResolver.Destination destination) throws Exception {
        var queue = destination.queue();
        var pages = destinations.namesForeignQueue(destination.address())
                ? null
                : server.getPagingManager().getPageStore(CompositeAddress.extractAddressName(destination.address()));
        if (envelope.hasLeftQueue() || (queue != null && !envelope.mayBeDropped())) {
            if (queue != null && !queue.isEnabled()) {
                throw NotStoredException.temporary("queue " + queue.getName() + " is disabled");
            }
            requireNotDropping(destination.address());
        }
        if (pages != null && pages.getAddressFullMessagePolicy() == AddressFullMessagePolicy.FAIL && pages.isFull()) {
            throw NotStoredException.temporary("address " + destination.address() + " is full");
        }
        if (envelope.isDeadLetter()) {
            return;
        }
        LongSupplier bytes = envelope.message()::size;
        var isDelayed = dueMillis(envelope) > context.now();
        try {
            policy.check(
                    SendPath.SUBSCRIBED_QUEUE,
                    new ApiSend(
                            destination.address(),
                            queue,
                            pages,
                            rulesOf(envelope, queue),
                            routed + 1,
                            List.of(),
                            isDelayed,
                            bytes));
            if (envelope.mode().isClient() && queue instanceof GateQueue gate) {
                gate.rules().rate().admit(TrafficClass.SEND, Duration.ZERO);
                gate.rules().rate().sent(bytes);
            }
        } catch (CmqException full) {
            throw NotStoredException.temporary(full.message());
        }
    }

    /** Returns the delivery time on this shard's clock. A delay would end early if the source's clock is behind. */
    private long dueMillis(Envelope envelope) {
        return envelope.dueMillis() + (envelope.isDelayRelative() ? sourceLagMillis : 0);
    }

    private void requireNotDropping(SimpleString address) throws Exception {
        if (MessageRouter.of(server).wouldDrop(address)) {
            throw NotStoredException.temporary("address " + address + " is full");
        }
    }

    /** A divert's copy is exempt from the limits of its queue, as on one shard. */
    private static @Nullable SendRules rulesOf(Envelope envelope, @Nullable Queue queue) {
        return envelope.mode() != ForwardMode.BROKER && queue instanceof GateQueue gate
                ? Send.rulesOf(gate).orElse(null)
                : null;
    }

    private RoutingOutcome store(Envelope envelope, DestinationResolver.Destination destination, Message message)
            throws Exception {
        var address = destination.address();
        if (MessageProbe.faultOf(message).isPresent() && hasFilter(address)) {
            throw NotStoredException.permanent(
                    "the message cannot be read, so the filters of the address cannot be applied");
        }
        var id = envelope.deduplicates() ? message.getDuplicateIDBytes() : null;
        if (id != null && isDuplicate(address, id)) {
            context.drops().record(MessageEnd.DUPLICATE, address, destination.queue(), message, tx);
            EncodedMessage.discard(message);
            return RoutingOutcome.Accepted.DUPLICATE;
        }
        if (!envelope.isDeadLetter()) {
            applyRules(envelope, destination, message);
        }
        if (dueMillis(envelope) != envelope.dueMillis()) {
            message.setScheduledDeliveryTime(dueMillis(envelope));
            MessageEncoding.update(message);
        }
        if (envelope.mode() == ForwardMode.MQTT) {
            message.setRoutingType(destination.routing());
            context.part(MessageRetainer.class).retain(message, tx);
        }
        var outcome = route(envelope, destination, message);
        if (id != null) {
            duplicateIds.add(new DuplicateId(address, ByteBuffer.wrap(id)));
            repeatedSends.claimOnCommit(tx, address, id);
        }
        return outcome;
    }

    private boolean hasFilter(SimpleString address) throws Exception {
        var bindings = server.getPostOffice().getBindingsForAddress(CompositeAddress.extractAddressName(address));
        return bindings.getBindings().stream().anyMatch(binding -> binding.getFilter() != null);
    }

    private boolean isDuplicate(SimpleString address, byte[] id) throws NotStoredException {
        // An id is in the cache before its message is durable, and may leave the pending ones at any moment.
        var isKnown = repeatedSends.ids(address).contains(id);
        if (repeatedSends.isPending(address, id)) {
            throw NotStoredException.temporary("another message with the same duplicate id is being stored");
        }
        return isKnown
                || repeatedSends.ids(address).contains(id)
                || duplicateIds.contains(new DuplicateId(address, ByteBuffer.wrap(id)));
    }

    private void applyRules(Envelope envelope, DestinationResolver.Destination destination, Message message)
            throws Exception {
        var queue = destination.queue();
        var rules = rulesOf(envelope, queue);
        try {
            if (rules != null && !envelope.isAdmitted()) {
                BodySizeRule.check(rules, message);
            }
            if (!destination.isDirect()) {
                context.part(TopicEngine.class).prepareForwarded(destination.address(), message, destination.routing());
            }
        } catch (CmqException e) {
            throw e.error() == CmqError.MESSAGE_TOO_LARGE
                    ? NotStoredException.permanent(e.message())
                    : NotStoredException.temporary(e.message());
        }
        if (queue != null
                && queue.getRoutingType() == RoutingType.ANYCAST
                && !queue.isTemporary()
                && !message.isDurable()
                && !policy.limits().storesAsSent(queue.getAddress().toString())) {
            DurabilityUpgrade.makeDurable(message);
            MessageEncoding.update(message);
        }
    }

    /** Sends a message that cannot be stored to the dead-letter address, which may be on yet another shard. */
    void deadLetter(Envelope envelope, String cause) throws Exception {
        HopCount.arrived(envelope, tx);
        var message = decode(envelope);
        var isRepeated = !envelope.mode().isClient()
                && MessageMapper.deadLetter(message)
                        .filter(letter -> !envelope.isDeadLetter() || Undeliverable.isReasonOf(letter))
                        .isPresent();
        EncodedMessage.discard(message);
        var why = new Undeliverable(envelope.address(), cause, envelope.isDeadLetter(), isRepeated);
        requireDeadLettered(envelope, DeadLetters.of(server).storeUndeliverable(() -> decode(envelope), why, tx));
    }

    private static void requireDeadLettered(Envelope envelope, boolean isStored) throws NotStoredException {
        if (!isStored) {
            throw NotStoredException.temporary(
                    "the dead-letter queue for " + envelope.address() + " is full or disabled");
        }
    }

    private static Origin originOf(Envelope envelope) {
        return switch (envelope.mode()) {
            case CLIENT, MQTT -> envelope.mayBeDropped() ? Origin.FORWARDED : Origin.FORWARDED_BELOW_LEVEL_7;
            case SUBSCRIPTION -> Origin.SUBSCRIPTION;
            case MOVE -> Origin.MOVE;
            case BROKER, UNDELIVERABLE -> envelope.isDeadLetter() ? Origin.DEAD_LETTERING : Origin.DIVERT;
        };
    }

    private RoutingOutcome route(Envelope envelope, DestinationResolver.Destination destination, Message message)
            throws Exception {
        var queue = destination.queue();
        Binding binding = null;
        if (queue != null && destination.isDirect()) {
            binding = Objects.requireNonNull(server.getPostOffice().getBinding(queue.getName()), "deleted queue");
            message.setAddress(
                    QueueAddress.ofMovedMessage(server, message.getAddressSimpleString(), queue.getAddress()));
            message.setRoutingType(queue.getRoutingType());
            MessageEncoding.update(message);
        }
        var stored = LargeServerMessageImpl.checkLargeMessage(message, server.getStorageManager());
        new ForwardOrigin(source, Accounts.idOf(envelope.mark().user())).applyTo(stored);
        var routing = new RoutingContextImpl(tx).setDuplicateDetection(envelope.deduplicates());
        routing.setRoutingType(destination.routing());
        routing.setAddress(destination.address());
        var outcome = MessageRouter.of(server).transfer(stored, originOf(envelope), routing, binding);
        routed++;
        if (queue != null) {
            DeletedQueueSendGuard.requireOpen(queue);
        }
        return outcome;
    }

    private record DuplicateId(SimpleString address, ByteBuffer id) {}

    /** Holds the components of the engine that a delivery needs. */
    record Factory(
            ActiveMQServer server,
            EngineContext context,
            SendPolicy policy,
            DuplicateSendHandler repeatedSends,
            DestinationResolver destinations) {
        /** Begins the delivery of a batch. */
        BatchDelivery begin(ForwardBatch batch, Transaction tx) {
            return new BatchDelivery(this, batch, tx);
        }
    }
}
