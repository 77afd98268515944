/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an OpenWire consumer the client ID of its connection. Artemis names durable subscriptions and implements
 * no-local with the ID in the consumer's own command, which has no such field before version 10 of the protocol.
 */
record OpenWireConsumerClientIds(ActiveMQServer server, CredentialSecurityManager security, SubscriptionClaims claims) {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireConsumerClientIds.class);
    private static final WildcardConfiguration WILDCARDS = new WildcardConfiguration().setAnyWords('>');

    /** Completes a {@code ConsumerInfo} command. Returns false if it must not run, because a shard is unavailable. */
    boolean complete(Object consumer, RemotingConnection connection) throws ReflectiveOperationException {
        try {
            setClientId(consumer, connection);
            return true;
        } catch (ActiveMQException unavailable) {
            // A new subscription would hide the existing one and its messages.
            LOG.debug("Failed to look up a subscription. Closing the connection.", unavailable);
            return false;
        }
    }

    private void setClientId(Object consumer, RemotingConnection connection)
            throws ReflectiveOperationException, ActiveMQException {
        var kind = consumer.getClass();
        var destination = kind.getMethod("getDestination").invoke(consumer);
        var id = connection.getClientID();
        if (id == null || destination == null) {
            return;
        }
        var topics =
                (String) destination.getClass().getMethod("getPhysicalName").invoke(destination);
        var setter = kind.getMethod("setClientId", String.class);
        var tenant =
                security.tenantOf(CredentialSecurityManager.userOf(connection).orElse(null));
        var asSent = tenant.nameOf(id);
        if (kind.getMethod("getSubscriptionName").invoke(consumer) instanceof String name) {
            if (kind.getMethod("getClientId").invoke(consumer) == null
                    && (exists(connection, escape(asSent) + "." + escape(name), topics)
                            // Earlier releases stored the subscription under its name alone, and it may hold messages.
                            || !exists(connection, escape(name), topics)
                            || !claim(tenant, name, asSent))) {
                setter.invoke(consumer, asSent);
            }
        } else if (!topics.startsWith(OpenWire.ADVISORY_PREFIX)) {
            // Advisories carry the connection ID instead.
            setter.invoke(consumer, asSent);
        }
    }

    private boolean claim(TenantName tenant, String subscription, String clientId) throws ActiveMQException {
        try {
            return claims.claim(tenant, subscription, clientId);
        } catch (Exception e) {
            throw new ActiveMQException(
                    "failed to store the client ID of subscription " + subscription, e, ActiveMQExceptionType.IO_ERROR);
        }
    }

    /** A subscription to several topics has a queue for each, with the topic at the end of its name. */
    private boolean exists(RemotingConnection connection, String subscription, String topics) throws ActiveMQException {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        for (var topic : topics.split(",", -1)) {
            var address = WILDCARDS.convert(topic, wildcards);
            var name = topics.contains(",") ? subscription + address : subscription;
            // Only a query with the address waits for its shard. Others skip a shard that does not respond.
            if (find(connection, CompositeAddress.toFullyQualified(address, name))
                    .filter(queue -> queue.getRoutingType() == RoutingType.MULTICAST
                            && queue.getAddress().toString().equals(address))
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Asks a session, which adds the tenant's prefix and reaches the other shards. */
    private Optional<QueueQueryResult> find(RemotingConnection connection, String name) throws ActiveMQException {
        for (var session : server.getSessions(connection.getID().toString())) {
            try {
                return Optional.of(session.executeQueueQuery(SimpleString.of(name)))
                        .filter(QueueQueryResult::isExists);
            } catch (Exception e) {
                if (e instanceof ActiveMQException error && error.getType() == ActiveMQExceptionType.NOT_CONNECTED) {
                    throw error;
                }
                LOG.debug("Failed to look up a subscription; creating the consumer will fail likewise", e);
            }
        }
        return Optional.empty();
    }

    private static String escape(String part) {
        return part.replace("\\", "\\\\").replace(".", "\\.");
    }
}
