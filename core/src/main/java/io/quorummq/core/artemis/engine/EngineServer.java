/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.connection.flow.ConnectionDrain;
import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.QueueDependents;
import io.quorummq.core.artemis.feature.outbox.RemoteQueries;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.feature.rewind.RewindEngine;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.ConvertingCallback;
import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.message.convert.DeliveryMemory;
import io.quorummq.core.artemis.message.convert.ProtocolDelivery;
import io.quorummq.core.artemis.message.convert.RequestIdTranslator;
import io.quorummq.core.artemis.message.convert.UnconvertibleMessageHandler;
import io.quorummq.core.artemis.message.selector.FilterCorrector;
import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import io.quorummq.core.artemis.protocol.amqp.LinkFailurePolicy;
import io.quorummq.core.artemis.protocol.amqp.QpidJmsOutcomes;
import io.quorummq.core.artemis.protocol.session.OpenWireSupport;
import io.quorummq.core.artemis.protocol.stomp.StompSubscriptions;
import io.quorummq.core.artemis.queue.CatalogLists;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.GateQueueFactory;
import io.quorummq.core.artemis.queue.SeenEngine;
import io.quorummq.core.artemis.queue.catalog.AbandonedTemporaryAddresses;
import io.quorummq.core.artemis.queue.catalog.DeclaredQueueReconciler;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.queue.catalog.QueueRecords;
import io.quorummq.core.artemis.queue.catalog.SharedAddressRouter;
import io.quorummq.core.artemis.queue.consumer.UnconvertibleMessagePlugin;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.delay.DelayAwareMirror;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.queue.send.AutoDeleteGuard;
import io.quorummq.core.artemis.queue.send.SendLimits;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.security.xa.SessionResourceManager;
import io.quorummq.core.artemis.security.xa.XaBranchTracker;
import io.quorummq.core.artemis.security.xa.XaOwnerRegistry;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.paging.PagingMemory;
import io.quorummq.core.artemis.tenant.ForeignAddressGuard;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.memory.ConversionMemory;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.BridgeConfiguration;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.paging.PagingStoreFactory;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.postoffice.impl.LocalQueueBinding;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActivateCallback;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.AddressQueryResult;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.NodeManager;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.mirror.MirrorController;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQPluginRunnable;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.jspecify.annotations.Nullable;

/**
 * The Artemis server that the leader runs. It keeps its files in a {@link Storage}, and its queues can hide leased and
 * delayed messages from consumers.
 */
