/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.feature.outbox.RemoteQueries;
import io.quorummq.core.artemis.feature.remote.ConsumerRequest;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.limit.OpenTransaction;
import io.quorummq.core.artemis.limit.SessionUsage;
import io.quorummq.core.artemis.limit.TextLimits;
import io.quorummq.core.artemis.limit.TransactionLimiter;
import io.quorummq.core.artemis.message.convert.IncomingBody;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.queue.send.SendTransaction;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ActiveMQQueueExistsException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.AddressQueryResult;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * An Artemis session that hides the addresses of other tenants. Permissions already prevent their use, but Artemis
 * answers queries without a permission check, and its errors reveal whether an address exists.
 */
public final class TenantSession extends ServerSessionImpl implements SendTransaction.CommitMode {
    private final ClientAdmission admission;
    private final SessionNameResolver names;
    private final SessionShardRules shardRules;
    private final SessionQueueRules queueRules;
    private final SessionSendRules sendRules;
    private final SessionUsage usage;
    private final ResourceManager resources;
    private final RemoteEngine otherShards;
    private final ClosedConsumerTracker closedConsumers = new ClosedConsumerTracker();

    /** The consumers that a protocol has created for its own purposes, without a permission check. */
    private final Set<Long> uncheckedConsumers = ConcurrentHashMap.newKeySet();

    /** The consumers that a core client is about to restore, and whose queue may be on another shard. */
    private final Set<Long> restoredConsumers = ConcurrentHashMap.newKeySet();

    private volatile boolean skipsPermissions;

    /** Whether this is the session on which an OpenWire connection begins its transactions. False during construction. */
    private final boolean beginsOpenWireTransactions;

    /** Creates a session with the same arguments that Artemis uses for its own. */
    public TenantSession(
            String name,
            @Nullable String username,
            String password,
            String validatedUser,
            int minLargeMessageSize,
            boolean autoCommitSends,
            boolean autoCommitAcks,
            boolean preAcknowledge,
            boolean xa,
            RemotingConnection connection,
            ActiveMQServer server,
            String defaultAddress,
            @Nullable SessionCallback callback,
            OperationContext context,
            Map<SimpleString, RoutingType> prefixes,
            String securityDomain,
            boolean isLegacyProducer,
            ClientAdmission admission,
            SessionUsage usage)
            throws Exception {
        super(
                name,
                username,
                password,
                validatedUser,
                minLargeMessageSize,
                autoCommitSends,
                autoCommitAcks,
                preAcknowledge,
                server.getConfiguration().isPersistDeliveryCountBeforeDelivery(),
                xa,
                connection,
                server,
                SimpleString.of(defaultAddress),
                callback,
                context,
                prefixes,
                securityDomain,
                isLegacyProducer);
        this.admission = admission;

        this.usage = usage;
        this.beginsOpenWireTransactions = callback == null && usage.isOpenWire();
        this.names = new SessionNameResolver(
                server, admission.security(), username, admission.security().tenantOf(username));
        this.shardRules = new SessionShardRules(server, names, connection, this::remote);
        this.queueRules = new SessionQueueRules(server, this, admission, names, shardRules, usage);
        this.sendRules = new SessionSendRules(server, this, admission, names, shardRules, queueRules, usage);
        this.resources = server.getResourceManager();
        this.otherShards = admission.remote();
    }

    @Override
    public boolean commitsEachSend() {
        return autoCommitSends;
    }

    /** Returns the limits for a protocol that works on a text before it passes it to the session. */
    public TextLimits textLimits() {
        return admission.limits().texts();
    }

    /** Returns the access to the names of other shards, unless this session can use only its own shard. */
    public Optional<RemoteNames> remote() {
        // The connection of a management operation has no transport, and would never release its use of another shard.
        return getRemotingConnection().getTransportConnection() == null ? Optional.empty() : otherShards.namesOf(this);
    }

    /** Returns that access if another shard has a visible address, or names that it matches. */
    public Optional<RemoteNames> remoteAt(SimpleString address) {
        return remote().filter(others -> others.isRemote(removePrefix(address)) && isVisible(address));
    }

    Optional<RemoteNames> remoteQueue(SimpleString name) {
        return remote().filter(others -> others.mayBeRemote(removePrefix(name)));
    }

    private boolean isVisible(SimpleString address) {
        return names.isVisible(removePrefix(address));
    }

