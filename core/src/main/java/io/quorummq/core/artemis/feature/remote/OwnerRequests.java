/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.message.selector.SelectorEquivalence;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Queries, creates and deletes the queues and addresses of this shard for a client of another one. */
record OwnerRequests(RemoteContext context, OwnerSession client) {
    /** Executes a request and returns its result, which is empty if a query finds nothing. */
    List<String> execute(Frame.Operation operation, List<String> arguments) throws Exception {
        if (operation == Frame.Operation.MQTT) {
            return executeMqtt(arguments);
        }
        var session = client.session();
        var name = SimpleString.of(arguments.get(0));
        switch (operation) {
            case QUERY_QUEUE -> {
                var queue = describeQueue(name);
                if (queue.isEmpty()) {
                    KnownRanges.in(arguments).requireCurrent(context.owners());
                }
                return queue;
            }
            case QUERY_ADDRESS -> {
                KnownRanges.in(arguments).requireCurrent(context.owners());
                var address = session.getAddress(requireOwn(name));
                return address == null
                        ? List.of()
                        : List.of(RemoteAddress.of(address).text());
            }
            case MATCH_QUEUE -> {
                var queue = session.getMatchingQueue(requireOwn(name), RoutingType.valueOf(arguments.get(1)));
                return queue == null ? List.of() : List.of(queue.toString());
            }
            case CREATE_QUEUE ->
                createQueue(QueueConfiguration.fromJSON(arguments.get(0)), Boolean.parseBoolean(arguments.get(1)));
            case CREATE_SHARED_QUEUE ->
                session.createSharedQueue(requireOwn(QueueConfiguration.fromJSON(arguments.get(0))));
            case DELETE_QUEUE -> session.deleteQueue(name);
            case DESTROY_QUEUE -> context.server().destroyQueue(name, client.connection());
            case MAKE_MULTICAST -> makeMulticast(name);
            case CREATE_ADDRESS ->
                session.createAddress(
                        RemoteAddress.parse(arguments.get(1)).named(requireOwn(name)),
                        Boolean.parseBoolean(arguments.get(2)));
            case DELETE_ADDRESS ->
                context.server()
                        .removeAddressInfo(
                                requireOwn(name), client.connection(), Boolean.parseBoolean(arguments.get(1)));
            default -> throw new IllegalArgumentException("unexpected operation " + operation);
        }
        return List.of();
    }

    private List<String> executeMqtt(List<String> arguments) throws Exception {
        if (!arguments.get(0).isEmpty()) {
            requireOwn(SimpleString.of(arguments.get(0)));
        }
        return context.engine()
                .part(MqttShards.Owner.class)
                .execute(arguments.subList(1, arguments.size()), client::session);
    }

    private List<String> describeQueue(SimpleString name) throws Exception {
        var found = client.session().executeQueueQuery(name);
        var queue = found.isExists() ? context.server().locateQueue(found.getName()) : null;
        return queue == null
                ? List.of()
                : new RemoteQueue(
                                queue.getQueueConfiguration().setFilterString(found.getFilterString()),
                                found.getConsumerCount(),
                                found.getMessageCount())
                        .values();
    }

    /** Creates a queue, and if {@code mayExist} is true accepts one with the same address and filter instead. */
    private void createQueue(QueueConfiguration queue, boolean mayExist) throws Exception {
        if (queue.isTemporary() && context.server().locateQueue(queue.getName()) != null) {
            // The client may be restoring a subscription that is about to be deleted with its previous connection.
            RemoteClient.block(
                    context, context.afterCleanups(client.connection().account()));
        }
        var found = client.session().executeQueueQuery(requireOwn(queue).getName());
        if (!(mayExist
                && found.isExists()
                && found.getAddress().equals(queue.getAddress())
                && SelectorEquivalence.areSame(found.getFilterString(), queue.getFilterString()))) {
            if (queue.isTemporary()
                    && queue.getRoutingType() == RoutingType.MULTICAST
                    && !TenantResolver.isGeneratedName(queue.getAddress().toString())) {
                // A missing topic would otherwise become temporary like its first subscription.
                client.session()
                        .checkAutoCreate(
                                QueueConfiguration.of(queue.getAddress()).setRoutingType(RoutingType.MULTICAST));
            }
            client.session().createQueue(queue);
        }
    }

    /** Creates the queue of a new consumer if it is missing and the request allows that. */
    void prepare(Frame.Attach attach) throws Exception {
        if (attach.ifMissing().isEmpty()
                || client.session()
                        .executeQueueQuery(SimpleString.of(attach.queue()))
                        .isExists()) {
            return;
        }
        var queue = requireOwn(QueueConfiguration.fromJSON(attach.ifMissing()));
        if (queue.isAutoCreated()) {
            var address = context.server().getAddressInfo(queue.getAddress());
            if (CompositeAddress.isFullyQualified(attach.queue())) {
                // The JSON form does not say that the name was qualified.
                queue.setName(attach.queue());
                if (address != null && address.getRoutingType() != null) {
                    queue.setRoutingType(address.getRoutingType());
                }
            }
            client.session().checkAutoCreate(queue);
        } else if (queue.isDurable()) {
            client.session().createQueue(queue);
        } else {
            client.session().createSharedQueue(queue);
        }
    }

    private void makeMulticast(SimpleString name) throws Exception {
        var queue = context.server().locateQueue(name);
        if (queue != null) {
            context.server()
                    .updateQueue(
                            QueueConfiguration.of(queue.getQueueConfiguration()).setRoutingType(RoutingType.MULTICAST));
        }
    }

    /** Routes a reply or a half message, unless its queue or topic is gone. */
    void send(Frame.Send send) throws Exception {
        var session = client.session();
        var address = SimpleString.of(send.address());
        if (session.getAddress(address) == null) {
            throw new ActiveMQNonExistentQueueException("queue " + address + " no longer exists");
        }
        var message = send.message().decode(context.server().getStorageManager());
        try {
            session.send(
                    null,
                    address,
                    RoutingType.getType((byte) send.routingType()),
                    message,
                    false,
                    null,
                    true,
                    new RoutingContextImpl(null).setServerSession(session));
        } catch (Exception e) {
            EncodedMessage.discard(message);
            throw e;
        }
    }

    private QueueConfiguration requireOwn(QueueConfiguration queue) throws ShardUnavailableException {
        requireOwn(queue.getAddress());
        return queue;
    }

    /** The client's shard learns of a split a moment later, and then repeats the request with the new owner. */
    private SimpleString requireOwn(SimpleString address) throws ShardUnavailableException {
        if (!context.owners().shardsMatching(address.toString()).contains(context.shard())) {
            throw new ShardUnavailableException(address + " is no longer on shard " + context.shard());
        }
        return address;
    }
}