final class EngineServer extends TenantSessionServer
        implements MessageRouter.Owner, DeadLetters.Owner, UnconfirmedProducers.Owner {
    /** The filter of the placeholder queue that a core client creates for a temporary topic. It matches no messages. */
    private static final SimpleString TEMPORARY_TOPIC = SimpleString.of("_AMQX=-1");

    private final Storage storage;
    private final EngineContext context;
    private final PagingMemory paging;
    private final UnconvertibleMessagePlugin unreadable;
    private final DeferredResponses answers = new DeferredResponses(this);
    private final XaBranchTracker branches = new XaBranchTracker();
    private final XaOwnerRegistry owners;
    private final CredentialSecurityManager security;
    private final EngineThreads threads = new EngineThreads(this);

    private final DuplicateSendHandler repeatedSends;
    private final RequestIdTranslator requestIds = new RequestIdTranslator();
    private final QueueLookup lookup;
    private final DeadLetters deadLetters;
    private final MessageRouter router;
    private final AutoDeleteGuard autoDeletion = new AutoDeleteGuard(this);
    private final DeclaredQueueReconciler declared = new DeclaredQueueReconciler(this);
    private final AbandonedTemporaryAddresses abandonedAddresses = new AbandonedTemporaryAddresses(this);
    private final DeliveryAttemptTracker attempts = new DeliveryAttemptTracker(
            transport -> !isStarted() || ConnectionDrain.hasStarted(transport),
            LinkFailurePolicy::failureOf,
            this::showsFlag,
            this::usesCoreApi);
    private Map<Byte, Consumer<RecordInfo>> recordReaders = Map.of();
    private volatile MessageHookDispatcher hooks = new MessageHookDispatcher(List.of());

    EngineServer(
            BrokerConfiguration configuration,
            CredentialSecurityManager security,
            Storage storage,
            EngineContext context,
            SendLimits sendLimits,
            long unpagedIdleMessages) {
        super(configuration, security, context, sendLimits);
        this.owners = new XaOwnerRegistry(
                security,
                configuration.artemis().getManagementAddress(),
                this::getStorageManager,
                context.unreadableItems());
        this.storage = storage;
        this.security = security;
        this.context = context;
        this.deadLetters = new DeadLetters(this, security.owners(), context.clock(), context.level());
        this.router = new MessageRouter(
                this,
                new UnstoredMessages(this, deadLetters::storeUndeliverable, context.drops()::record),
                context.level());
        this.repeatedSends =
                new DuplicateSendHandler(this, answers, context.budget(), context.clock(), security.owners()::isRemote);
        this.paging = new PagingMemory(context.budget(), unpagedIdleMessages, this::getScheduledPool);
        this.lookup = new QueueLookup(this, context.queues());
        this.unreadable = new UnconvertibleMessagePlugin(this, context.clock());
        setHAPolicy(new EngineActivationPolicy(
                context, repeatedSends, DeferralRules.allowDeferral(configuration.artemis())));
        setRebuildCounters(false); // PageRecount does this.
        super.registerRecordsLoader(record -> {
            var reader = recordReaders.get(record.getUserRecordType());
            if (reader != null) {
                reader.accept(record);
            }
        });
        registerActivateCallback(new ActivateCallback() {
            @Override
            public void activated() {
                autoDeletion.load(EngineServer.super.getResourceManager());
            }

            @Override
            public void activationComplete() {
                context.serve();
            }
        });
    }

    /** Adds an interceptor behind those of {@code broker.xml}. Must be called before the start. */
    void addLastIncomingInterceptor(BaseInterceptor<?> interceptor) {
        registerActivateCallback(new ActivateCallback() {
            @Override
            public void activated() {
                getRemotingService().addIncomingInterceptor(interceptor);
            }
        });
    }

    /**
     * Registers a loader that does not see the journal records of the engine's parts. Artemis' AMQP protocol manager
     * assumes that every record it sees is one of its own.
     */
    @Override
    public void registerRecordsLoader(Consumer<RecordInfo> loader) {
        super.registerRecordsLoader(record -> {
            if (!recordReaders.containsKey(record.getUserRecordType())) {
                loader.accept(record);
            }
        });
    }

    /**
     * Returns the hooks of the current plugins. Plugins can be added or removed at any time, including directly through
     * the configuration without this server's knowledge.
     */
    private MessageHookDispatcher hooks() {
        var known = hooks;
        if (!known.matchesPlugins(getBrokerMessagePlugins())) {
            known = new MessageHookDispatcher(getBrokerMessagePlugins());
            hooks = known;
        }
        return known;
    }

    @Override
    public void callBrokerMessagePlugins(ActiveMQPluginRunnable<ActiveMQServerMessagePlugin> hook)
            throws ActiveMQException {
        hooks().call(hook);
    }

    @Override
    public boolean callBrokerMessagePluginsCanAccept(ServerConsumer consumer, MessageReference ref)
            throws ActiveMQException {
        return hooks().canAccept(consumer, ref);
    }

    /** Returns false to a thread that loads a deferred queue, so that clients are not notified of it as of a new one. */
    @Override
    public boolean isActive() {
        return super.isActive() && !deferredQueues().isLoadingOnThisThread();
    }

    @Override
    public void installMirrorController(@Nullable MirrorController mirrors) {
        super.installMirrorController(mirrors);
        if (mirrors != null) {
            DelayAwareMirror.install(this, mirrors);
        }
    }

    /** Opens the acceptors. */
    @Override
    public void completeActivation(boolean replicated) throws Exception {
        context.part(ResourceLimitEngine.class).watchAcceptors();
        super.completeActivation(replicated);
    }

    /**
     * Rejects reloading, which management clients can request. A reload would undo QuorumMQ's adjustments to the
     * configuration and would affect only this node.
     */
    @Override
    public void reloadConfigurationFile() {
        throw new IllegalStateException(
                "reloading is not supported; use 'quorummq config apply', which changes the whole cluster");
    }

    @Override
    protected StorageManager createStorageManager() {
        var manager = storage.storageManager(engine());
        recordReaders = context.parts().stream()
                .flatMap(part -> part.recordReaders().entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        recordReaders.keySet().forEach(manager.getMessageJournal()::replaceableRecord);
        return manager;
    }

    @Override
    protected PagingStoreFactory getPagingStoreFactory() {
        return storage.pagingStoreFactory(engine());
    }

    @Override
    protected NodeManager createNodeManager(File directory, boolean replicatingBackup) {
        return storage.nodeManager(engine(), directory);
    }

    /**
     * Creates the paging manager and also installs QuorumMQ's queue factory. This must happen here because Artemis
     * creates its {@code PostOffice} next and passes the factory to it.
     */
    @Override
    public PagingManager createPagingManager() throws Exception {
        replaceQueueFactory(new GateQueueFactory(this, context, branches, paging));
        DeferredQueueLookups.install(
                getManagementService(),
                deferredQueues(),
                (filter, owner) -> context.part(ResourceLimitEngine.class)
                        .texts()
                        .checkFilter(SimpleString.of(owner), SimpleString.of(filter), "a management request"));
        paging.limitGlobalSize(getConfiguration());
        return super.createPagingManager();
    }

    /**
     * Creates a queue, with two adjustments. Non-Latin identifiers in the filter are stored in a form that Artemis
     * accepts. The queue of a temporary topic is made multicast: a core client leaves its routing type unset, and if
     * {@code broker.xml} defaults to anycast, producers would be rejected until there is a subscriber.
     */
    @Override
    public Queue createQueue(QueueConfiguration queue, boolean ignoreIfExists) throws Exception {
        if (queue.getRoutingType() == null && queue.isTemporary() && TEMPORARY_TOPIC.equals(queue.getFilterString())) {
            queue.setRoutingType(RoutingType.MULTICAST);
        }
        lookup.rejectIfNameIsSubscription(queue);
        queue.setFilterString(SelectorRewriter.stored(queue.getFilterString()));
        return context.part(ResourceLimitEngine.class)
                .queues()
                .create(queue, () -> super.createQueue(queue, ignoreIfExists));
    }

    @Override
    public BindingQueryResult bindingQuery(SimpleString address, boolean newNames) throws Exception {
        return isRemote(address)
                ? RemoteQueries.bindings(address)
                : SharedAddressRouter.withBothRoutingTypes(super.bindingQuery(address, newNames));
    }

    @Override
    public AddressQueryResult addressQuery(SimpleString name) throws Exception {
        return isRemote(name) ? RemoteQueries.address(name) : super.addressQuery(name);
    }

    private boolean isRemote(@Nullable SimpleString address) {
        return address != null && security.owners().isRemote(address.toString());
    }

    /**
     * Returns the queue, or null once the engine has stopped. Artemis still looks up the temporary queues of the last
     * clients at that point. The name of a divert also yields null, where Artemis would throw.
     */
    @Override
    public @Nullable Queue locateQueue(SimpleString name) {
        var postOffice = getPostOffice();
        var isNoQueue = postOffice == null || postOffice.getBinding(name) instanceof DivertBinding;
        return isNoQueue ? null : super.locateQueue(name);
    }

    /** Returns null while there is no post office, like {@link #locateQueue(SimpleString)}. */
    @Override
    public @Nullable AddressInfo getAddressInfo(SimpleString address) {
        var known = getPostOffice() == null ? null : super.getAddressInfo(address);
        return known != null ? known : StompSubscriptions.remoteAddressOfThisThread(address);
    }

    /**
     * Deletes a queue if the client's tenant can access it. Only OpenWire calls this overload, and it bypasses the
     * session.
     */
    @Override
    public void destroyQueue(SimpleString name, @Nullable SecurityAuth client) throws Exception {
        var queue = locateQueue(name);
        var user = client == null ? null : CredentialSecurityManager.idOf(client);
        if (client != null && queue != null && !security.isVisibleTo(user, queue.getAddress())) {
            throw ActiveMQMessageBundle.BUNDLE.noSuchQueue(name);
        }
        var remote = remoteNamesOf(client).filter(names -> names.mayBeRemote(name));
        if (remote.isPresent()) {
            remote.get().deleteQueue(name, false);
            return;
        }
        if (client != null && queue == null && !(client instanceof DelegatedLogin)) {
            security.requireLocal(user, name);
        }
        super.destroyQueue(name, client);
    }

    /** Keeps a shared non-durable subscription that has a consumer again. Artemis deletes it some time after the last one has left. */
    @Override
    public void destroyQueue(SimpleString name, @Nullable SecurityAuth client, boolean ifUnused) throws Exception {
        var queue = ifUnused ? null : locateQueue(name);
        if (queue == null || !queue.getQueueConfiguration().isTransient()) {
            super.destroyQueue(name, client, ifUnused);
        } else if (queue.getConsumerCount() == 0) {
            destroyQueue(name, client, false, true);
        }
    }

    /** Deletes a queue. Only the automatic deletion asks for a check of the message count. */
    @Override
    public void destroyQueue(
            SimpleString name,
            @Nullable SecurityAuth client,
            boolean ifUnused,
            boolean closesConsumers,
            boolean withAddress,
            boolean ifEmpty)
            throws Exception {
        // A consumer can arrive after Artemis has found the queue unused.
        var disconnects = closesConsumers || ifUnused;
        RunnableEx deletion = () -> {
            try {
                super.destroyQueue(name, client, ifUnused, disconnects, withAddress, ifEmpty);
            } catch (ActiveMQAddressDoesNotExistException deletedMeanwhile) {
                // The periodic scan has auto-deleted the address first.
            }
        };
        var queue = ifEmpty ? locateQueue(name) : null;
        if (queue == null) {
            deletion.run();
        } else {
            autoDeletion.delete(queue, deletion);
        }
    }

    AutoDeleteGuard autoDeletion() {
        return autoDeletion;
    }

    /** Removes an address. OpenWire would ignore that a topic of another shard is missing here. */
    @Override
    public void removeAddressInfo(SimpleString name, @Nullable SecurityAuth client, boolean force) throws Exception {
        var remote = remoteNamesOf(client).filter(names -> names.isRemote(name));
        if (remote.isPresent()) {
            remote.get().deleteAddress(name, force);
            return;
        }
        if (client != null && getAddressInfo(name) == null && !(client instanceof DelegatedLogin)) {
            security.requireLocal(CredentialSecurityManager.idOf(client), name);
        }
        var bindings = force ? List.copyOf(getPostOffice().getDirectBindings(name)) : List.<Binding>of();
        super.removeAddressInfo(name, client, force);
        for (var binding : bindings) {
            // Artemis deletes these queues without telling the plugins, which would keep their state forever.
            if (binding instanceof LocalQueueBinding local) {
                callBrokerQueuePlugins(plugin -> {
                    if (plugin instanceof QueueDependents dependents) {
                        dependents.afterForcedRemoval(local.getQueue());
                    }
                    plugin.afterDestroyQueue(local.getQueue(), name, null, false, true, false);
                });
            }
        }
    }

    /** Removes an address. Artemis passes no client for a temporary address only when its owner has disconnected. */
    @Override
    public void removeAddressInfo(SimpleString name, @Nullable SecurityAuth client) throws Exception {
        var address = getAddressInfo(name);
        if (client == null && address != null && address.isTemporary()) {
            abandonedAddresses.remove(name);
        } else {
            super.removeAddressInfo(name, client);
        }
    }

    private Optional<RemoteNames> remoteNamesOf(@Nullable SecurityAuth client) {
        return client == null
                ? Optional.empty()
                : context.part(RemoteEngine.class).namesOf(client);
    }

    AbandonedTemporaryAddresses abandonedAddresses() {
        return abandonedAddresses;
    }

    /** Updates a queue. Forced updates are those that come from {@code broker.xml}. */
    @Override
    public @Nullable Queue updateQueue(QueueConfiguration queue, boolean forced) throws Exception {
        if (forced) {
            declared.reconcile(queue);
        }
        SelectorDepthLimit.check(queue.getFilterString());
        var updated = disabledRoutes().update(queue, () -> super.updateQueue(queue, forced));
        if (updated != null) {
            context.part(TenantEngine.class).afterUpdateQueue(updated);
            if (updated instanceof GateQueue gate) {
                // The update may have made it a queue whose stored CMQ attributes apply.
                context.part(QueueRecords.class).of(gate);
            }
            context.part(CatalogLists.class).changed(updated);
        }
        return updated;
    }

    @Override
    public AddressInfo addOrUpdateAddressInfo(AddressInfo address) throws Exception {
        declared.reconcile(address);
        context.part(TopicEngine.class).preserveTopicRouting(address);
        return super.addOrUpdateAddressInfo(address);
    }

    /** Deploys a divert, whether it is declared, stored or new, unless it belongs to another shard. */
    @Override
    public @Nullable Divert deployDivert(DivertConfiguration divert) throws Exception {
        return context.part(ForeignAddressGuard.class).admits(divert)
                        && context.part(RetroactiveWildcards.class).admits(divert)
                ? linear(disabledRoutes().deploy(divert, () -> super.deployDivert(divert)))
                : null;
    }

    @Override
    public void destroyDivert(SimpleString name, boolean deleteFromStorage) throws Exception {
        context.part(RetroactiveWildcards.class).forgetDivert(name);
        if (!disabledRoutes().deleteDivert(name.toString())) {
            super.destroyDivert(name, deleteFromStorage);
        }
    }

    @Override
    public boolean deployBridge(BridgeConfiguration bridge) throws Exception {
        return disabledRoutes().deploy(bridge, () -> super.deployBridge(bridge));
    }

    @Override
    public void destroyBridge(String name) throws Exception {
        disabledRoutes().deleteBridge(name);
        super.destroyBridge(name);
    }

    private DisabledRoutes disabledRoutes() {
        return context.part(DisabledRoutes.class);
    }

    @Override
    public @Nullable Divert updateDivert(DivertConfiguration divert) throws Exception {
        return linear(super.updateDivert(divert));
    }

    private static @Nullable Divert linear(@Nullable Divert divert) {
        FilterCorrector.applyToRoute(divert == null ? null : divert.getFilter());
        return divert;
    }

    @Override
    public QueueQueryResult queueQuery(SimpleString name) {
        var found = super.queueQuery(name);
        if (!found.isExists() && isRemote(name)) {
            return RemoteQueries.missingQueue(
                    name, getAddressSettingsRepository().getMatch(name.toString()));
        }
        var filter = SelectorRewriter.asSent(found.getFilterString());
        var queue = locateQueue(name);
        if (queue == null || Objects.equals(filter, found.getFilterString())) {
            return found;
        }
        return new QueueQueryResult(
                QueueConfiguration.of(queue.getQueueConfiguration()).setFilterString(filter),
                found.getConsumerCount(),
                found.getMessageCount(),
                found.isAutoCreateQueues(),
                found.isExists(),
                found.getDefaultConsumerWindowSize());
    }

    @Override
    SessionCallback wrapCallback(SessionCallback callback, RemotingConnection connection) {
        UnconvertibleMessageHandler unconvertible = (consumer, ref, reason) -> {
            if (consumer instanceof RemoteConsumer remote) {
                remote.onUnconvertible(ref, reason);
            } else {
                unreadable.handleUnconvertible(consumer, ref, reason);
            }
        };
        var conversions = new DeliveryMemory(
                ConversionMemory.ofThisProcess(),
                new ConversionSizeLimit(context.budget())::canAccept,
                connection.getTransportConnection(),
                admission().limits().stalled().outputOf(connection));
        var notices = new DeletionNotices(this, callback, connection);
        return new ConvertingCallback(
                callback,
                unconvertible,
                requestIds,
                attempts,
                notices::deliver,
                conversions,
                deliveryOf(callback, connection),
                context.clock());
    }

    private ProtocolDelivery deliveryOf(SessionCallback session, RemotingConnection connection) {
        return OpenWire.PROTOCOL.equals(connection.getProtocolName())
                ? OpenWireSupport.INSTALLED
                        .orElseThrow()
                        .delivery(session, requestIds, context.part(RewindEngine.class)::isRewound)
                : session::sendMessage;
    }

    private boolean showsFlag(ServerConsumer consumer) {
        return !QpidJmsOutcomes.appliesTo(consumer)
                || context.part(SeenEngine.class).flagsQpidJms();
    }

    private boolean usesCoreApi(ServerConsumer consumer) {
        var session = getSessionByID(consumer.getSessionName());
        return session != null
                && session.getRemotingConnection() instanceof CoreRemotingConnection
                && !DeletionRules.isJmsConnection(this, session.getConnectionID());
    }

    @Override
    public MessageRouter router() {
        return router;
    }

    @Override
    public DeadLetters deadLetters() {
        return deadLetters;
    }

    @Override
    public Optional<RemotingConnection> unconfirmedSender() {
        return OpenWireSupport.INSTALLED.flatMap(OpenWireSupport::unconfirmedSender);
    }

    UnconvertibleMessagePlugin unreadable() {
        return unreadable;
    }

    @Override
    RequestIdTranslator requestIds() {
        return requestIds;
    }

    /**
     * Returns the resource manager that is given to sessions, and to OpenWire for each command. The engine itself uses
     * the unwrapped one.
     */
    @Override
    public ResourceManager getResourceManager() {
        var user = creatingSessionUser();
        var caller = user == null
                ? OpenWireSupport.INSTALLED.flatMap(OpenWireSupport::xaCaller).orElse(null)
                : null;
        return new SessionResourceManager(
                super.getResourceManager(),
                getStorageManager(),
                branches,
                answers,
                owners,
                caller == null ? user : caller.user(),
                caller == null ? null : caller.completion());
    }

    DeferredQueues deferredQueues() {
        return context.queues().deferred();
    }

    EngineThreads threads() {
        return threads;
    }

    PagingMemory paging() {
        return paging;
    }

    XaOwnerRegistry owners() {
        return owners;
    }

    XaBranchTracker branches() {
        return branches;
    }

    /** Returns the responses that are held until other clients' writes are durable. */
    DeferredResponses answers() {
        return answers;
    }

    DuplicateSendHandler repeatedSends() {
        return repeatedSends;
    }

    SequentialFileFactory traceFiles() {
        return storage.traceFiles(engine());
    }

    Path transitDirectory() {
        return storage.transitDirectory(engine());
    }

    private Storage.Engine engine() {
        return new Storage.Engine(
                this, pageExecutorFactory, ioCriticalErrorListener, paging, context.level(), context.unreadableItems());
    }
}