    @Override
    public QueueQueryResult executeQueueQuery(SimpleString name) throws Exception {
        var own = names.queue(removePrefix(name));
        queueRules.checkName(own);
        closedConsumers.queried(own);
        if (names.isQueueVisible(own)) {
            var local = super.executeQueueQuery(own);
            var remote = remoteQueue(own);
            if (remote.isPresent()) {
                return remote.get().queryQueue(own).orElse(local);
            }
            // A core client would create a temporary queue that it cannot find, in order to send to it.
            return local.isExists() || !usage.isCore()
                    ? local
                    : remote().flatMap(others -> others.queryTemporary(own)).orElse(local);
        }
        if (names.isKnownToBeOnAnotherShard(own)) {
            // Told that the queue is missing, a core client would silently use one with the prefix "jms.queue.".
            throw names.notFoundError(own);
        }
        var missing = QueueConfiguration.of(own);
        QueueConfigurationUtils.applyDynamicDefaults(missing, new AddressSettings());
        return new QueueQueryResult(missing, 0, 0, false, false, null);
    }

    @Override
    public AddressQueryResult executeAddressQuery(SimpleString name) throws Exception {
        queueRules.checkName(name);
        var remote = remoteAt(name);
        if (remote.isPresent()) {
            return remote.get().queryAddress(removePrefix(name));
        }
        return isVisible(name)
                ? super.executeAddressQuery(name)
                : new AddressQueryResult(name, null, -1, false, false, false, false, -1);
    }

    @Override
    public BindingQueryResult executeBindingQuery(SimpleString address) throws Exception {
        queueRules.checkName(address);
        // The client itself would create a missing temporary queue, or report it without the reason.
        if (usage.isCore() && shardRules.isRemoteTemporary(removePrefix(address))) {
            return RemoteQueries.bindings(removePrefix(address));
        }
        if (!isVisible(address)) {
            return new BindingQueryResult(
                    false, null, List.of(), false, false, false, -1, false, false, null, false, 0, -1L);
        }
        return super.executeBindingQuery(address);
    }

    @Override
    public @Nullable AddressInfo getAddress(SimpleString address) {
        return isVisible(address) ? super.getAddress(address) : null;
    }

    @Override
    public @Nullable SimpleString getMatchingQueue(SimpleString address, RoutingType routing) throws Exception {
        var remote = remoteAt(address);
        if (remote.isPresent()) {
            return remote.get().matchingQueue(removePrefix(address), routing);
        }
        return isVisible(address) ? super.getMatchingQueue(address, routing) : null;
    }

    @Override
    public AutoCreateResult checkAutoCreate(QueueConfiguration queue) throws Exception {
        queueRules.checkName(queue.getAddress());
        var bare = removePrefix(queue.getAddress());
        if (shardRules.isRemoteTemporary(bare, queue.isTemporary())
                || (!queue.isTemporary()
                        && (shardRules.isRemote(bare) || remoteAt(bare).isPresent())
                        && names.isVisible(bare))) {
            // A producer needs nothing on this shard, and the owner creates a consumer's queue.
            if (usage.isOpenWire() && queue.isFqqn()) {
                remote().ifPresent(others -> others.expectConsumerOf(queue));
            }
            return AutoCreateResult.EXISTED;
        }
        if (isVisible(queue.getAddress())
                || (queue.isTemporary()
                        && TenantResolver.isGeneratedName(queue.getAddress().toString()))) {
            return super.checkAutoCreate(queueRules.withTenantPrefix(queue));
        }
        if (getRemotingConnection() instanceof ActiveMQProtonRemotingConnection) {
            return AutoCreateResult.NOT_FOUND;
        }
        // The other protocols would go on to query the server directly.
        throw names.notFoundError(queue.getAddress());
    }

    @Override
    public AddressInfo createAddress(AddressInfo address, boolean autoCreated) throws Exception {
        var bare = removePrefix(address.getName());
        var remote = remoteAt(bare);
        if (remote.isPresent()) {
            queueRules.checkName(bare);
            remote.get().createAddress(getAddressAndRoutingType(address), autoCreated);
            return address;
        }
        var isClaimed = admission.tenants().claim(bare, names.tenant());
        return queueRules.createChecked(bare, () -> {
            queueRules.admitAddress(bare, address, isClaimed);
            return super.createAddress(isClaimed ? address.setTemporary(true) : address, autoCreated);
        });
    }

