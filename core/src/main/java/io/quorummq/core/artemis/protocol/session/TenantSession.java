/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.limit.OpenTransaction;
import io.quorummq.core.artemis.limit.SessionUsage;
import io.quorummq.core.artemis.limit.TextLimits;
import io.quorummq.core.artemis.limit.TransactionLimiter;
import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import io.quorummq.core.artemis.message.convert.IncomingBody;
import io.quorummq.core.artemis.message.output.CoreCredit;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectTokens;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Local;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import io.quorummq.core.artemis.queue.routing.RouterContext;
import io.quorummq.core.artemis.queue.send.SendTransaction;
import io.quorummq.core.artemis.security.xa.SessionResourceManager;
import io.quorummq.core.artemis.security.xa.XaErrors;
import io.quorummq.core.artemis.storage.HeldBody;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.AddressQueryResult;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.jspecify.annotations.Nullable;

/**
 * An Artemis session that hides the addresses of other tenants. Permissions already prevent their use, but Artemis
 * answers queries without a permission check, and its errors reveal whether an address exists.
 *
 * <p>A request resolves its name to a {@link ResolvedName}, and then goes to Artemis, goes to another shard, or finds nothing.
 * {@link ProtocolRules} has the differences between the protocols.
 */
public final class TenantSession extends ServerSessionImpl implements SendTransaction.CommitMode, RouterContext.Owner {
    private final ClientAdmission admission;
    private final SessionNameResolver names;
    private final ProtocolRules protocol;
    private final SessionShardRules shardRules;
    private final SessionQueueRules queueRules;
    private final SessionSendRules sendRules;
    private final SessionConsumerRules consumerRules;
    private final ForwardedMessages forwarded;
    private final RouterContext routerContext = new RouterContext();
    private final SessionUsage usage;
    private final ReconnectTokens reconnectTokens;
    private final SessionResourceManager resources;
    private final ClosedConsumerTracker closedConsumers;
    private final SuspendedConsumers suspended;
    private final SessionSubscriptions subscriptions;

    private volatile boolean skipsPermissions;

