/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.AddressLookups;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterMover;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.storage.message.DeadLetterCopies;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeadLetterEvent;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.Bindings;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ComponentConfigurationRoutingType;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.DivertImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the messages for addresses of other shards into outboxes. It is installed only in an engine that has a part of
 * a spread tenant, so that other engines do no extra work for a message.
 */
final class RemoteRouting implements ActiveMQServerMessagePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteRouting.class);
    private static final Set<String> LOOKUPS =
            Set.of("getBindingsForRoutingAddress", "getExistingBindingsForRoutingAddress");

    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final OutboxRegistry outboxes;
    private final long messageBytesMax;
    private final InstantSource clock;
    private boolean isInstalled;

    RemoteRouting(
            ActiveMQServer server,
            TenantResolver owners,
            OutboxRegistry outboxes,
            long messageBytesMax,
            InstantSource clock) {
        this.server = server;
        this.owners = owners;
        this.outboxes = outboxes;
        this.messageBytesMax = messageBytesMax;
        this.clock = clock;
    }

    /** Makes the post office report {@link RemoteBindings}. */
    synchronized void install() {
        if (isInstalled) {
            return;
        }
        isInstalled = true;
        server.registerBrokerPlugin(this);
        AddressLookups.intercept(server.getPostOffice(), (method, subject) -> {
            if (LOOKUPS.contains(method)
                    && subject instanceof SimpleString address
                    && owners.isRemote(address.toString())) {
                return bindingsOf(address);
            }
            return null;
        });
    }

    private Bindings bindingsOf(SimpleString address) {
        var name = InternalQueues.OUTBOX.name("remote");
        var divert = new DivertImpl(
                name,
                address,
                name,
                name,
                true,
                null,
                null,
                server.getPostOffice(),
                server.getStorageManager(),
                ComponentConfigurationRoutingType.PASS);
        return new RemoteBindings(address, new DivertBinding(-1, address, divert), this);
    }

    @Override
    public void beforeSend(
            ServerSession session,
            @Nullable Transaction tx,
            Message message,
            boolean direct,
            boolean noAutoCreateQueue) {
        var address = session.removePrefix(message.getAddressSimpleString());
        if (address == null || owners.isRemote(address.toString())) {
            var mode =
                    session.getRemotingConnection() instanceof MQTTConnection ? ForwardMode.MQTT : ForwardMode.CLIENT;
            mode.applyTo(message, CredentialSecurityManager.accountOf(session));
        }
    }

    /** Stores the message's envelope, and routes the message itself to the outbox until {@link #beforeMessageRoute}. */
    void route(Message message, RoutingContext context) throws Exception {
        context.clear().setReusable(false);
        var tx = context.getTransaction();
        var address =
                CompositeAddress.extractAddressName(context.getAddress(message)).toString();
        try {
            if ((address + "::").equals(message.getAddress())) {
                throw new SendRejectedException(
                        "the queue name in " + address + ":: is empty; allowed: ADDRESS::QUEUE");
            }
            // A dead letter has grown by its headers, and may have been sent without passing an outbox.
            if (message.getWholeMessageSize() > messageBytesMax
                    && (message.getWholeMessageSize() > messageBytesMax * 3 / 2
                            || deadLetterOrigin(message).isEmpty())) {
                throw new SendRejectedException("the message to " + address + " has " + message.getWholeMessageSize()
                        + " bytes; allowed for an address on another shard: " + messageBytesMax
                        + ". Send it with a credential that has --near for this address");
            }
            var envelope = Envelope.of(message, context, isExtraCopy(message));
            var outbox = outboxes.reserve(address);
            outbox.store(envelope, clock.millis(), tx);
            context.addQueue(outbox.queue().getAddress(), outbox.queue());
        } catch (ActiveMQException rejection) {
            var fallback = localDeadLetterName(message).flatMap(this::usableQueue);
            if (fallback.isPresent()) {
                var kept = fallback.get().getAddress();
                if (modeOf(message) == ForwardMode.SUBSCRIPTION || isExtraCopy(message)) {
                    markUndeliverable(message, context.getAddress(message), rejection);
                }
                message.setAddress(kept);
                MessageEncoding.updateAfterMove(message);
                context.addQueue(kept, fallback.get());
                return;
            }
            if (tx != null) {
                // A core client does not wait for the response to a send in a transaction.
                tx.markAsRollbackOnly(rejection);
            }
            throw rejection;
        }
    }

    /** Makes a redrive send a copy to its target. The queue that the original has left would get it twice. */
    private void markUndeliverable(Message copy, SimpleString target, ActiveMQException rejection) {
        var queue = CompositeAddress.extractQueueName(target);
        var reason = BatchDelivery.UNDELIVERABLE_TO + target + ": " + rejection.getMessage();
        DeadLetterHistory.add(
                copy, copy, new DeadLetterEvent(clock.millis(), new DeadLetter(queue.toString(), reason), 0));
        copy.referenceOriginalMessage(copy, queue);
        MessageMapper.setDeadLetterReason(copy, reason);
    }

    private static ForwardMode modeOf(Message message) {
        return ForwardMode.markOf(message).map(ForwardMode.Mark::mode).orElse(ForwardMode.BROKER);
    }

    /**
     * Returns the address that a dead letter or an expired message has left, or at which it was copied. No producer
     * could act on an error for such a message.
     */
    private Optional<String> deadLetterOrigin(Message message) {
        var mode = modeOf(message);
        var isOriginal = (mode == ForwardMode.BROKER || mode == ForwardMode.UNDELIVERABLE)
                && MessageMapper.deadLetter(message).isPresent()
                && divertOf(message).isEmpty();
        return isOriginal
                ? Optional.ofNullable(message.getBrokerProperty(Message.HDR_ORIGINAL_ADDRESS))
                        .map(Object::toString)
                : DeadLetterCopies.address();
    }

    /** Returns whether a divert has copied the message while a queue of its own address takes the original. */
    private boolean isExtraCopy(Message message) throws Exception {
        var divert = divertOf(message).filter(any -> !any.isExclusive());
        return divert.isPresent()
                && server.getPostOffice().getDirectBindings(divert.get().getAddress()).stream()
                        .anyMatch(binding -> binding.getBindable() instanceof Queue
                                && (binding.getFilter() == null
                                        || binding.getFilter().match(message)));
    }

    /** Returns the divert that has made this copy. */
    private Optional<Binding> divertOf(Message message) {
        return Optional.ofNullable(message.getBrokerProperty(Message.HDR_ORIGINAL_QUEUE))
                .map(name -> server.getPostOffice().getBinding(SimpleString.of(name.toString())))
                .filter(DivertBinding.class::isInstance);
    }

    /** Returns the queue of this shard for a dead letter or an expired message that no outbox takes. */
    private Optional<SimpleString> localDeadLetterName(Message message) {
        // A range can begin between a name and its first candidate.
        return deadLetterOrigin(message).map(CompositeAddress::extractAddressName).stream()
                .flatMap(origin -> Stream.of(origin + ".DLQ", origin + "-DLQ"))
                .filter(name -> !owners.isForeign(name) && !owners.isRemote(name))
                .map(SimpleString::of)
                .findFirst();
    }

    /** Creates the queue if necessary. The result is empty if it cannot be created or might not keep the message. */
    private Optional<Queue> usableQueue(SimpleString name) {
        try {
            var known = server.locateQueue(name);
            var queue = known != null ? known : server.createQueue(QueueAddress.queue(name), true);
            var keepsMessages = queue.isDurable()
                    && queue.isEnabled()
                    && queue.getRoutingType() == RoutingType.ANYCAST
                    && queue.getAddress().equals(name)
                    && !new DeadLetterMover(server, clock).wouldDrop(name);
            return keepsMessages ? Optional.of(queue) : Optional.empty();
        } catch (Exception e) {
            LOG.debug("Failed to create the dead-letter queue {}", name, e);
            return Optional.empty();
        }
    }

    /**
     * Removes the outbox from the routing result. Artemis has counted the message as routed by now, and neither stores it
     * nor treats it as unroutable.
     */
    @Override
    public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean rejectDuplicates) {
        if (context.getQueueCount() == 1
                && context.getContexListing().keySet().stream().anyMatch(InternalQueues.OUTBOX::include)) {
            context.clear().setReusable(false);
        }
    }
}
