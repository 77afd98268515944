/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.limit.SessionUsage;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Hidden;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Local;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.security.QueueOwnershipPolicy;
import io.quorummq.core.artemis.security.TemporaryQueueCreationPolicy;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Checks the names that a session uses, and the queues and addresses that it is about to create. */
record SessionQueueRules(
        ActiveMQServer server,
        TenantSession session,
        ClientAdmission admission,
        SessionNameResolver names,
        SessionShardRules shardRules,
        SessionUsage usage) {
    void checkName(@Nullable SimpleString name) throws LimitExceededException {
        try {
            admission
                    .limits()
                    .texts()
                    .checkName(name == null ? null : session.removePrefix(name), session.getRemotingConnection());
        } catch (LimitExceededException tooLong) {
            throw usage.connection().reportToClient(tooLong);
        }
    }

    /** Checks a session's metadata if it is a client ID, which is part of the names of its subscriptions. */
    void checkClientId(String key, String data) throws ActiveMQException {
        if (key.equals(ClientSession.JMS_SESSION_CLIENT_ID_PROPERTY)) {
            admission.security().checkClientId(session.getUsername(), data, session.getRemotingConnection());
        }
    }

    QueueConfiguration withTenantPrefix(QueueConfiguration queue) {
        return names.tenant().isDefault()
                ? queue
                : queue.setAddress(queue.getAddress()).setName(names.queue(session.removePrefix(queue.getName())));
    }

    /** Returns a copy without the protocol's prefix, which the owner does not know. */
    QueueConfiguration forOwner(QueueConfiguration queue) throws ActiveMQException {
        var name = names.queue(session.removePrefix(queue.getName()));
        checkName(queue.getAddress());
        checkName(name);
        admission.limits().texts().checkFilter(name, queue.getFilterString(), session.getRemotingConnection());
        if (server.locateQueue(name) != null && names.placeQueue(name) instanceof Local) {
            throw ActiveMQMessageBundle.BUNDLE.queueAlreadyExists(
                    name, server.locateQueue(name).getAddress());
        }
        return QueueConfiguration.of(queue)
                .setRoutingType(session.getRoutingTypeFromPrefix(queue.getAddress(), queue.getRoutingType()))
                .setAddress(session.removePrefix(queue.getAddress()))
                .setName(name);
    }

    QueueConfiguration admitQueue(QueueConfiguration queue, boolean endsWithConnection) throws ActiveMQException {
        var name = session.removePrefix(withTenantPrefix(queue).getName());
        var address = session.removePrefix(queue.getAddress());

        admission.limits().texts().checkName(name, session.getRemotingConnection());
        admission.limits().texts().checkFilter(name, queue.getFilterString(), session.getRemotingConnection());
        // Artemis would take the address from such a name, after the checks below.
        var security = admission.security();
        var isNested = CompositeAddress.isFullyQualified(name)
                && (security.owners().isMultiTenant() || security.hasAddressRole(session.getUsername()));
        // The next leader would not know which tenant owns an address with a random name.
        if (isNested
                || !names.isQueueVisible(name)
                || (!names.tenant().isDefault()
                        && queue.isDurable()
                        && TenantResolver.isGeneratedName(address.toString()))) {
            throw names.notFoundError(name);
        }
        if (queue.isAutoCreated()) {
            rejectForeignForm(address);
        }
        var bare = QueueConfiguration.of(queue).setName(name).setAddress(address);
        var routing = session.getRoutingTypeFromPrefix(queue.getAddress(), queue.getRoutingType());
        temporaryQueues().checkQueue(QueueConfiguration.of(bare).setRoutingType(routing), endsWithConnection);
        new QueueOwnershipPolicy(server).checkNewQueueAt(address, session);
        admission
                .limits()
                .queues()
                .requireCapacity(bare, session.getRemotingConnection().getRemoteAddress());
        admission.tenants().requireCapacity(bare);
        if ((queue.isTemporary() || !queue.isDurable()) && server.locateQueue(name) == null) {
            usage.connection().addQueue(name);
        }
        return queue;
    }

    void admitAddress(SimpleString bare, AddressInfo address, boolean isClaimed, boolean isAutoCreated)
            throws ActiveMQException {
        if (isAutoCreated) {
            rejectForeignForm(bare);
        }
        var isNew = server.getAddressInfo(bare) == null;
        if (address.isTemporary() && isNew) {
            temporaryQueues().checkTemporaryAddress(bare);
        } else if (!isClaimed && !address.isTemporary()) {
            temporaryQueues().checkPermanentAddress(bare);
        }
        admission
                .limits()
                .queues()
                .requireCapacityForAddress(bare, session.getRemotingConnection().getRemoteAddress());
        if ((isClaimed || address.isTemporary()) && isNew) {
            usage.connection().addQueue(bare);
        }
        if (address.getRoutingTypes().contains(RoutingType.MULTICAST)) {
            admission.tenants().requireTopicCapacity(bare);
        }
    }

    private void rejectForeignForm(SimpleString address) throws ActiveMQException {
        var objection = admission.foreignForms().objectionTo(address);
        if (objection.isPresent()
                && !session.getRemotingConnection().getProtocolName().startsWith("MQTT")) {
            // The core JMS client would replace the text of the other error.
            throw usage.isCore()
                    ? new ActiveMQAddressDoesNotExistException(objection.get())
                    : shardRules.protocol().missingQueueError(objection.get());
        }
    }

    <T> T createChecked(SimpleString address, Callable<T> make) throws Exception {
        try {
            admission.limits().texts().checkName(address, session.getRemotingConnection());
            if (!names.isVisible(address)) {
                throw names.notFoundError(address);
            }
            shardRules.requireLocal(address);
            var created = make.call();
            claimIfTemporary(address);
            if (created instanceof Queue queue) {
                admission.wildcardQueues().afterCreate(session, queue);
                deleteIfOrphaned(queue);
            }
            return created;
        } catch (CmqException tooMany) {
            throw usage.connection().reportToClient(LimitExceededException.of(tooMany));
        } catch (LimitExceededException tooMany) {
            throw usage.connection().reportToClient(tooMany);
        } finally {
            admission.tenants().release(address);
            admission.reconnects().afterCreateDestination(session.getRemotingConnection());
        }
    }

    /** Rejects a consumer of another user's subscription or temporary queue. */
    void admitConsumer(SimpleString name, boolean isBrowser) throws Exception {
        var queue = server.locateQueue(name);
        if (queue != null) {
            // After a failover, the sender of a reply may have created the queue again before its owner returned.
            claimIfTemporary(queue.getAddress());
            new QueueOwnershipPolicy(server).check(session, queue, isBrowser ? CheckType.BROWSE : CheckType.CONSUME);
        }
    }

    private void claimIfTemporary(SimpleString address) throws Exception {
        if (!(session.getRemotingConnection() instanceof DelegatedLogin)
                && shardRules.protocol().ownsTemporaryQueue(address)) {
            new QueueOwnershipPolicy(server).claim(address, session);
        }
    }

    TemporaryQueueCreationPolicy temporaryQueues() {
        return new TemporaryQueueCreationPolicy(server, admission.security(), session);
    }

    /** A connection that has failed during the creation of its temporary queue has already run its cleanup. */
    private void deleteIfOrphaned(Queue queue) throws Exception {
        if (queue.isTemporary()
                && session.getRemotingConnection().isDestroyed()
                && server.locateQueue(queue.getName()) != null) {
            server.destroyQueue(queue.getName(), null, false);
        }
    }

    /** Lets Artemis auto-create a destination, unless it is hidden or belongs to another shard. */
    AutoCreateResult autoCreate(QueueConfiguration queue, Callable<AutoCreateResult> artemis) throws Exception {
        var result = AutoCreateResult.NOT_FOUND;
        try {
            result = createIfOwn(queue, artemis);
            return result;
        } finally {
            if (result == AutoCreateResult.NOT_FOUND) {
                shardRules.protocol().onAutoCreateFailure();
                shardRules.protocol().onConsumerWithoutQueue(ActiveMQMessageBundle.BUNDLE.noSuchQueue(queue.getName()));
            }
        }
    }

    private AutoCreateResult createIfOwn(QueueConfiguration queue, Callable<AutoCreateResult> artemis)
            throws Exception {
        checkName(queue.getAddress());
        if (shardRules.protocol().isList(queue.getAddress())) {
            return AutoCreateResult.EXISTED; // Each send creates the destinations of the list.
        }
        shardRules.protocol().beforeAutoCreate(queue);
        var address = names.resolveAddress(queue.getAddress());
        if (shardRules.isRemoteTemporary(address.name(), queue.isTemporary())
                || (!queue.isTemporary() && (address instanceof Remote || shardRules.isForwarded(address)))) {
            // A producer needs nothing on this shard, and the owner creates a consumer's queue.
            if (queue.isFqqn()) {
                // Only this request has the routing type and the filter with which that is to be created.
                var wanted =
                        QueueConfiguration.of(queue).setAddress(address.name()).setName(names.queue(queue.getName()));
                names.remote().ifPresent(others -> others.expectConsumerOf(wanted));
            }
            shardRules.protocol().onRemoteAutoCreate(queue);
            return AutoCreateResult.EXISTED;
        }
        var mayBeClaimed = queue.isTemporary()
                && TenantResolver.isGeneratedName(queue.getAddress().toString());
        return address instanceof Hidden && !mayBeClaimed
                ? shardRules.protocol().rejectAutoCreate(names.notFoundError(queue.getAddress()))
                : artemis.call();
    }
}
