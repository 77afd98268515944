/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.acceptor.EngineAcceptors;
import io.quorummq.core.artemis.configuration.AcceptorChecks;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.configuration.OpenWireDefaults;
import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.artemis.connection.handshake.HttpTunnelCleaner;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.feature.consumer.AcknowledgementMonitor;
import io.quorummq.core.artemis.feature.consumer.DeliverySettings;
import io.quorummq.core.artemis.feature.half.HalfMessageEngine;
import io.quorummq.core.artemis.feature.management.HistorySampler;
import io.quorummq.core.artemis.feature.management.ManagementEngine;
import io.quorummq.core.artemis.feature.management.TailEngine;
import io.quorummq.core.artemis.feature.outbox.OutboxEngine;
import io.quorummq.core.artemis.feature.push.PushQueues;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.rewind.RewindEngine;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.limit.state.ClientStateLimits;
import io.quorummq.core.artemis.message.decode.UnsafeCorePacketGuard;
import io.quorummq.core.artemis.message.decode.UnsafeMessageInterceptor;
import io.quorummq.core.artemis.message.selector.CoreSelectorInterceptor;
import io.quorummq.core.artemis.message.selector.FilterCorrector;
import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.protocol.amqp.AmqpConnectionPlugin;
import io.quorummq.core.artemis.protocol.cmq.ArtemisBroker;
import io.quorummq.core.artemis.protocol.mqtt.MqttEngine;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectTokens;
import io.quorummq.core.artemis.protocol.reconnect.RestoringPackets;
import io.quorummq.core.artemis.protocol.session.LostConnectionCloser;
import io.quorummq.core.artemis.protocol.session.OpenWireSupport;
import io.quorummq.core.artemis.protocol.session.ShardIdentityPlugin;
import io.quorummq.core.artemis.protocol.session.SuspendedConsumerPlugin;
import io.quorummq.core.artemis.protocol.session.UploadMonitor;
import io.quorummq.core.artemis.protocol.stomp.StompConnectionPlugin;
import io.quorummq.core.artemis.queue.CatalogLists;
import io.quorummq.core.artemis.queue.DelayTargets;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.ExclusiveConsumers;
import io.quorummq.core.artemis.queue.MessageGroupLimit;
import io.quorummq.core.artemis.queue.ReplacedPagedValues;
import io.quorummq.core.artemis.queue.SeenEngine;
import io.quorummq.core.artemis.queue.catalog.CaseConflicts;
import io.quorummq.core.artemis.queue.catalog.DeletedTemporaryQueues;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.queue.catalog.InternalQueueGuard;
import io.quorummq.core.artemis.queue.catalog.QueueAliases;
import io.quorummq.core.artemis.queue.catalog.QueueCreationTimes;
import io.quorummq.core.artemis.queue.catalog.QueueRecords;
import io.quorummq.core.artemis.queue.consumer.BrowserRules;
import io.quorummq.core.artemis.queue.consumer.ConsumerRejections;
import io.quorummq.core.artemis.queue.consumer.UnreadBodyPlugin;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.send.DivertCopyPlugin;
import io.quorummq.core.artemis.queue.send.FederationDurabilityPlugin;
import io.quorummq.core.artemis.queue.send.MemoryAlarmRule;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.trace.TraceEngine;
import io.quorummq.core.artemis.reload.ConfigurationReloader;
import io.quorummq.core.artemis.security.AcceptorSecurity;
import io.quorummq.core.artemis.security.AuthorizationPolicy;
import io.quorummq.core.artemis.security.CallerPermissions;
import io.quorummq.core.artemis.security.CoreLoginInterceptor;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.ExternalLoginMonitor;
import io.quorummq.core.artemis.security.QueueOwnershipPolicy;
import io.quorummq.core.artemis.security.RevokedConnectionCloser;
import io.quorummq.core.artemis.split.LoadSampler;
import io.quorummq.core.artemis.split.SplitCheck;
import io.quorummq.core.artemis.storage.PageTransactionCleaner;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.artemis.storage.commit.TimedDeduplication;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.tenant.ConsumerTracker;
import io.quorummq.core.artemis.tenant.ForeignAddressGuard;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.plugin.LoadedPlugin;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.CauseChain;
import java.net.BindException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The embedded Artemis engine, which runs while this node is the leader. An instance is started once and closed once.
 * It serves JMS and AMQP clients directly, and CMQ callers through {@link #broker()}.
 */
public final class EmbeddedArtemis implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedArtemis.class);

    private final BrokerConfiguration configuration;
    private final EngineSettings settings;
    private final MemoryAlarm alarm;
    private final SendPolicy sendPolicy;
    private final IncomingFlowControl incomingFlow;
    private final EngineContext context;
    private final Credentials credentials;
    private final AuthorizationPolicy authorization;
    private final CredentialSecurityManager security;
    private final EngineServer server;
    private final RestoringPackets restoringPackets = new RestoringPackets();
    private final SuspendedConsumerPlugin suspendedConsumers = new SuspendedConsumerPlugin();
    private final EngineDrain drain;
    private final EngineProbe probe;
    private List<LoadedPlugin> plugins = List.of();
    private volatile @Nullable ArtemisBroker broker;
    private volatile @Nullable Runnable afterLastClient;

    /**
     * Creates an engine without starting it.
     *
     * @param clock the cluster clock, used for leases, delays and retention
     * @param random the source of receipt handles, salts and internal passwords
     * @param level the feature level of the cluster, which determines what may be stored
     */
    public EmbeddedArtemis(
            BrokerConfiguration configuration,
            EngineSettings settings,
            MemoryAlarm alarm,
            Storage storage,
            Credentials credentials,
            InstantSource clock,
            SecureRandom random,
            FeatureLevel level) {
        this.configuration = configuration;
        this.settings = settings;
        this.alarm = alarm;
        this.incomingFlow = new IncomingFlowControl(settings.budget(), alarm, System::nanoTime);
        this.credentials = credentials;
        this.context = new EngineContext(settings.leaseLimits(), settings.budget(), clock, random, level);
        new AcceptorSecurity(random).applyTo(configuration.artemis(), credentials.haveHashes());
        OpenWireDefaults.applyTo(configuration.artemis());
        this.authorization = new AuthorizationPolicy(configuration.artemis(), configuration.shard(), this::server);
        this.security = new CredentialSecurityManager(credentials, authorization, clock, random);
        configuration.artemis().getIncomingInterceptorClassNames().add(CoreSelectorInterceptor.class.getName());
        var sendLimits = settings.sendLimits(new MemoryAlarmRule(alarm, System::nanoTime));
        this.server =
                new EngineServer(configuration, security, storage, context, sendLimits, settings.unpagedIdleMessages());
        this.sendPolicy = server.sendPolicy();
        this.drain = new EngineDrain(server, settings.drainTimeout());
        this.probe = new EngineProbe(server);
        context.parts(parts());
    }

    /** Creates the engine's parts. The order matters: each part is invoked after those listed before it. */
    private List<EnginePart> parts() {
        var queues = context.queues();
        var accounts = security.accounts();
        var permissions = new CallerPermissions(server, security);
        var unreadable = context.unreadableItems();
        var creationTimes = new QueueCreationTimes(server, unreadable);
        var limits = new ResourceLimitEngine(server, settings.limits(), alarm, context.clock(), queues.deferred());
        var tenants = new TenantEngine(
                server, security.owners(), context.totals(), limits.queues(), queues.deferred(), unreadable);
        var topics = new TopicEngine(server, context, sendPolicy, tenants);
        var delivery = new DeliverySettings(server, unreadable);
        var lists = new CatalogLists(server, accounts);
        security.owners().afterChange(lists::invalidate);
        return List.of(
                limits,
                tenants,
                new DisabledRoutes(server, unreadable),
                new BridgeRejections(),
                new RetroactiveWildcards(server),
                consumerTracker(tenants),
                new SplitCheck(server, security.owners(), server.owners(), accounts, context.clock(), server.answers()),
                new LoadSampler(server, security.owners(), accounts, queues.deferred(), System::nanoTime),
                creationTimes,
                lists,
                new QueueAliases(server, queues, unreadable),
                new CaseConflicts(server, queues, unreadable),
                new QueueRecords(server, queues, creationTimes, unreadable),
                delivery,
                new AcknowledgementMonitor(server, delivery, limits.transactions()::uncommittedAcks, context.clock()),
                new SeenEngine(server, settings.flagsQpidJms()),
                new ReplacedPagedValues(server, context.level()),
                new LeaseLoader(queues),
                new TimedDeduplication(server, context.budget(), context.clock()),
                new RewindEngine(server, context, settings.rewindDiskMax()),
                new PluginEngine(server, security.owners()::of, context.budget(), context.clock()),
                new TraceEngine(server, server::traceFiles, topics.traced(), settings.trace(), context.clock()),
                new DelayEngine(server, new DelayTargets(context), settings.delayedBytesMax(), context.clock()),
                topics,
                new PushQueues(server, context, settings.pushedBytesMax(), settings.ageScan()),
                new PageTransactionCleaner(server, context.budget()),
                new HalfMessageEngine(server, context, sendPolicy, server.answers(), permissions::mayManageItsTenant),
                new ManagementEngine(server, context, permissions, sendPolicy, System::nanoTime),
                new TailEngine(server, context.budget(), System::nanoTime),
                new HistorySampler(server, context),
                new MqttEngine(server, context, security, accounts, limits.texts(), incomingFlow.frameBytesMax()),
                new ExternalLoginMonitor(server, security),
                new ClientStateLimits(server, context.budget()),
                new BlockedGroupMonitor(server, queues::loaded),
                new MessageAgeScanner(server, queues, settings.ageScan()),
                new OutboxEngine(
                        server,
                        context,
                        tenants,
                        security,
                        sendPolicy,
                        server.repeatedSends(),
                        settings.limits().max(ResourceLimit.QUEUES)),
                new RemoteEngine(
                        server,
                        context,
                        security.owners(),
                        server.answers(),
                        server.unreadable(),
                        server::transitDirectory),
                new UploadMonitor(server, context, server.admission()),
                new ForeignAddressGuard(server, security.owners()),
                new LockOrderCheck(),
                new ConfigurationReloader(server, context, configuration));
    }

    private ConsumerTracker consumerTracker(TenantEngine tenants) {
        return new ConsumerTracker(
                server,
                tenants,
                context.unreadableItems(),
                security.accounts(),
                () -> context.part(MqttEngine.class).sessionOwners(),
                context.clock());
    }

    /** Returns the plugins that enforce rules on clients independently of the engine's parts. */
    private List<ActiveMQServerBasePlugin> rules(UnsafeMessageInterceptor unsafe) {
        var federation = new FederationDurabilityPlugin(server);
        return List.of(
                new SendSteps(server, context, sendPolicy, unsafe, federation),
                new MessageProbe(),
                new UnsafeCorePacketGuard(),
                new SelectorDepthLimit(),
                new FilterCorrector(),
                new MessageGroupLimit(context.part(ClientStateLimits.class).groupBytesMax()),
                new ExclusiveConsumers(server::getStorageManager),
                new HttpTunnelCleaner(),
                new LostConnectionCloser(server),
                new ShardIdentityPlugin(server, configuration.shard()),
                server.admission().reconnects(),
                server.repeatedSends(),
                server.branches(),
                server.owners(),
                suspendedConsumers,
                restoringPackets,
                new BrowserRules(),
                new UnreadBodyPlugin(),
                new ConversionSizeLimit(context.budget()),
                new DeletedTemporaryQueues(),
                server.abandonedAddresses(),
                new QueueOwnershipPolicy(server),
                new DeletionRules(server),
                new InternalQueueGuard(),
                server.unreadable(),
                new DivertCopyPlugin(server),
                federation,
                incomingFlow,
                drain.plugin(),
                new StompConnectionPlugin(
                        context.part(ResourceLimitEngine.class),
                        incomingFlow.frameBytesMax(),
                        sendPolicy.limits()::storesAsSent,
                        context.level()),
                new AmqpConnectionPlugin(
                        ConsumerRejections::reject,
                        settings.readCoalescing(),
                        server.admission()::ratesOf,
                        sendPolicy,
                        remote(),
                        context.part(ResourceLimitEngine.class),
                        context.budget(),
                        context.clock()));
    }

    /** Makes the engine run the node's plugins. Must be called before the engine starts. */
    public void use(List<LoadedPlugin> loaded) {
        plugins = loaded;
    }

    /**
     * Identifies the last reset of the files to an earlier state, such as a restore. If the ID is new and not 0,
     * all stored messages get the redelivered flag. Must be called before the engine starts.
     */
    public void lastLoss(long id) {
        context.part(SeenEngine.class).lastLoss(id);
    }

    /** Disables each stored tenant that is older than the given one of its name. Must be called before the engine starts. */
    public void currentTenants(Map<TenantName, Long> createdMillis) {
        context.part(TenantEngine.class).currentTenants(createdMillis);
    }

    /**
     * Makes the engine keep its messages where they are: nothing is delivered, pushed, bridged, fetched from another
     * broker, expired or deleted by age. Must be called before the engine starts.
     */
    public void pauseAfterRestore() {
        context.pause();
        var artemis = configuration.artemis();
        artemis.setMessageExpiryScanPeriod(-1).setAddressQueueScanPeriod(-1).clearAMQPConnectionConfigurations();
        artemis.getFederationConfigurations().clear();
    }

    /**
     * Loads the stored state and opens the acceptors, which bind their own ports. Returns when clients can connect.
     *
     * @throws ConfigurationException if a port is in use or a configured component cannot be loaded
     */
    public void start() {
        new AcceptorChecks(configuration).requireUsable();
        load();
    }

    /**
     * Loads the stored state and then serves the gateway's connections for a shard until this engine stops. The TCP acceptors
     * bind no ports and load no key stores.
     *
     * @throws ConfigurationException if a configured component cannot be loaded
     */
    public void start(Gateway gateway, int shard) {
        var acceptors = EngineAcceptors.installIn(
                server.getServiceRegistry(), gateway.slots(shard), credentials.externalLogins());
        load();
        acceptors.open();
    }

    private void load() {
        var deferred = context.queues().deferred();
        broker = deferred.duringStart(this::startServer);
        deferred.loadInBackground(server.getScheduledPool(), server.getThreadPool());
    }

    private ArtemisBroker startServer() {
        var failure = new AtomicReference<Throwable>();
        server.registerActivationFailureListener(failure::set);
        if (credentials.externalLogins().isEnabled()) {
            server.getServiceRegistry().addIncomingInterceptor(new CoreLoginInterceptor());
        }
        server.getServiceRegistry().addIncomingInterceptor(ReconnectTokens.interceptor());
        server.getServiceRegistry()
                .addIncomingInterceptor(server.admission().reconnects().reattachInterceptor());
        server.getServiceRegistry().addIncomingInterceptor(suspendedConsumers);
        server.getServiceRegistry().addIncomingInterceptor(incomingFlow);
        server.getServiceRegistry().addIncomingInterceptor(context.part(UploadMonitor.class));
        var unsafe = new UnsafeMessageInterceptor();
        server.getServiceRegistry().addIncomingInterceptor(unsafe);
        server.addLastIncomingInterceptor(restoringPackets);
        OpenWireSupport.INSTALLED.ifPresent(openWire -> openWire.install(
                server, context, server.answers(), server.admission().reconnects(), incomingFlow));
        context.part(PluginEngine.class).open(plugins, configuration.shard());
        server.registerBrokerPlugins(rules(unsafe));
        context.parts().forEach(part -> server.registerBrokerPlugins(part.plugins()));
        try {
            server.start();
        } catch (Exception e) {
            failure.compareAndSet(null, e);
        }
        var failed = failure.get();
        if (failed != null) {
            close();
            throw startupError(failed);
        }
        try {
            new AcceptorChecks(configuration).requireOpen(server.getRemotingService());
            new ClockAdvanceHandler(context).releaseOverdue();
            context.parts().forEach(EnginePart::start);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        return new ArtemisBroker(
                server, context, security, sendPolicy, server.repeatedSends(), server.answers(), security.accounts());
    }

    /** Returns the broker interface that the CMQ API uses. Must be called after {@link #start()}. */
    public Broker broker() {
        var loaded = broker;
        if (loaded == null) {
            throw new IllegalStateException("the engine has not been started; call start() before broker()");
        }
        return loaded;
    }

    /**
     * Delivers messages destined for HTTP endpoints to the listener until this engine stops. Must be called after
     * {@link #start()}.
     */
    public void pushTo(PushListener pusher) {
        context.part(PushQueues.class).pushTo(pusher);
    }

    /**
     * Processes the delays, leases and retention periods that expired because the clock was advanced, and returns when
     * done.
     */
    public void catchUp() {
        new ClockAdvanceHandler(context).catchUp();
    }

    /** Returns the check of whether a tenant can be moved to a new shard. */
    public SplitCheck splitCheck() {
        return context.part(SplitCheck.class);
    }

    /** Returns the component that measures the load for automatic splits. */
    public LoadSampler loadSampler() {
        return context.part(LoadSampler.class);
    }

    /** Returns the component that forwards messages between the shards of spread tenants. */
    public OutboxEngine outboxes() {
        return context.part(OutboxEngine.class);
    }

    /** Returns the component that lets clients consume the queues of other shards. */
    public RemoteEngine remote() {
        return context.part(RemoteEngine.class);
    }

    /** Returns the component that applies configuration changes while the engine runs. */
    public ConfigurationReloader reloader() {
        return context.part(ConfigurationReloader.class);
    }

    /** Returns whether clients can connect. */
    public boolean isActive() {
        return server.isActive();
    }

    /**
     * Passes through the locks and executors that clients share, and blocks wherever the engine hangs. Must be called
     * from one thread at a time, and may throw while the engine stops.
     *
     * @param next receives the name of each of them before the wait for it
     */
    public void probe(Consumer<String> next) throws InterruptedException {
        probe.run(next);
    }

    /** Returns whether the engine has finished stopping, which can be later than the return of {@link #abandon}. */
    public boolean hasStopped() {
        return server.threads().isTerminated();
    }

    /**
     * Returns the port that an acceptor is bound to, even if the operating system chose it.
     *
     * @throws IllegalArgumentException if no acceptor with this name listens on a port
     */
    public int port(String acceptor) {
        if (server.getRemotingService().getAcceptor(acceptor) instanceof NettyAcceptor netty) {
            return netty.getActualPort();
        }
        throw new IllegalArgumentException(
                "acceptor " + acceptor + " does not listen on a port: it does not exist or is not a TCP acceptor");
    }

    /** Closes the connections of all JMS and AMQP clients that authenticated with the given secret id. */
    public void closeConnectionsOf(String secretId) {
        new RevokedConnectionCloser(server, credentials).closeConnectionsOf(secretId);
    }

    EngineServer server() {
        return server;
    }

    /** Sets an action that {@link #close} runs when the last client is gone, while queues and outboxes still work. */
    public void afterLastClient(Runnable action) {
        afterLastClient = action;
    }

    /**
     * Stops taking requests, answers those in progress, and disconnects the clients. The engine must be closed or
     * abandoned afterward.
     *
     * @param isFenced ends the wait when nothing more can be stored
     */
    public void drain(BooleanSupplier isFenced) {
        var loaded = broker;
        if (loaded != null) {
            drain.run(loaded.requests(), remote(), isFenced);
        }
    }

    /** Drains the engine unless that was done, and closes the store. Everything that was acknowledged is already on disk. */
    @Override
    public void close() {
        drain(() -> false);
        var action = afterLastClient;
        if (action != null) {
            outboxes().keepForwardingUntil(action);
        }
        context.part(SeenEngine.class).stopDeliveries();
        stopServing();
        server.registerActivateCallback(new TemporaryQueueCleanup(server));
        try {
            server.stop();
        } catch (Exception e) {
            LOG.error("The engine did not stop cleanly; no acknowledged data was lost", e);
        }
        server.threads().close();
        abortRequests();
        remote().deleteFiles();
        context.part(PluginEngine.class).closePlugins();
        context.part(LockOrderCheck.class).verify();
    }

    /**
     * Stops an engine that can no longer write. Connections are closed first, which is the only signal that an AMQP
     * client gets, and then the server stops without writing. If stopping takes longer than the limit, it continues
     * harmlessly in the background.
     */
    public void abandon(Duration limit) {
        var removal = new ServerTerminator(server);
        removal.closeAllConnections();
        stopServing();
        removal.stop(limit);
        abortRequests();
        remote().deleteFiles();
        context.part(PluginEngine.class).closePlugins();
        context.part(LockOrderCheck.class).verify();
    }

    /** Aborts all pending receives and held responses, because they can no longer complete. */
    private void abortRequests() {
        context.queues().loaded().forEach(queue -> queue.receiver().abort());
        server.answers().failAll();
    }

    private void stopServing() {
        context.queues().deferred().stop();
        context.queues().loaded().forEach(queue -> queue.receiver().closeForShutdown());
        context.parts().forEach(EnginePart::close);
    }

    private ConfigurationException startupError(Throwable failed) {
        if (CauseChain.contains(failed, BindException.class)) {
            return new ConfigurationException("a port is already in use: " + failed.getMessage(), failed);
        }
        return new ConfigurationException(
                "failed to start the engine configured in " + configuration.file() + ": " + failed.getMessage(),
                failed);
    }
}