    /** Whether this is the session on which an OpenWire connection begins its transactions. False during construction. */
    public final boolean beginsOpenWireTransactions;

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
        this.reconnectTokens = admission.reconnectTokensOf(this);
        this.closedConsumers = new ClosedConsumerTracker(server, this, admission.reconnects());
        this.suspended = new SuspendedConsumers(server, this, usage);
        this.beginsOpenWireTransactions = callback == null && usage.isOpenWire();
        this.names = new SessionNameResolver(
                server,
                this,
                admission.remote(),
                admission.security(),
                username,
                admission.security().tenantOf(username));
        this.protocol = ProtocolRules.of(server, this, admission, usage);
        this.shardRules = new SessionShardRules(server, names, connection, protocol);
        this.queueRules = new SessionQueueRules(server, this, admission, names, shardRules, usage);
        this.sendRules = new SessionSendRules(server, this, admission, names, shardRules, queueRules, usage);
        this.consumerRules = new SessionConsumerRules(this, admission, usage, reconnectTokens);
        this.subscriptions = new SessionSubscriptions(
                server,
                this,
                new SessionQueueRequests(server, this, closedConsumers, super::executeQueueQuery, super::deleteQueue),
                admission.subscriptionClaims());
        this.forwarded = new ForwardedMessages(server, this, preAcknowledge);
        this.resources = (SessionResourceManager) server.getResourceManager();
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
        return names.remote();
    }

    /** Returns that access if another shard has a visible address, or names that it matches. */
    public Optional<RemoteNames> remoteAt(SimpleString address) {
        return names.resolveAddress(address) instanceof Remote remote ? Optional.of(remote.owners()) : Optional.empty();
    }

    public SuspendedConsumers suspended() {
        return suspended;
    }

    public SessionSubscriptions subscriptions() {
        return subscriptions;
    }

    SessionNameResolver names() {
        return names;
    }

    SessionShardRules shardRules() {
        return shardRules;
    }

    SessionQueueRules queueRules() {
        return queueRules;
    }

    private boolean isVisible(SimpleString address) {
        return names.isVisible(removePrefix(address));
    }

    @Override
    public QueueQueryResult executeQueueQuery(SimpleString name) throws Exception {
        return reconnectTokens.addTo(subscriptions.query(name), name);
    }

    @Override
    public AddressQueryResult executeAddressQuery(SimpleString name) throws Exception {
        queueRules.checkName(name);
        var address = names.resolveAddress(name);
        if (address instanceof Remote remote) {
            return remote.owners().queryAddress(remote.name());
        }
        return address instanceof Local ? super.executeAddressQuery(name) : names.queryHiddenAddress(name);
    }

    @Override
    public BindingQueryResult executeBindingQuery(SimpleString address) throws Exception {
        queueRules.checkName(address);
        var substitute = protocol.substituteBindings(removePrefix(address));
        if (substitute.isEmpty() && !isVisible(address)) {
            return names.queryHiddenBindings(address);
        }
        return subscriptions
                .topics()
                .respond(substitute.isEmpty() ? super.executeBindingQuery(address) : substitute.get());
    }

    @Override
    public @Nullable AddressInfo getAddress(SimpleString address) {
        return isVisible(address) ? super.getAddress(address) : null;
    }

    @Override
    public @Nullable SimpleString getMatchingQueue(SimpleString name, RoutingType routing) throws Exception {
        var address = names.resolveAddress(name);
        if (address instanceof Remote remote) {
            return remote.owners().matchingQueue(remote.name(), routing);
        }
        return address instanceof Local ? super.getMatchingQueue(name, routing) : null;
    }

    @Override
    public AutoCreateResult checkAutoCreate(QueueConfiguration queue) throws Exception {
        return queueRules.autoCreate(queue, () -> super.checkAutoCreate(queueRules.withTenantPrefix(queue)));
    }

    @Override
    public AddressInfo createAddress(AddressInfo address, boolean autoCreated) throws Exception {
        if (autoCreated && subscriptions.topics().takesCreation(address.getName())) {
            return address;
        }
        var resolved = names.resolveAddress(address.getName());
        var bare = resolved.name();
        if (resolved instanceof Remote remote) {
            queueRules.checkName(bare);
            remote.owners().createAddress(getAddressAndRoutingType(address), autoCreated);
            return address;
        }
        var isClaimed = admission.tenants().claim(bare, names.tenant());
        return queueRules.createChecked(bare, () -> {
            queueRules.admitAddress(bare, address, isClaimed, autoCreated);
            return super.createAddress(isClaimed ? address.setTemporary(true) : address, autoCreated);
        });
    }

    @Override
    public @Nullable Queue createQueue(QueueConfiguration queue) throws Exception {
        if (subscriptions.resumes(queue, false)) {
            return null;
        }
        reconnectTokens.redeem(queue);
        var address = names.resolveAddress(queue.getAddress());
        protocol.beforeCreateQueue(queue, address);
        if (address instanceof Remote remote) {
            return remote.owners().createQueue(queueRules.forOwner(queue), false);
        }
        if (queue.isTemporary()) {
            admission.tenants().claim(address.name(), names.tenant());
        }
        return queueRules.createChecked(
                address.name(), () -> super.createQueue(queueRules.admitQueue(queue, queue.isTemporary())));
    }

    @Override
    public void createSharedQueue(QueueConfiguration queue) throws Exception {
        if (subscriptions.resumes(queue, true)) {
            return;
        }
        var address = names.resolveAddress(queue.getAddress());
        if (address instanceof Remote remote) {
            remote.owners().createQueue(queueRules.forOwner(queue), true);
            return;
        }
        queueRules.createChecked(address.name(), () -> {
            super.createSharedQueue(queueRules.admitQueue(queue, false));
            return queue;
        });
    }

    @Override
    public void deleteQueue(SimpleString name, boolean enforceSecurity) throws Exception {
        var requested = protocol.queueToDelete(name).orElse(null);
        if (requested != null) {
            subscriptions.delete(requested, enforceSecurity);
        }
    }

    @Override
    public void receiveConsumerCredits(long id, int credits) throws Exception {
        var granted = CoreCredit.granted(getRemotingConnection(), credits);
        if (!suspended.takesCredit(id, granted)) {
            super.receiveConsumerCredits(id, granted);
        }
    }

    @Override
    public void forceConsumerDelivery(long id, long sequence) throws Exception {
        if (!suspended.takesForcedDelivery(id, sequence)) {
            super.forceConsumerDelivery(id, sequence);
        }
    }

    @Override
    public void expire(long consumer, long message) throws Exception {
        if (!suspended.settlesOrphan(consumer, message, false) && locateConsumer(consumer) != null) {
            super.expire(consumer, message);
        }
    }

    @Override
    public void closeConsumer(long id) throws Exception {
        var consumer = locateConsumer(id);
        if (consumer != null) {
            closedConsumers.closed(consumer.getQueue());
        }
        if (!suspended.takesClose(id)) {
            super.closeConsumer(id);
        }
    }

    @Override
    public @Nullable ServerConsumer createConsumer(
            long id,
            SimpleString requested,
            SimpleString filter,
            int priority,
            boolean browseOnly,
            boolean supportLargeMessage,
            Integer credits,
            boolean enforceSecurity)
            throws Exception {
        var request = new SessionConsumerRules.Request(
                id, requested, filter, priority, browseOnly, supportLargeMessage, credits, enforceSecurity);
        return consumerRules.create(
                request,
                (queue, selector, ownPriority) -> super.createConsumer(
                        id, queue, selector, ownPriority, browseOnly, supportLargeMessage, credits, enforceSecurity));
    }

    RemoteConsumer.SessionState stateForRemoteConsumer() {
        return new RemoteConsumer.SessionState(this, callback, started, preAcknowledge);
    }

    synchronized ServerConsumer add(ServerConsumer consumer) throws Exception {
        if (isClosed()) {
            consumer.close(false);
            throw ActiveMQMessageBundle.BUNDLE.cannotCreateConsumerOnClosedSession(consumer.getQueueName());
        }
        consumers.put(consumer.getID(), consumer);
        return consumer;
    }

    @Override
    public boolean removeConsumer(long id) throws Exception {
        usage.removeLink(id);
        var consumer = locateConsumer(id);
        var wasPresent = super.removeConsumer(id);
        if (wasPresent && consumer != null) {
            usage.connection().countClosedConsumer(consumer.getMessagesDelivered());
        }
        consumerRules.forget(id);
        return wasPresent;
    }

    /** Returns the consumers that needed a permission when they were created. */
    public List<ServerConsumer> authorizedConsumers() {
        return getServerConsumers().stream()
                .filter(consumer -> consumerRules.needsPermission(consumer.getID()))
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
        subscriptions.topics().end();
        usage.addProducer(name);
        super.addProducer(name, protocol, address);
    }

    @Override
    public void removeProducer(String name) {
        usage.removeLink(name);
        admission.uploads().onProducerClosed(this);
        super.removeProducer(name);
    }

    @Override
    public boolean addUniqueMetaData(String key, String data) throws Exception {
        queueRules.checkClientId(key, data);
        var own = names.tenant().addressOf(data);
        return super.addUniqueMetaData(key, own) && shardRules.keepsClientId(key, own);
    }

    /**
     * Adds the tenant's prefix to a client ID in the metadata. The session could otherwise take a client ID that
     * another tenant needs.
     */
    @Override
    public void addMetaData(String key, String data) throws Exception {
        queueRules.checkClientId(key, data);
        var tenant = names.tenant();
        var isClientId = key.equals(ClientSession.JMS_SESSION_CLIENT_ID_PROPERTY);
        var own = isClientId ? tenant.addressOf(tenant.nameOf(data)) : data;
        super.addMetaData(key, own);
        if (isClientId && remotingConnection.getClientID() == null) {
            remotingConnection.setClientID(own); // A client that has reconnected states it only here.
        }
    }

    /** Grants producer credits, with a delay if the Core client is exceeding a rate limit. */
    @Override
    public void requestProducerCredits(SimpleString address, int credits) throws Exception {
        subscriptions.topics().onCreditRequest(address);
        // The messages for such an address are rejected.
        if (!isVisible(address) || !admission.limits().texts().allowsName(removePrefix(address), remotingConnection)) {
            callback.sendProducerCreditsMessage(credits, address);
        } else if (new ProducerCredits(server, this, admission).admits(address, credits)) {
            super.requestProducerCredits(address, credits);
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
        usage.connection().countSent();
        protocol.beforeSend(message);
        try {
            usage.requireCounted(sender);
        } catch (LimitExceededException tooMany) {
            return sendRules.rejectUncounted(tx, message, tooMany);
        }
        var type = forwarded.clean(message, address, routing);
        if (tx == null || autoCommitSends) {
            return route(tx, address, type, message, direct, sender, noAutoCreateQueue, context);
        }
        var open = track(tx).beginWork();
        try {
            return open.failure().isPresent()
                    ? sendRules.discard(message, open.failure().orElseThrow())
                    : route(tx, address, type, message, direct, sender, noAutoCreateQueue, context);
        } finally {
            open.endWork();
        }
    }

    @SuppressWarnings("try") // The body is held but not otherwise referenced.
    private RoutingStatus route(
            @Nullable Transaction tx,
            @Nullable SimpleString address,
            @Nullable RoutingType routing,
            Message received,
            boolean direct,
            String sender,
            boolean noAutoCreateQueue,
            RoutingContext settings)
            throws Exception {
        var message = IncomingBody.complete(this, received);
        try (var body = HeldBody.of(storageManager, message)) {
            try {
                var to = sendRules.begin(tx, address, routing, message, settings);
                return to.isEmpty()
                        ? RoutingStatus.OK
                        : sendRules.end(super.send(
                                tx, to.get(), routing, message, direct, sender, noAutoCreateQueue, routerContext));
            } catch (Exception rejection) {
                return sendRules.fail(tx, address, message, rejection);
            }
        } catch (Exception unsettled) {
            IncomingBody.discard(received, message);
            throw unsettled;
        }
    }

    @Override
    public RouterContext routerContext() {
        return routerContext;
    }

    private OpenTransaction track(Transaction transaction) {
        return admission.limits().transactions().track(transaction, usage.connection());
    }

    @Override
    public List<Long> acknowledge(long consumer, long message) throws Exception {
        try {
            var isOrphan = suspended.settlesOrphan(consumer, message, true);
            return isOrphan ? List.of() : runAcknowledgement(() -> super.acknowledge(consumer, message));
        } catch (ActiveMQIllegalStateException unknownMessage) {
            // After a reconnect, a core client acknowledges its last message. Artemis would only log that as an error.
            // It has already marked the transaction, if there is one, as rollback-only.
            if (IncomingFlowControl.ignoresFailedAcks(this)) {
                return List.of();
            }
            throw unknownMessage;
        }
    }

    @Override
    public void individualAcknowledge(long consumer, long message) throws Exception {
        if (!suspended.settlesOrphan(consumer, message, false)) {
            runAcknowledgement(() -> {
                super.individualAcknowledge(consumer, message);
                return message;
            });
        }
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

    @Override
    public synchronized void xaCommit(Xid xid, boolean onePhase) throws Exception {
        var branch = resources.peek(xid);
        XaErrors.checkPhase(branch, onePhase);
        HeldAcknowledgement.addTo(branch);
        resources.completeIfMixed(xid, true, remotingConnection);
        XaErrors.reportRollback(branch, () -> super.xaCommit(xid, onePhase));
    }

    @Override
    public synchronized void xaRollback(Xid xid) throws Exception {
        XaErrors.checkNotSuspended(resources.peek(xid));
        resources.completeIfMixed(xid, false, remotingConnection);
        consumers.values().forEach(HeldAcknowledgement::onDiscard);
        super.xaRollback(xid);
    }

    @Override
    public synchronized void xaPrepare(Xid xid) throws Exception {
        var branch = resources.getTransaction(xid);
        HeldAcknowledgement.addTo(branch);
        var isDeferred = branch != null
                && !branch.equals(tx)
                && branch.getState() == Transaction.State.ACTIVE
                && RemoteEngine.prepare(branch);
        if (!isDeferred) {
            XaErrors.reportRollback(branch, () -> super.xaPrepare(xid));
        }
    }

    @Override
    public synchronized void commit() throws Exception {
        HeldAcknowledgement.addTo(tx);
        var failure = TransactionLimiter.failureOf(tx);
        try {
            super.commit();
        } finally {
            failure.ifPresent(usage.connection()::reportToClient);
        }
    }

    @Override
    public void rollback(boolean considerLastMessageAsDelivered) throws Exception {
        consumers.values().forEach(HeldAcknowledgement::onDiscard);
        suspended.onRollback();
        super.rollback(considerLastMessageAsDelivered);
    }

    /**
     * Closes the session. A forced close discards the session's pending callbacks, so they are failed first because
     * queues may be waiting for them.
     */
    @Override
    public void close(boolean failed, boolean force) {
        subscriptions.onClose(failed || force);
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
            suspended.close();
            usage.close();
        }
    }
}
