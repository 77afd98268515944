/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.AddressLookups;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.Routing;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.queue.send.SendTransaction;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.TenantAdmissions;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Bindings;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ComponentConfigurationRoutingType;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.DivertImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the messages for addresses of other shards into outboxes. It is installed only in an engine that has a part of
 * a spread tenant, so that other engines do no extra work for a message.
 */
final class RemoteRouting implements SendStep {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteRouting.class);
    private static final Set<String> LOOKUPS =
            Set.of("getBindingsForRoutingAddress", "getExistingBindingsForRoutingAddress");

    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final TenantAdmissions admissions;
    private final OutboxRegistry outboxes;
    private final long messageBytesMax;
    private final InstantSource clock;
    private final FeatureLevel level;
    private volatile boolean isInstalled;
    private volatile DuplicateIdListener duplicateIds = (session, tx, address, id) -> {};

    RemoteRouting(
            ActiveMQServer server,
            TenantEngine tenants,
            OutboxRegistry outboxes,
            long messageBytesMax,
            InstantSource clock,
            FeatureLevel level) {
        this.server = server;
        this.owners = tenants.owners();
        this.admissions = tenants.admissions();
        this.outboxes = outboxes;
        this.messageBytesMax = messageBytesMax;
        this.clock = clock;
        this.level = level;
    }

    void onDuplicateId(DuplicateIdListener listener) {
        duplicateIds = listener;
    }

    /** A dead letter has grown by its headers, and may have been sent without passing an outbox. */
    void checkSize(String address, Message message, boolean isDeadLetter) throws SendRejectedException {
        if (message.getWholeMessageSize() > (isDeadLetter ? messageBytesMax * 3 / 2 : messageBytesMax)) {
            throw new SendRejectedException("the message to " + address + " has " + message.getWholeMessageSize()
                    + " bytes; allowed for an address on another shard: " + messageBytesMax
                    + ". Send it with a credential that has --near for this address");
        }
    }

    /** Makes the post office report {@link RemoteBindings}. */
    synchronized void install() {
        if (isInstalled) {
            return;
        }
        isInstalled = true;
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
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address) {
        if (!isInstalled) {
            return;
        }
        var isRemote = owners.isRemote(address.toString());
        if (isRemote) {
            var mode =
                    session.getRemotingConnection() instanceof MQTTConnection ? ForwardMode.MQTT : ForwardMode.CLIENT;
            mode.applyTo(message, CredentialSecurityManager.accountOf(session));
        }
        if (tx != null && SendTransaction.includesSend(session, tx)) {
            var id = message.getDuplicateIDBytes();
            if (id == null) {
                tx.putProperty(TransactionProperty.HAS_SEND_WITHOUT_ID.index(), true);
            } else if (isRemote) {
                duplicateIds.onSend(session, tx, CompositeAddress.extractAddressName(address), id);
            }
        }
    }

    /** Stores the message's envelope, and routes the message itself to the outbox until {@link #beforeStore}. */
    void route(Message message, RoutingContext context) throws Exception {
        context.clear().setReusable(false);
        if (Thread.holdsLock(server.getPostOffice().getNotificationLock())) {
            // A notification that nobody reads, which send-to-dla-on-no-route has redirected. An outbox needs the post
            // office's monitor, which comes before this lock.
            return;
        }
        var routing = MessageRouter.of(server).routingOf(message, context);
        var tx = context.getTransaction();
        var address =
                CompositeAddress.extractAddressName(context.getAddress(message)).toString();
        try {
            if ((address + "::").equals(message.getAddress())) {
                throw new SendRejectedException(
                        "the queue name in " + address + ":: is empty; allowed: ADDRESS::QUEUE");
            }
            checkSize(address, message, routing.isOfDeadLetter());
            var envelope = Envelope.of(message, routing.sent(), context, isExtraCopy(message, routing), level);
            var outbox = reserveOutbox(address);
            outbox.store(envelope, clock.millis(), tx);
            context.addQueue(outbox.queue().getAddress(), outbox.queue());
        } catch (ActiveMQException rejection) {
            var fallback = localDeadLetterName(message, routing).flatMap(this::usableQueue);
            if (fallback.isPresent()) {
                var kept = fallback.get().getAddress();
                if (routing.origin() == Origin.SUBSCRIPTION || isExtraCopy(message, routing)) {
                    // A redrive sends a copy to its target. The queue that the original has left would get it twice.
                    var why =
                            new Undeliverable(routing.address(), String.valueOf(rejection.getMessage()), false, false);
                    DeadLetters.of(server).markUndeliverable(message, why);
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

    /** Checks the tenant after the reservation, so that a deletion either sees the reservation or rejects the send. */
    private Outbox reserveOutbox(String address) throws Exception {
        var outbox = outboxes.reserve(address);
        if (admissions.isClosed(outbox.name().tenant()) || !owners.isRemote(address)) {
            outbox.cancelReservation();
            throw new SendRejectedException("cannot forward a message to " + address + ": its tenant is being deleted");
        }
        return outbox;
    }

    /**
     * Returns the address that a dead letter or an expired message has left, or at which it was copied. No producer
     * could act on an error for such a message.
     */
    private Optional<String> deadLetterOrigin(Message message, Routing routing) {
        var origin =
                routing.isCopy() ? routing.root().address() : message.getBrokerProperty(Message.HDR_ORIGINAL_ADDRESS);
        return Optional.ofNullable(origin)
                .filter(any -> routing.isOfDeadLetter())
                .map(Object::toString);
    }

    /** Returns whether a divert has copied the message while a queue of its own address takes the original. */
    private boolean isExtraCopy(Message message, Routing routing) {
        return routing.diverts()
                .filter(divert -> !divert.isExclusive())
                .flatMap(divert -> QueueAddress.targetsOf(server, divert.getAddress()).stream())
                .anyMatch(binding -> binding.getBindable() instanceof Queue
                        && (binding.getFilter() == null || binding.getFilter().match(message)));
    }

    /** Returns the queue of this shard for a dead letter or an expired message that no outbox takes. */
    private Optional<SimpleString> localDeadLetterName(Message message, Routing routing) {
        // A range can begin between a name and its first candidate.
        return deadLetterOrigin(message, routing).map(CompositeAddress::extractAddressName).stream()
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
                    && !MessageRouter.of(server).wouldDrop(name);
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
    public void beforeStore(Message message, RoutingContext context) {
        if (isInstalled
                && context.getQueueCount() == 1
                && context.getContexListing().keySet().stream().anyMatch(InternalQueues.OUTBOX::include)) {
            context.clear().setReusable(false);
        }
    }
}