    @Override
    public Queue createQueue(QueueConfiguration queue) throws Exception {
        var address = removePrefix(queue.getAddress());
        if (usage.isCore()
                && queue.isAutoCreated()
                && !queue.isTemporary()
                && shardRules.isRemote(address)
                && names.isVisible(address)) {
            var owner = remoteAt(address);
            if (owner.isPresent()) {
                owner.get().tryAutoCreate(queueRules.forOwner(queue));
            }
            // A JMS client goes on after this error. If the queue is still missing, its first message or consumer
            // creates it.
            throw new ActiveMQQueueExistsException("address " + address + " is on another shard");
        }
        var remote = remoteAt(address);
        if (remote.isPresent()) {
            return remote.get().createQueue(queueRules.forOwner(queue), false);
        }
        if (queue.isTemporary()) {
            admission.tenants().claim(address, names.tenant());
        }
        return queueRules.createChecked(
                address, () -> super.createQueue(queueRules.admitQueue(queue, queue.isTemporary())));
    }

    @Override
    public void createSharedQueue(QueueConfiguration queue) throws Exception {
        var remote = remoteAt(queue.getAddress());
        if (remote.isPresent()) {
            remote.get().createQueue(queueRules.forOwner(queue), true);
            return;
        }
        queueRules.createChecked(removePrefix(queue.getAddress()), () -> {
            super.createSharedQueue(queueRules.admitQueue(queue, false));
            return queue;
        });
    }

    @Override
    public void deleteQueue(SimpleString name, boolean enforceSecurity) throws Exception {
        // Artemis deletes a shared MQTT subscription with its last consumer, even though other subscribers may be
        // offline. It also knows nothing of the other shards.
        if (remotingConnection instanceof MQTTConnection
                && admission.mqtt().keepsQueue(remotingConnection.getClientID(), name)) {
            return;
        }
        var own = queueRules.requireVisibleQueue(usage.isOpenWire() ? names.withoutClientIdPrefix(name) : name);
        var remote = remoteQueue(own);
        if (remote.isEmpty() && server.locateQueue(removePrefix(own)) == null) {
            shardRules.requireLocal(removePrefix(own));
        }
        if (closedConsumers.explainsDeletionOf(own) && DeletionRules.isJmsSession(server, this)) {
            return;
        }
        if (remote.isPresent()) {
            remote.get().deleteQueue(removePrefix(own), true);
        } else {
            super.deleteQueue(own, enforceSecurity);
        }
    }

    @Override
    public void closeConsumer(long id) throws Exception {
        var consumer = locateConsumer(id);
        if (consumer != null) {
            closedConsumers.closed(consumer.getQueue());
        }
        super.closeConsumer(id);
    }

    @Override
    public ServerConsumer createConsumer(
            long id,
            SimpleString queue,
            SimpleString filter,
            int priority,
            boolean browseOnly,
            boolean supportLargeMessage,
            Integer credits,
            boolean enforceSecurity)
            throws Exception {
        admission.limits().texts().checkSelector(filter, remotingConnection);
        var name = queueRules.requireVisibleQueue(queue);
        var isRestored = restoredConsumers.remove(id);
        var isLocal = server.locateQueue(CompositeAddress.extractQueueName(removePrefix(name))) != null;
        var remote = isRestored && !isLocal ? remote() : remoteQueue(name);
        if (remote.isEmpty()) {
            shardRules.requireLocalQueue(removePrefix(name));
        }
        usage.addConsumer(id);
        if (skipsPermissions || !enforceSecurity) {
            uncheckedConsumers.add(id);
        }
        try {
            if (remote.isPresent()) {
                // The core protocol itself creates no queue for a consumer, but its JMS client would have done so.
                // The queue of an MQTT subscription is created separately, with a selector.
                var mayCreate = usage.isCore() ? DeletionRules.isJmsSession(server, this) : !usage.isMqtt();
                return add(remote.get()
                        .createConsumer(
                                new ConsumerRequest(
                                        id,
                                        removePrefix(name),
                                        filter,
                                        priority,
                                        browseOnly,
                                        supportLargeMessage,
                                        credits,
                                        mayCreate,
                                        isRestored),
                                () -> new RemoteConsumer.SessionState(this, callback, started, preAcknowledge)));
            }
            return super.createConsumer(
                    id, name, filter, priority, browseOnly, supportLargeMessage, credits, enforceSecurity);
        } finally {
            if (locateConsumer(id) == null) {
                usage.removeLink(id);
                uncheckedConsumers.remove(id);
            }
        }
    }

