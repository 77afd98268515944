/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.feature.half.HalfMessageEngine;
import io.quorummq.core.artemis.feature.half.JmsHalfMessageHandler;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.message.convert.RequestIdTranslator;
import io.quorummq.core.artemis.protocol.mqtt.MqttEngine;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectRegistry;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectTokens;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.catalog.ForeignNameForms;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.send.ClientSend;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.SendRateLimits;
import io.quorummq.core.artemis.tenant.TenantEngine;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.remoting.CloseListener;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/** Admits the connections and messages of JMS and AMQP clients within the limits of their tenants and queues. */
public final class ClientAdmission {
    private final ActiveMQServer server;
    private final EngineContext context;
    private final CredentialSecurityManager security;
    private final SendPolicy policy;
    private final ReconnectRegistry reconnects;
    private final WildcardQueueCleaner wildcardQueues;
    private final SubscriptionClaims subscriptionClaims;
    private final Supplier<RequestIdTranslator> requestIds;
    private final Set<Object> counted = ConcurrentHashMap.newKeySet();

    public ClientAdmission(
            ActiveMQServer server,
            EngineContext context,
            CredentialSecurityManager security,
            SendPolicy policy,
            Supplier<RequestIdTranslator> requestIds) {
        this.requestIds = requestIds;
        this.server = server;
        this.context = context;
        this.security = security;
        this.policy = policy;
        this.reconnects = new ReconnectRegistry(server, context.clock());
        this.wildcardQueues = new WildcardQueueCleaner(server);
        this.subscriptionClaims = new SubscriptionClaims(server, context.level(), context.unreadableItems());
    }

    public ReconnectRegistry reconnects() {
        return reconnects;
    }

    ReconnectTokens reconnectTokensOf(ServerSession session) {
        return new ReconnectTokens(reconnects, session);
    }

    WildcardQueueCleaner wildcardQueues() {
        return wildcardQueues;
    }

    SubscriptionClaims subscriptionClaims() {
        return subscriptionClaims;
    }

    ForeignNameForms foreignForms() {
        return new ForeignNameForms(server, context.level());
    }

    SendPolicy sendPolicy() {
        return policy;
    }

    TenantEngine tenants() {
        return context.part(TenantEngine.class);
    }

    public ResourceLimitEngine limits() {
        return context.part(ResourceLimitEngine.class);
    }

    UploadMonitor uploads() {
        return context.part(UploadMonitor.class);
    }

    RemoteEngine remote() {
        return context.part(RemoteEngine.class);
    }

    RequestIdTranslator requestIds() {
        return requestIds.get();
    }

    PluginEngine plugins() {
        return context.part(PluginEngine.class);
    }

    MqttEngine mqtt() {
        return context.part(MqttEngine.class);
    }

    JmsHalfMessageHandler halfMessages() {
        return context.part(HalfMessageEngine.class).jms();
    }

    CredentialSecurityManager security() {
        return security;
    }

    /**
     * Counts the connection against its tenant's limits. Called after each login; a connection belongs to the tenant of
     * its first login.
     */
    public void connect(@Nullable String user, RemotingConnection connection) throws ActiveMQException {
        if (user == null || counted.contains(connection.getID())) {
            return;
        }
        if (connection instanceof ActiveMQProtonRemotingConnection) {
            security.checkClientId(user, connection.getClientID(), connection);
        }
        reconnects.afterLogin(user, connection);
        var tenant = security.tenantOf(user);
        try {
            var usage = tenants().of(tenant);
            usage.connect(connection.getID());
            counted.add(connection.getID());
            CloseListener end = () -> {
                counted.remove(connection.getID());
                usage.disconnect(connection.getID());
            };
            connection.addCloseListener(end);
            if (connection.isDestroyed()) {
                end.connectionClosed();
            }
        } catch (CmqException refused) {
            throw limits().of(connection).rejectLogin(LimitExceededException.of(refused));
        }
        if (!tenant.isDefault() && connection instanceof ActiveMQProtonRemotingConnection amqp) {
            TenantPrefixes.applyTo(amqp, tenant);
        }
    }

    /**
     * Returns the rate limits for a link to the given address. The address is null for an anonymous link, on which each
     * message names its own.
     */
    public SendRateLimits ratesOf(RemotingConnection connection, @Nullable SimpleString address) {
        if (address != null) {
            return ratesAt(address);
        }
        var rate = tenants()
                .of(security.tenantOf(
                        CredentialSecurityManager.userOf(connection).orElse(null)))
                .rate();
        return rate.isLimited() ? new SendRateLimits(List.of(rate)) : SendRateLimits.NONE;
    }

    SendRateLimits ratesAt(SimpleString address) {
        var queue = queueAt(address);
        return ClientSend.rateLimits(policy.tenantOf(address, queue), queue);
    }

    @Nullable
    GateQueue queueAt(SimpleString address) {
        return new QueueLookup(server, context.queues()).queueAt(address).orElse(null);
    }

    /** Counts a message against the limits of its tenant and queue, or rejects it. */
    void admit(
            ServerSession session,
            @Nullable Transaction tx,
            SimpleString address,
            @Nullable GateQueue queue,
            Message message)
            throws SendRejectedException {
        if (wildcardQueues.isWildcard(address)) {
            wildcardQueues.deleteIfUnused(session, address);
            if (security.owners().isRemote(address.toString())) {
                // Artemis rejects only a message that it routes on this shard.
                throw new SendRejectedException(String.valueOf(ActiveMQMessageBundle.BUNDLE
                        .wildcardOnProducerNotSupported(address.toString())
                        .getMessage()));
            }
        }
        policy.check(SendPath.CLIENT_SESSION, new ClientSend(session, tx, message, address, queue, context.clock()));
    }
}
