/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.protocol.session.ResolvedName.Local;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.tenant.TenantResolver;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the Artemis JMS client has queried a topic in order to subscribe to it.
 *
 * <p>For {@code createTopic} and {@code unsubscribe}, it sends the same requests as for the start of a change of the selector.
 * They differ if the topic is reported as yet to be auto-created: a subscriber then asks to create it, and
 * {@code createTopic} does not. A producer does too, but announces itself or asks for credit next.
 * The client's requests to create what in fact exists are answered here, so they need no permission.
 */
final class TopicQueries {
    private final ActiveMQServer server;
    private final TenantSession session;

    private volatile @Nullable Query previous;

    /**
     * The client's previous request.
     *
     * @param concealed the true response if the topic was reported as missing, until the client asks to create it
     * @param maySubscribe whether the client has asked to create the topic, or is too old to do so
     */
    record Query(SimpleString address, @Nullable BindingQueryResult concealed, boolean maySubscribe) {}

    TopicQueries(ActiveMQServer server, TenantSession session) {
        this.server = server;
        this.session = session;
    }

    void begin(SimpleString address) {
        previous = new Query(address, null, isVersion1());
    }

    /** Returns the response to the query that has just begun. */
    BindingQueryResult respond(BindingQueryResult actual) throws Exception {
        var query = previous;
        if (query == null || !actual.isExists() || !mayUnsubscribe() || !mayHaveOwnSubscription(query.address())) {
            return actual;
        }
        previous = new Query(query.address(), actual, false);
        return new BindingQueryResult(
                false,
                actual.getAddressInfo(),
                actual.getQueueNames(),
                actual.isAutoCreateQueues() || actual.getQueueNames().contains(query.address()),
                true,
                actual.isDefaultPurgeOnNoConsumers(),
                actual.getDefaultMaxConsumers(),
                actual.isDefaultExclusive(),
                actual.isDefaultLastValue(),
                actual.getDefaultLastValueKey(),
                actual.isDefaultNonDestructive(),
                actual.getDefaultConsumersBeforeDispatch(),
                actual.getDefaultDelayBeforeDispatch());
    }

    /** Returns whether the session is known to belong to a JMS client with a client ID, from version 2 on. */
    boolean mayUnsubscribe() {
        return session.getRemotingConnection() instanceof CoreRemotingConnection connection
                && !isVersion1()
                && connection.getClientID() != null
                && DeletionRules.isJmsSession(server, session);
    }

    /** Artemis 1.x cannot create an address. */
    private boolean isVersion1() {
        return session.getRemotingConnection() instanceof CoreRemotingConnection connection
                && connection.getChannelVersion() < PacketImpl.ADDRESSING_CHANGE_VERSION;
    }

    /** Returns whether the address may have a durable subscription with the client's ID. */
    private boolean mayHaveOwnSubscription(SimpleString address) throws Exception {
        if (CompositeAddress.isFullyQualified(address) || TenantResolver.isGeneratedName(address.toString())) {
            return false;
        }
        var topic = session.names().resolveAddress(address);
        if (topic instanceof Remote remote) {
            return remote.owners().mayBeTopic(topic.name());
        }
        // The name of the queue may have a tenant's prefix, and may be escaped.
        var clientId = session.getRemotingConnection().getClientID();
        var start = session.names().tenant().nameOf(clientId).replace("\\", "") + ".";
        return topic instanceof Local
                && server.getPostOffice().listQueuesForAddress(topic.name()).stream()
                        .anyMatch(queue -> queue.getRoutingType() == RoutingType.MULTICAST
                                && queue.isDurable()
                                && queue.getName().toString().replace("\\", "").contains(start));
    }

    /** Returns whether the client only asks for this address because it was reported as missing. */
    boolean takesCreation(SimpleString address) {
        var own = session.removePrefix(address);
        var wasConcealed = concealedAt(own) != null;
        previous = new Query(own, null, true); // The client may have reconnected since its query.
        return wasConcealed;
    }

    /** Returns whether the client only asks for this queue because its address was reported as missing. */
    boolean takesCreation(QueueConfiguration queue) {
        var own = session.removePrefix(queue.getName());
        var actual = concealedAt(own);
        end();
        return actual != null && actual.getQueueNames().contains(own);
    }

    private @Nullable BindingQueryResult concealedAt(SimpleString address) {
        var query = previous;
        return query != null && query.address().equals(address) ? query.concealed() : null;
    }

    /** A client before 2.28 announces a producer only in this way. */
    void onCreditRequest(SimpleString address) {
        var query = previous;
        if (query != null && query.address().equals(session.removePrefix(address))) {
            end();
        }
    }

    /** Must be called for any other request. Returns the query if that was the previous one. */
    @Nullable
    Query end() {
        var query = previous;
        if (query != null) {
            previous = null;
        }
        return query;
    }
}
