/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.protocol.session.ResolvedName.Local;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.Set;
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
 * {@code createTopic} does not. A producer does too, but announces itself next.
 */
final class TopicQueries {
    private final ActiveMQServer server;
    private final TenantSession session;

    private volatile @Nullable Query previous;

    /**
     * The client's previous request.
     *
     * @param awaitsCreation whether the topic was reported as missing, and the client has not asked to create it
     */
    record Query(SimpleString address, boolean awaitsCreation) {}

    TopicQueries(ActiveMQServer server, TenantSession session) {
        this.server = server;
        this.session = session;
    }

    void begin(SimpleString address) {
        previous = new Query(address, false);
    }

    /** Returns the response to the query that has just begun. */
    BindingQueryResult respond(BindingQueryResult actual) throws Exception {
        var query = previous;
        if (query == null || !actual.isExists() || !mayUnsubscribe() || !mayHaveSelector(query.address())) {
            return actual;
        }
        previous = new Query(query.address(), true);
        return new BindingQueryResult(
                false,
                actual.getAddressInfo(),
                actual.getQueueNames(),
                actual.isAutoCreateQueues(),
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

    /** Older clients do not announce their producers. */
    private boolean mayUnsubscribe() {
        return session.getRemotingConnection() instanceof CoreRemotingConnection connection
                && connection.getClientID() != null
                && connection.getChannelVersion() >= PacketImpl.ARTEMIS_2_28_0_VERSION
                && DeletionRules.isJmsSession(server, session);
    }

    /** Returns whether the address is only a topic, and may have an inactive durable subscription with a selector. */
    private boolean mayHaveSelector(SimpleString address) throws Exception {
        if (CompositeAddress.isFullyQualified(address) || TenantResolver.isGeneratedName(address.toString())) {
            return false;
        }
        var topic = session.names().resolveAddress(address);
        if (topic instanceof Remote remote) {
            return remote.owners().isKnownAsTopic(topic.name());
        }
        var info = topic instanceof Local ? server.getAddressInfo(topic.name()) : null;
        return info != null
                && info.getRoutingTypes().equals(Set.of(RoutingType.MULTICAST))
                && server.getPostOffice().listQueuesForAddress(topic.name()).stream()
                        .anyMatch(queue ->
                                queue.isDurable() && queue.getFilter() != null && queue.getConsumerCount() == 0);
    }

    /** Returns whether the client only asks for this address because it was reported as missing. */
    boolean takesCreation(SimpleString address) {
        var query = previous;
        var own = session.removePrefix(address);
        begin(own); // The client may have reconnected since its query.
        return query != null && query.awaitsCreation() && query.address().equals(own);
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
