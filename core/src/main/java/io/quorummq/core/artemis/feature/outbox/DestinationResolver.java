/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.queue.catalog.ForeignNameForms;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.TenantEngine;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Finds the queue or topic of a forwarded message, and auto-creates it as a send on this shard would. */
record DestinationResolver(
        ActiveMQServer server, TenantEngine tenants, CredentialSecurityManager security, ForeignNameForms forms) {
    Destination resolve(Envelope envelope) throws Exception {
        var address = envelope.address();
        return switch (envelope.mode()) {
            case MOVE -> Destination.exactly(existingQueue(address));
            case SUBSCRIPTION -> {
                if (at(address, RoutingType.ANYCAST).queue() == null) {
                    create(QueueAddress.queue(address));
                }
                yield at(address, RoutingType.ANYCAST);
            }
            case UNDELIVERABLE -> at(address, null);
            case CLIENT, MQTT, BROKER -> resolveAddress(envelope);
        };
    }

    private Queue existingQueue(SimpleString address) throws NotStoredException {
        var queue = server.locateQueue(CompositeAddress.extractQueueName(address));
        var owners = tenants.owners();
        if (queue == null || !owners.of(queue.getAddress().toString()).equals(owners.of(address.toString()))) {
            throw NotStoredException.permanent("the queue does not exist");
        }
        return queue;
    }

    private Destination resolveAddress(Envelope envelope) throws Exception {
        if (envelope.isDeadLetter()) {
            DeadLetters.of(server)
                    .targets()
                    .createQueueFor(SimpleString.of(envelope.deadLetterOf()), envelope.address());
        }
        return resolve(
                new Request(envelope.address(), envelope.routing(), envelope.mark(), false, envelope.mayBeDropped()));
    }

    /** Works like {@link #resolve(Envelope)} for a message that a client has yet to send, and creates nothing. */
    Destination preview(SendTarget.Key key) throws Exception {
        var mark = new ForwardMode.Mark(key.isMqtt() ? ForwardMode.MQTT : ForwardMode.CLIENT, key.account());
        return resolve(
                new Request(key.address(), new Envelope.Routing(key.routing(), key.isStated()), mark, true, true));
    }

    private Destination resolve(Request request) throws Exception {
        var address = request.address();
        var known = server.getAddressInfo(CompositeAddress.extractAddressName(address));
        if (known == null
                && request.mayBeDropped()
                && request.mark().mode() == ForwardMode.MQTT
                && !settingsOf(address).isAutoCreateAddresses()) {
            return at(address, RoutingType.MULTICAST); // Wildcard subscribers need no address.
        }
        var routing = routingOf(request, known);
        if (known != null
                && routing != null
                && (routing == RoutingType.MULTICAST || namesForeignQueue(address))
                && request.mark().mode() == ForwardMode.CLIENT
                && !known.getRoutingTypes().contains(routing)
                && !settingsOf(address).isAutoCreateAddresses()) {
            throw NotStoredException.permanent(
                    "the " + (routing == RoutingType.MULTICAST ? "topic" : "queue") + " does not exist");
        }
        if (request.mark().mode().isClient()
                && namesForeignQueue(address)
                && QueueAddress.bindingsOf(server, address).isEmpty()) {
            throw NotStoredException.permanent("the name is used by a queue of another address");
        }
        var needsQueue = CompositeAddress.isFullyQualified(address)
                ? server.locateQueue(CompositeAddress.extractQueueName(address)) == null
                : routing == RoutingType.ANYCAST && !hasQueue(address);
        if (needsQueue || known == null) {
            autoCreate(
                    request,
                    routing != null ? routing : QueueAddress.defaultTypeAt(server, address),
                    known,
                    needsQueue);
        }
        return at(address, routing);
    }

    private @Nullable RoutingType routingOf(Request request, @Nullable AddressInfo known) {
        var type = request.routing().type();
        if (known == null || known.getRoutingTypes().isEmpty()) {
            return type != null ? type : QueueAddress.defaultTypeAt(server, request.address());
        }
        var isWrongGuess = !request.routing().isStated()
                && type != null
                && !known.getRoutingTypes().contains(type);
        return isWrongGuess || request.mark().mode() == ForwardMode.MQTT ? known.getRoutingType() : type;
    }

    /** Returns whether the address has a queue, or an exclusive divert in its place. */
    private boolean hasQueue(SimpleString address) throws Exception {
        return QueueAddress.targetsOf(server, address).stream()
                .anyMatch(binding -> binding.getBindable() instanceof Queue queue
                        ? queue.getRoutingType() == RoutingType.ANYCAST
                        : binding.isExclusive());
    }

    private void autoCreate(Request request, RoutingType routing, @Nullable AddressInfo known, boolean needsQueue)
            throws Exception {
        var name = CompositeAddress.extractAddressName(request.address());
        var settings = settingsOf(name);
        var user = request.mark().user();
        var missing = "the " + (needsQueue ? "queue" : "address") + " does not exist";
        var needsAddress = known == null || !known.getRoutingTypes().contains(routing);
        if (user.isEmpty()
                || (needsAddress && !settings.isAutoCreateAddresses())
                || (needsQueue && !settings.isAutoCreateQueues())) {
            throw NotStoredException.permanent(missing);
        }
        var objection = forms.objectionTo(name);
        if (objection.isPresent() && request.mark().mode() != ForwardMode.MQTT) {
            throw NotStoredException.permanent(objection.get());
        }
        var queue = QueueConfiguration.of(CompositeAddress.extractQueueName(request.address()))
                .setAddress(name)
                .setRoutingType(routing);
        var needed = Stream.concat(
                needsAddress ? Stream.of(CheckType.CREATE_ADDRESS) : Stream.empty(),
                needsQueue && !security.mayCreate(user, queue)
                        ? Stream.of(CheckType.CREATE_DURABLE_QUEUE)
                        : Stream.empty());
        var lacking = security.missingPermission(user, name, needed.toArray(CheckType[]::new));
        if (lacking.isPresent()) {
            throw NotStoredException.denied(
                    missing + ", and user " + Accounts.idOf(user) + " lacks permission " + lacking.get());
        }
        if (request.isPreview()) {
            create(() -> requireCapacity(needsQueue ? queue : null, name));
        } else if (needsQueue) {
            if (!queue.getName().equals(name)) {
                queue.setUser(Accounts.idOf(user));
            }
            create(queue.setAutoCreated(true).setAutoCreateAddress(true));
        } else {
            create(() -> {
                tenants.requireTopicCapacity(name);
                return server.addAddressInfo(new AddressInfo(name, routing).setAutoCreated(true));
            });
        }
    }

    private boolean requireCapacity(@Nullable QueueConfiguration queue, SimpleString address) throws Exception {
        if (queue == null) {
            tenants.requireTopicCapacity(address);
        } else {
            tenants.requireCapacity(queue);
        }
        return true;
    }

    private void create(QueueConfiguration queue) throws Exception {
        var taken = server.getPostOffice().getBinding(queue.getName());
        if (taken != null
                && !(taken.getAddress().equals(queue.getAddress())
                        && taken.getBindable() instanceof Queue same
                        && same.getRoutingType() == queue.getRoutingType())) {
            throw NotStoredException.permanent("the name is used by a subscription or divert of " + taken.getAddress());
        }
        create(() -> {
            tenants.requireCapacity(queue);
            return server.createQueue(queue, true);
        });
    }

    private static void create(Callable<?> creation) throws Exception {
        try {
            creation.call();
        } catch (CmqException limit) {
            // The memory alarm is reported as an internal error, and clears by itself.
            throw limit.error() == CmqError.INTERNAL_ERROR
                    ? NotStoredException.temporary(limit.message())
                    : NotStoredException.permanent(limit.message());
        } catch (ActiveMQAMQPNotFoundException wasTemporary) {
            throw NotStoredException.permanent("the temporary queue was deleted");
        }
    }

    /** Returns whether a qualified name has the queue of another address, so that the state of its own address is irrelevant. */
    boolean namesForeignQueue(SimpleString address) {
        var queue = CompositeAddress.isFullyQualified(address)
                ? server.locateQueue(CompositeAddress.extractQueueName(address))
                : null;
        return queue != null && !queue.getAddress().equals(CompositeAddress.extractAddressName(address));
    }

    private AddressSettings settingsOf(SimpleString address) {
        return server.getAddressSettingsRepository()
                .getMatch(CompositeAddress.extractAddressName(address).toString());
    }

    private Destination at(SimpleString address, @Nullable RoutingType routing) {
        var queue = server.locateQueue(CompositeAddress.extractQueueName(address));
        var isTarget = queue != null
                && queue.getAddress().equals(CompositeAddress.extractAddressName(address))
                && (routing == null || routing == queue.getRoutingType());
        return new Destination(address, routing, isTarget ? queue : null, false);
    }

    /**
     * Where a message is routed.
     *
     * @param queue the queue whose limits apply, or null for a topic
     * @param isDirect whether the message bypasses the diverts, filters and other queues of the address
     */
    record Destination(
            SimpleString address,
            @Nullable RoutingType routing,
            @Nullable Queue queue,
            boolean isDirect) {

        static Destination exactly(Queue queue) {
            return new Destination(queue.getAddress(), queue.getRoutingType(), queue, true);
        }
    }

    private record Request(
            SimpleString address,
            Envelope.Routing routing,
            ForwardMode.Mark mark,
            boolean isPreview,
            boolean mayBeDropped) {}
}
