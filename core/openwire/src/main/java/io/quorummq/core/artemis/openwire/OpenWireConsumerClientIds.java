/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.protocol.session.SubscriptionClaims;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the tenant's prefix to client IDs, and gives an OpenWire consumer the client ID of its connection.
 * Artemis names durable subscriptions and implements
 * no-local with the ID in the consumer's own command, which has no such field before version 10 of the protocol.
 */
record OpenWireConsumerClientIds(ActiveMQServer server, CredentialSecurityManager security, SubscriptionClaims claims)
        implements OpenWireInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireConsumerClientIds.class);
    private static final WildcardConfiguration WILDCARDS = new WildcardConfiguration().setAnyWords('>');

    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        // Artemis keeps all client IDs in one namespace, and compares that of a removal with that of the connection.
        if (command instanceof ConnectionInfo opening) {
            prefix(
                            security.tenantOfLogin(opening.getUserName(), opening.getPassword(), connection),
                            opening.getClientId())
                    .ifPresent(opening::setClientId);
        } else if (command instanceof RemoveSubscriptionInfo removal) {
            prefix(tenantOf(connection), removal.getClientId()).ifPresent(removal::setClientId);
        }
        return !(command instanceof ConsumerInfo consumer) || complete(consumer, connection);
    }

    private static Optional<String> prefix(TenantName tenant, @Nullable String clientId) {
        return tenant.isDefault()
                ? Optional.empty()
                : Optional.ofNullable(clientId).map(tenant::addressOf);
    }

    private TenantName tenantOf(RemotingConnection connection) {
        return security.tenantOf(CredentialSecurityManager.userOf(connection).orElse(null));
    }

    /** Returns false if the command must not run, because a shard is unavailable. */
    private boolean complete(ConsumerInfo consumer, RemotingConnection connection) {
        try {
            setClientId(consumer, connection);
            return true;
        } catch (ActiveMQException unavailable) {
            // A new subscription would hide the existing one and its messages.
            LOG.debug("Failed to look up a subscription. Closing the connection.", unavailable);
            return false;
        }
    }

    private void setClientId(ConsumerInfo consumer, RemotingConnection connection) throws ActiveMQException {
        var destination = consumer.getDestination();
        var id = connection.getClientID();
        if (id == null || destination == null) {
            return;
        }
        var topics = destination.getPhysicalName();
        var tenant = tenantOf(connection);
        var asSent = tenant.nameOf(id);
        var name = consumer.getSubscriptionName();
        if (name != null) {
            if (consumer.getClientId() == null
                    && (exists(connection, escape(asSent) + "." + escape(name), topics)
                            // Earlier releases stored the subscription under its name alone, and it may hold messages.
                            || !exists(connection, escape(name), topics)
                            || !claim(tenant, escape(name), asSent))) {
                consumer.setClientId(asSent);
            }
        } else if (!topics.startsWith(OpenWire.ADVISORY_PREFIX)) {
            // Advisories carry the connection ID instead.
            consumer.setClientId(asSent);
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