    private synchronized ServerConsumer add(ServerConsumer consumer) throws Exception {
        if (isClosed()) {
            consumer.close(false);
            throw ActiveMQMessageBundle.BUNDLE.cannotCreateConsumerOnClosedSession(consumer.getQueueName());
        }
        consumers.put(consumer.getID(), consumer);
        return consumer;
    }

    /** Returns whether a core client's consumer will wait for its queue in the background, because that may be on another shard. */
    public boolean restoresRemotely(long consumer, SimpleString queue) {
        var name = names.queue(removePrefix(queue));
        var isMissing = server.locateQueue(CompositeAddress.extractQueueName(name)) == null;
        // The queue of a non-durable subscription is created by a request that is still on its way.
        var isRemote = isMissing
                ? remote().filter(RemoteNames::seesOtherShards).isPresent()
                : remoteQueue(name).isPresent();
        if (isRemote) {
            restoredConsumers.add(consumer);
        }
        return isRemote;
    }

    @Override
    public boolean removeConsumer(long id) throws Exception {
        usage.removeLink(id);
        var wasPresent = super.removeConsumer(id);
        uncheckedConsumers.remove(id);
        return wasPresent;
    }

    /** Returns the consumers that needed a permission when they were created. */
    public List<ServerConsumer> authorizedConsumers() {
        return getServerConsumers().stream()
                .filter(consumer -> !uncheckedConsumers.contains(consumer.getID()))
                .toList();
    }

    @Override
    public void disableSecurity() {
        skipsPermissions = true;
        super.disableSecurity();
    }

    boolean skipsPermissions() {
        return skipsPermissions;
    }

    @Override
    public void enableSecurity() {
        super.enableSecurity();
        skipsPermissions = false;
    }

    @Override
    public void addProducer(String name, String protocol, String address) {
        usage.addProducer(name);
        super.addProducer(name, protocol, address);
    }

    @Override
    public void removeProducer(String name) {
        usage.removeLink(name);
        super.removeProducer(name);
    }

    @Override
    public boolean addUniqueMetaData(String key, String data) throws Exception {
        checkClientId(key, data);
        return super.addUniqueMetaData(key, names.tenant().addressOf(data));
    }

    /**
     * Adds the tenant's prefix to a client ID in the metadata. The session could otherwise take a client ID that
     * another tenant needs.
     */
    @Override
    public void addMetaData(String key, String data) throws Exception {
        checkClientId(key, data);
        var tenant = names.tenant();
        super.addMetaData(
                key,
                key.equals(ClientSession.JMS_SESSION_CLIENT_ID_PROPERTY)
                        ? tenant.addressOf(tenant.nameOf(data))
                        : data);
    }

    private void checkClientId(String key, String data) throws ActiveMQException {
        if (key.equals(ClientSession.JMS_SESSION_CLIENT_ID_PROPERTY)) {
            admission.security().checkClientId(getUsername(), data, remotingConnection);
        }
    }

    /** Grants producer credits, with a delay if the Core client is exceeding a rate limit. */
    @Override
    public void requestProducerCredits(SimpleString address, int credits) throws Exception {
        // The messages for such an address are rejected.
        if (!isVisible(address) || !admission.limits().texts().allowsName(removePrefix(address), remotingConnection)) {
            callback.sendProducerCreditsMessage(credits, address);
            return;
        }
        var pause = admission.ratesAt(removePrefix(address)).pause();
        if (pause.isZero()) {
            super.requestProducerCredits(address, credits);
        } else if (!isClosed()) {
            BackgroundTasks.after(
                    server.getScheduledPool(),
                    pause,
                    () -> BackgroundTasks.logFailure(
                            new FutureExecutor(getSessionExecutor()).call(() -> {
                                requestProducerCredits(address, credits);
                                return credits;
                            }),
                            "granting producer credit for address " + address));
        }
    }

    @Override
    public synchronized RoutingStatus send(
            @Nullable Transaction tx,
            @Nullable SimpleString address,
            RoutingType routing,
            Message message,
            boolean direct,
            String sender,
            boolean noAutoCreateQueue,
            RoutingContext context)
            throws Exception {
        try {
            usage.requireCounted(sender);
        } catch (LimitExceededException tooMany) {
            throw sendRules.failTransaction(tx, usage.connection().reportToClient(tooMany));
        }
        if (tx == null || autoCommitSends) {
            return route(tx, address, routing, message, direct, sender, noAutoCreateQueue, context);
        }
        var open = track(tx);
        return open.perform(() -> {
            var failure = open.failure();
            return failure.isPresent()
                    ? discard(message, failure.get())
                    : route(tx, address, routing, message, direct, sender, noAutoCreateQueue, context);
        });
    }

