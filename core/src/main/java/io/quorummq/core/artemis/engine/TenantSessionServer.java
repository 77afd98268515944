/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.gateway.login.CoreVersion;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.RequestIdTranslator;
import io.quorummq.core.artemis.protocol.session.ClientAdmission;
import io.quorummq.core.artemis.protocol.session.TenantSession;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.send.SendLimits;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.security.SessionSecurityStore;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.management.impl.ManagementRemotingConnection;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.security.SecurityStore;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.ActiveMQServerImpl;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.core.version.Version;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the engine's server, responsible for authenticating clients and creating their sessions. It creates
 * {@link TenantSession}s instead of Artemis' own sessions.
 */
abstract class TenantSessionServer extends ActiveMQServerImpl {
    private final CredentialSecurityManager security;
    private final SendPolicy sendPolicy;
    private final ClientAdmission admission;
    private final AtomicLong sessionsCreated = new AtomicLong();

    /**
     * The user whose session is being created on this thread. Artemis does not pass the user when the new session looks
     * up its dependencies.
     */
    private final ThreadLocal<@Nullable String> connectingUser = new ThreadLocal<>();

    TenantSessionServer(
            BrokerConfiguration configuration,
            CredentialSecurityManager security,
            EngineContext context,
            SendLimits sendLimits) {
        super(configuration.artemis(), null, security, null, new ExtensionRegistry(configuration.extensions()));
        this.security = security;
        this.sendPolicy = new SendPolicy(this, context, sendLimits);
        this.admission = new ClientAdmission(this, context, security, sendPolicy, this::requestIds);
    }

    /** Wraps a protocol's session callback. The session delivers messages through the returned callback. */
    abstract SessionCallback wrapCallback(SessionCallback callback, RemotingConnection connection);

    abstract RequestIdTranslator requestIds();

    @Override
    public Version getVersion() {
        return CoreVersion.ANNOUNCED;
    }

    SendPolicy sendPolicy() {
        return sendPolicy;
    }

    ClientAdmission admission() {
        return admission;
    }

    @Nullable
    String creatingSessionUser() {
        return connectingUser.get();
    }

    @Override
    public String validateUser(
            String username, String password, @Nullable RemotingConnection connection, String securityDomain)
            throws Exception {
        String user;
        try {
            user = super.validateUser(username, password, connection, securityDomain);
        } catch (ActiveMQSecurityException failed) {
            if (connection != null) {
                security.slowDown(connection);
            }
            throw failed;
        }
        // The connection of a management operation is never closed, so it would be counted for good.
        if (connection != null && !(connection instanceof ManagementRemotingConnection)) {
            admission.connect(CredentialSecurityManager.idOf(username, password, connection), connection);
            admission.limits().logIn(connection);
        }
        return user;
    }

    /** Creates a session. Called for every client session, regardless of protocol. */
    @Override
    protected ServerSessionImpl internalCreateSession(
            String name,
            String presentedName,
            String password,
            String validatedUser,
            int minLargeMessageSize,
            RemotingConnection connection,
            boolean autoCommitSends,
            boolean autoCommitAcks,
            boolean preAcknowledge,
            boolean xa,
            String defaultAddress,
            @Nullable SessionCallback callback,
            OperationContext operationContext,
            boolean autoCreateQueues,
            Map<SimpleString, RoutingType> prefixes,
            String securityDomain,
            boolean isLegacyProducer)
            throws Exception {
        var username = CredentialSecurityManager.idOf(presentedName, password, connection);
        if (OpenWire.PROTOCOL.equals(connection.getProtocolName())) {
            // Check the client id here, because the connection does not have one yet when its user logs in.
            admission.limits().texts().checkLabel("client id", connection.getClientID(), connection);
            security.checkClientId(username, connection.getClientID(), connection);
        }
        // Artemis' own MQTT handler commits every send and acknowledgement, but the one that replaces it does not.
        var isMqtt = connection instanceof MQTTConnection;
        // The client's own shard converts the messages of a delegated login.
        var converting = callback == null || connection instanceof DelegatedLogin
                ? callback
                : wrapCallback(callback, connection);
        callBrokerSessionPlugins(plugin -> plugin.beforeCreateSession(
                name,
                username,
                minLargeMessageSize,
                connection,
                autoCommitSends,
                autoCommitAcks,
                preAcknowledge,
                xa,
                defaultAddress,
                converting,
                autoCreateQueues,
                operationContext,
                prefixes));
        var usage = admission.limits().openSession(connection, callback != null);
        connectingUser.set(username);
        try {
            return registerNewSession(new TenantSession(
                    unusedSessionName(name),
                    username,
                    password,
                    validatedUser,
                    minLargeMessageSize,
                    autoCommitSends || isMqtt,
                    autoCommitAcks || isMqtt,
                    preAcknowledge,
                    xa,
                    connection,
                    this,
                    defaultAddress,
                    converting,
                    operationContext,
                    prefixes,
                    securityDomain,
                    isLegacyProducer,
                    admission,
                    usage));
        } catch (Exception e) {
            usage.close();
            throw e;
        } finally {
            connectingUser.remove();
        }
    }

    /** Clients choose the names, and OpenWire repeats them in a reconnect. A session must not displace another in the index. */
    private String unusedSessionName(String requested) {
        return getSessionByID(requested) == null ? requested : requested + "-" + UUID.randomUUID();
    }

    @Override
    public long getTotalSessionCount() {
        return super.getTotalSessionCount() + sessionsCreated.get();
    }

    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Artemis.
    private TenantSession registerNewSession(TenantSession session) throws Exception {
        ((Map<String, ServerSession>) ArtemisFields.SERVER_SESSIONS.get(this)).put(session.getName(), session);
        sessionsCreated.incrementAndGet();
        session.getRemotingConnection().addFailureListener(session);
        if (session.getRemotingConnection().isDestroyed()) {
            session.close(true);
        }
        callBrokerSessionPlugins(plugin -> plugin.afterCreateSession(session));
        return session;
    }

    /**
     * Returns QuorumMQ's security store while a session is being created, and Artemis' own otherwise. Other code in
     * Artemis casts the store to its own class.
     */
    @Override
    public SecurityStore getSecurityStore() {
        var artemis = super.getSecurityStore();
        return connectingUser.get() == null ? artemis : new SessionSecurityStore(artemis, security);
    }
}
