/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.feature.outbox.MessageRetainer;
import io.quorummq.core.artemis.feature.remote.MqttShards;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.limit.TextLimits;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** The part of the engine that keeps the state of MQTT clients, and installs the protocol handler that uses it. */
public final class MqttEngine implements MessageRetainer, SendStep.Provider, MqttShards.Owner {
    /** The divisor for the share of client state memory that disconnected sessions without subscriptions may use. */
    private static final int IDLE_SESSIONS_DIVISOR = 8;

    private final ActiveMQServer server;
    private final EngineContext context;
    private final MqttSessionJournal journal;
    private final SubscriptionStore subscriptions;
    private final RetainedMessages retained;
    private final SessionQueues sessionQueues;
    private final SubscriptionQueues queues;
    private final SpreadSubscriptions spread;
    private final MqttSessionRegistry sessions;
    private final RejectionLog refusals;
    private final TextLimits texts;
    private volatile boolean isClosed;
    private @Nullable ScheduledFuture<?> scan;

    /**
     * Replaces the MQTT protocol of a server that has not started yet.
     *
     * @param packetBytesMax the size of the largest packet that the heap allows
     */
    public MqttEngine(
            ActiveMQServer server,
            EngineContext context,
            CredentialSecurityManager security,
            Credentials credentials,
            TextLimits texts,
            long packetBytesMax) {
        this.server = server;
        this.context = context;
        this.texts = texts;
        this.refusals = new RejectionLog("MQTT request", context.clock());
        this.journal = new MqttSessionJournal(server, context.level(), context.unreadableItems());
        this.subscriptions = new SubscriptionStore(server);
        this.sessionQueues = new SessionQueues(server, context.level(), subscriptions);
        this.retained = new RetainedMessages(server, security.owners());
        this.queues = new SubscriptionQueues(server, subscriptions, retained);
        this.spread = new SpreadSubscriptions(subscriptions, security.owners(), () -> context.part(RemoteEngine.class));
        this.sessions = new MqttSessionRegistry(
                server,
                journal,
                sessionQueues,
                spread,
                new MqttSessionOwnershipPolicy(
                        subscriptions,
                        spread,
                        security,
                        credentials,
                        server.getConfiguration().getManagementAddress()),
                new WillPublisher(server, security, retained, refusals, context),
                context.clock(),
                context.budget().bytes(MemoryBudget.Share.CLIENT_STATE) / IDLE_SESSIONS_DIVISOR);
        server.addProtocolManagerFactory(new MqttProtocolFactory(this, packetBytesMax));
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(new MqttStateGuard(sessionQueues));
    }

    @Override
    public SendStep sendStep() {
        return new MqttStateGuard(sessionQueues);
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(MqttSessionJournal.SESSION, journal::readSession, MqttSessionJournal.PACKET, journal::readPacket);
    }

    /** Returns whether journal records of this type hold the state of MQTT sessions. */
    public static boolean ownsRecordType(byte type) {
        return type == MqttSessionJournal.SESSION || type == MqttSessionJournal.PACKET;
    }

    /**
     * Restores the stored sessions when the first MQTT acceptor is created. Without such an acceptor, they are left
     * untouched.
     */
    synchronized void open(MQTTStateManager states) throws Exception {
        SubscriptionStore.disableIn(states);
        if (scan == null && !isClosed) {
            subscriptions.open(states);
            sessions.load();
            var interval = server.getConfiguration().getMqttSessionScanInterval();
            scan = server.getScheduledPool()
                    .scheduleWithFixedDelay(
                            () -> sessions.scan(() -> context.isPausedFor(TenantName.DEFAULT) || isClosed()),
                            interval,
                            interval,
                            TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void start() {
        if (!context.isPausedFor(TenantName.DEFAULT)) {
            sessions.deleteEndedSubscriptions();
        }
    }

    /**
     * Returns whether Artemis must not delete the queue of a client's subscription, because an MQTT session, connected or not,
     * still shares it, or because other shards are involved.
     */
    public boolean keepsQueue(String clientId, SimpleString queue) {
        return subscriptions.isShared(queue.toString())
                || subscriptions.spreadFilters(clientId).stream()
                        .anyMatch(filter ->
                                subscriptions.queueName(clientId, filter).equals(queue));
    }

    /** Returns the selector with which a subscriber to a queue leaves its own messages to the other consumers. */
    public static SimpleString noLocalSelector(String clientId) {
        return SimpleString.of(MessageUtil.CONNECTION_ID_PROPERTY_NAME + " <> '" + clientId.replace("'", "''") + "'");
    }

    /** Returns the selector for a consumer with No Local, or null for a subscription's queue, which discards the messages. */
    public @Nullable SimpleString noLocalSelector(String clientId, SimpleString queueName) {
        var queue = server.locateQueue(queueName);
        return queue != null && queue.getRoutingType() == RoutingType.MULTICAST ? null : noLocalSelector(clientId);
    }

    @Override
    public List<String> execute(List<String> request, Callable<ServerSession> client) throws Exception {
        return queues.execute(request, client);
    }

    @Override
    public void retain(Message published, Transaction tx) throws Exception {
        retained.update(published, tx);
    }

    @Override
    public Optional<SimpleString> literalTopic(SimpleString address) {
        var name = address.toString();
        var isLiteral = CompositeAddress.isFullyQualified(name) && !queues.namesQueue(name);
        return isLiteral ? Optional.of(SimpleString.of(DoubleColons.escape(name))) : Optional.empty();
    }

    /** Returns the credentials that own a persistent session. This also works after the engine has stopped. */
    public Set<String> sessionOwners() {
        return sessions.persistentSessionOwners();
    }

    TopicResolver topicsOf(String user, Map<SimpleString, RoutingType> prefixes) {
        return new TopicResolver(server, queues, spread, user, prefixes);
    }

    /** Returns the id of a client's session, with which the names of its queues begin. An existing session keeps its id. */
    String sessionIdOf(String clientId) {
        var escaped = DoubleColons.escape(clientId);
        return sessions.contains(escaped) || !sessions.contains(clientId) ? escaped : clientId;
    }

    /** Below the level, the owner on another shard would apply its address settings to a lost connection. */
    boolean reportsFailures() {
        return context.level().allows(FeatureLevel.RETRY_POLICIES);
    }

    EscapedSlashes slashes() {
        return new EscapedSlashes(context.level());
    }

    MqttSessionRegistry sessions() {
        return sessions;
    }

    SubscriptionStore subscriptions() {
        return subscriptions;
    }

    SubscriptionQueues queues() {
        return queues;
    }

    SpreadSubscriptions spread() {
        return spread;
    }

    SessionQueues sessionQueues() {
        return sessionQueues;
    }

    RetainedMessages retained() {
        return retained;
    }

    TextLimits texts() {
        return texts;
    }

    RejectionLog refusals() {
        return refusals;
    }

    /**
     * Returns whether the engine has closed. Connections that end after that are left to the next leader, as after a
     * crash.
     */
    boolean isClosed() {
        return isClosed;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        retained.close();
        if (scan != null) {
            scan.cancel(false);
        }
    }
}