    /**
     * Discards a message that was sent in a failed transaction. A Core client learns the reason when it commits,
     * because an error for each message would only be logged.
     */
    private RoutingStatus discard(Message message, LimitExceededException reason) throws Exception {
        if (message instanceof LargeServerMessage large) {
            large.deleteFile();
        }
        if (!usage.isCore()) {
            throw usage.connection().reportToClient(reason);
        }
        return RoutingStatus.OK;
    }

    private RoutingStatus route(
            @Nullable Transaction tx,
            @Nullable SimpleString address,
            RoutingType routing,
            Message message,
            boolean direct,
            String sender,
            boolean noAutoCreateQueue,
            RoutingContext context)
            throws Exception {
        try {
            return IncomingBody.route(
                    this,
                    message,
                    whole -> sendRules.send(
                            tx,
                            address,
                            routing,
                            whole,
                            context,
                            admitted -> super.send(
                                    tx, admitted, routing, whole, direct, sender, noAutoCreateQueue, context)));
        } catch (ActiveMQSecurityException denial) {
            usage.connection().noteRejectedSend(denial);
            throw denial;
        }
    }

    private OpenTransaction track(Transaction transaction) {
        return admission.limits().transactions().track(transaction, usage.connection());
    }

    @Override
    public List<Long> acknowledge(long consumer, long message) throws Exception {
        return runAcknowledgement(() -> super.acknowledge(consumer, message));
    }

    @Override
    public void individualAcknowledge(long consumer, long message) throws Exception {
        runAcknowledgement(() -> {
            super.individualAcknowledge(consumer, message);
            return message;
        });
    }

    /**
     * Runs an acknowledgement, within the transaction limits if the session is transacted. Sessions that auto-commit
     * their sends use a transaction only to batch acknowledgements.
     */
    private <T> T runAcknowledgement(Callable<T> acknowledgement) throws Exception {
        var current = tx;
        return current == null || autoCommitSends || autoCommitAcks
                ? acknowledgement.call()
                : track(current).perform(acknowledgement);
    }

    @Override
    public Transaction newTransaction() {
        var created = super.newTransaction();
        if (beginsOpenWireTransactions && !isClosed()) {
            track(created);
        }
        return created;
    }

    @Override
    public synchronized void xaStart(Xid xid) throws Exception {
        super.xaStart(xid);
        var started = tx;
        var failure = track(started).failure();
        if (failure.isPresent()) {
            tx = null;
            server.getResourceManager().removeTransaction(xid, remotingConnection);
            started.rollback();
            throw failure.get();
        }
    }

    /**
     * Commits the branch and reports an exceeded limit as an XA rollback. After a non-XA error, the transaction manager
     * would not know the outcome.
     */
    @Override
    public synchronized void xaCommit(Xid xid, boolean onePhase) throws Exception {
        try {
            super.xaCommit(xid, onePhase);
        } catch (ActiveMQException e) {
            if (String.valueOf(e.getMessage()).startsWith(ResourceLimit.ERROR_PREFIX)) {
                throw new ActiveMQXAException(XAException.XA_RBROLLBACK, e.getMessage());
            }
            throw e;
        }
    }

    @Override
    public synchronized void xaPrepare(Xid xid) throws Exception {
        var branch = resources.getTransaction(xid);
        var isDeferred = branch != null
                && !branch.equals(tx)
                && branch.getState() == Transaction.State.ACTIVE
                && RemoteEngine.prepare(branch);
        if (!isDeferred) {
            super.xaPrepare(xid);
        }
    }

    @Override
    public synchronized void commit() throws Exception {
        var failure = TransactionLimiter.failureOf(tx);
        try {
            super.commit();
        } finally {
            failure.ifPresent(usage.connection()::reportToClient);
        }
    }

    /**
     * Closes the session. A forced close discards the session's pending callbacks, so they are failed first because
     * queues may be waiting for them.
     */
    @Override
    public void close(boolean failed, boolean force) {
        if (force && !isClosed()) {
            getSessionContext()
                    .onError(ActiveMQExceptionType.OBJECT_CLOSED.getCode(), "the session was forcibly closed");
            getSessionContext().reset();
        }
        super.close(failed, force);
    }

    @Override
    protected void doClose(boolean failed) throws Exception {
        try {
            super.doClose(failed);
        } finally {
            usage.close();
        }
    }
}
