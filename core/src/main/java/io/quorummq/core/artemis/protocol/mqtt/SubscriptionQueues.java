/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.QueueOwnershipPolicy;
import io.quorummq.core.credential.ExternalAccount;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQAddressExistsException;
import org.apache.activemq.artemis.api.core.ActiveMQQueueExistsException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Checks, creates and deletes this shard's queues for {@link SpreadSubscriptions}, whose session may be on any shard. */
record SubscriptionQueues(ActiveMQServer server, SubscriptionStore store, RetainedMessages retained) {
    static final String FOREIGN = "foreign";
    static final String PRESENT = "present";

    /** The requests. Each has a client id and a topic filter, and can be repeated. The names are sent between shards. */
    enum Request {
        /** Takes the session's owner, and responds whether the subscription's queue name is foreign, present or free. */
        CHECK,
        /** Takes the durability and the selector of a new queue, and responds with the name of the queue to consume. */
        OPEN,
        /** Takes the name of that queue, and adds the retained messages to it. */
        SEND_RETAINED,
        /** Responds whether a session of this shard has the subscription. */
        FIND_SUBSCRIBER,
        /** Takes a qualified name, and responds whether it names a queue. */
        FIND_QUEUE,
        DELETE
    }

    List<String> execute(List<String> request, Callable<ServerSession> client) throws Exception {
        var clientId = request.get(1);
        var filter = request.get(2);
        var name = store.queueName(clientId, filter);
        switch (Request.valueOf(request.get(0))) {
            case CHECK -> {
                var queue = server.locateQueue(name);
                return queue == null
                        ? List.of()
                        : List.of(isForeign(queue, filter, request.get(3), client) ? FOREIGN : PRESENT);
            }
            case OPEN -> {
                var isDurable = Boolean.parseBoolean(request.get(3));
                return List.of(open(clientId, filter, isDurable, request.get(4), client.call())
                        .toString());
            }
            case SEND_RETAINED -> {
                var queue = server.locateQueue(request.get(3));
                if (queue != null) {
                    retained.copyTo(queue, store.address(filter));
                }
            }
            case FIND_SUBSCRIBER -> {
                return hasSubscriber(clientId, filter) ? List.of(PRESENT) : List.of();
            }
            case FIND_QUEUE -> {
                return namesQueue(request.get(3)) ? List.of(PRESENT) : List.of();
            }
            case DELETE -> {
                // The client has a session here too if its login has moved to this shard.
                if (!hasSubscriber(clientId, filter)) {
                    store.deleteQueue(clientId, filter);
                }
            }
        }
        return List.of();
    }

    /**
     * Returns whether an existing queue belongs to something other than this subscription. Artemis names a queue after
     * the client id or share name and the topic, and would use any queue with that name.
     */
    boolean isForeign(Queue queue, String filter, @Nullable String sessionOwner, Callable<ServerSession> client)
            throws Exception {
        if (!queue.getAddress().equals(store.address(filter))) {
            return true;
        }
        if (queue.isConfigurationManaged()) {
            return false;
        }
        if (MQTTUtil.isSharedSubscription(filter)) {
            var parts = MQTTUtil.decomposeSharedSubscriptionTopicFilter(filter);
            var account = CredentialSecurityManager.accountOf(client.call());
            return store.has(parts.getA(), parts.getB())
                    || new QueueOwnershipPolicy(server)
                            .missingPermission(account, queue, CheckType.CONSUME)
                            .isPresent();
        }
        var creator = queue.getUser();
        var owner = ExternalAccount.nameIn(Objects.toString(sessionOwner, ""));
        return (creator != null && !creator.toString().equals(owner))
                || store.isShared(queue.getName().toString());
    }

    /**
     * Returns whether {@code address::queue} has that meaning on this shard, because the address is anycast or was created explicitly,
     * or because the queue exists at an address that matches it.
     */
    boolean namesQueue(String qualifiedName) {
        var address = CompositeAddress.extractAddressName(qualifiedName);
        var known = server.getAddressInfo(SimpleString.of(address));
        var queue = server.locateQueue(qualifiedName);
        return (known != null
                        && (!known.isAutoCreated() || known.getRoutingTypes().contains(RoutingType.ANYCAST)))
                || (queue != null && store.matches(address, queue.getAddress()));
    }

    private boolean hasSubscriber(String clientId, String filter) {
        return MQTTUtil.isSharedSubscription(filter)
                ? store.isShared(store.queueName(clientId, filter).toString())
                : store.has(clientId, filter);
    }

    /** Follows Artemis' rules: a subscriber to a topic gets a queue of its own, and one to a queue consumes from it. */
    SimpleString open(String clientId, String filter, boolean isDurable, String selector, ServerSession client)
            throws Exception {
        var address = store.address(filter);
        var wanted = QueueConfiguration.of(store.queueName(clientId, filter))
                .setAddress(address)
                .setDurable(isDurable)
                .setFilterString(selector);
        var existing = server.locateQueue(wanted.getName());
        if (existing != null) {
            if (!existing.getAddress().equals(address)) {
                throw new ActiveMQSecurityException("queue " + existing.getName() + " belongs to another address");
            }
            return existing.getName();
        }
        var known = client.getAddress(address);
        if (known == null) {
            createTopic(address, client);
        } else if (!known.getRoutingTypes().contains(RoutingType.MULTICAST)) {
            var queues = client.executeBindingQuery(address).getQueueNames();
            if (!queues.isEmpty()) {
                return queues.contains(address) ? address : queues.get(0);
            }
            return create(
                    wanted.setName(address).setRoutingType(RoutingType.ANYCAST).setDurable(true), client);
        }
        return create(wanted.setRoutingType(RoutingType.MULTICAST), client);
    }

    private static void createTopic(SimpleString address, ServerSession client) throws Exception {
        if (!client.executeBindingQuery(address).isAutoCreateAddresses()) {
            throw ActiveMQMessageBundle.BUNDLE.addressDoesNotExist(address);
        }
        try {
            client.createAddress(address, RoutingType.MULTICAST, true);
        } catch (ActiveMQAddressExistsException createdMeanwhile) {
            // Another subscriber or a publisher was faster.
        }
    }

    private static SimpleString create(QueueConfiguration queue, ServerSession client) throws Exception {
        try {
            return client.createQueue(queue).getName();
        } catch (ActiveMQQueueExistsException createdMeanwhile) {
            return queue.getName();
        }
    }
}
