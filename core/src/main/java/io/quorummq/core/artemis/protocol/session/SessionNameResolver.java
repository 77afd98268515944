/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Hidden;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Local;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.ForeignTenantException;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.AddressQueryResult;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Resolves the names that a session uses: whether it may see them, what they are called in its tenant, and which shard has them. */
public record SessionNameResolver(
        ActiveMQServer server,
        ServerSession session,
        RemoteEngine otherShards,
        CredentialSecurityManager security,
        @Nullable String user,
        TenantName tenant) {
    /** Resolves an address as the client has sent it. */
    ResolvedName resolveAddress(SimpleString requested) {
        var address = session.removePrefix(requested);
        if (!isVisible(address)) {
            return new Hidden(address);
        }
        var others = remote().orElse(null);
        return others != null && others.isRemote(address) ? new Remote(address, others) : new Local(address);
    }

    /** Resolves the {@linkplain #queue actual name} of a queue. */
    ResolvedName resolveQueue(SimpleString name) {
        return isQueueVisible(name) ? placeQueue(name) : new Hidden(name);
    }

    /** Resolves a queue name as the client has sent it, and rejects a hidden queue as missing. */
    ResolvedName requireVisibleQueue(SimpleString requested) throws ActiveMQException {
        var queue = resolveQueue(queue(session.removePrefix(requested)));
        if (queue instanceof Hidden) {
            explainHidden(queue.name());
            throw ActiveMQMessageBundle.BUNDLE.noSuchQueue(queue.name());
        }
        return queue;
    }

    /** Resolves the actual name of a queue as local or remote, whether or not it is visible. */
    ResolvedName placeQueue(SimpleString name) {
        var others = remote().orElse(null);
        return others != null && others.mayBeRemote(name) ? new Remote(name, others) : new Local(name);
    }

    /** Returns whether another shard may have the queue of a consumer that a client is restoring, or may be about to get it. */
    boolean mayAppearRemotely(SimpleString requested) {
        var name = queue(session.removePrefix(requested));
        // The queue of a non-durable subscription is created by a request that is still on its way.
        return isMissing(name)
                ? remote().filter(RemoteNames::seesOtherShards).isPresent()
                : placeQueue(name) instanceof Remote;
    }

    /** Resolves the queue of such a consumer as remote, unless it exists on this shard. */
    ResolvedName placeRestored(ResolvedName queue) {
        var others = remote().orElse(null);
        return others != null && isMissing(queue.name()) ? new Remote(queue.name(), others) : queue;
    }

    private boolean isMissing(SimpleString queue) {
        return server.locateQueue(CompositeAddress.extractQueueName(queue)) == null;
    }

    /** Returns the name of a queue for Artemis' session, which keeps the protocol's prefix unless it needs the tenant's. */
    SimpleString forArtemis(SimpleString requested, ResolvedName queue) {
        return tenant.isDefault() ? requested : queue.name();
    }

    /** Returns the access to the names of other shards, unless the session can use only its own shard. */
    public Optional<RemoteNames> remote() {
        // The connection of a management operation has no transport, and would never release its use of another shard.
        return session.getRemotingConnection().getTransportConnection() == null
                ? Optional.empty()
                : otherShards.namesOf(session);
    }

    /**
     * Returns whether the address is visible to the session.
     *
     * @param address an address, or a fully qualified queue name of the form {@code address::queue}
     */
    boolean isVisible(SimpleString address) {
        return !security.owners().isMultiTenant()
                || (security.isVisibleTo(user, CompositeAddress.extractAddressName(address))
                        && !isOfAbsentTenant(address)
                        && isQueueVisible(queue(address)));
    }

    /** An operator's login may be served by a shard that has no part of its own tenant. */
    private boolean isOfAbsentTenant(SimpleString address) {
        return user != null
                && security.owners().isForeign(tenant)
                && security.owners().of(address.toString()).equals(tenant)
                && !TenantResolver.isBrokerAddress(address.toString(), server.getConfiguration())
                && !TenantResolver.isGeneratedName(address.toString());
    }

    boolean isQueueVisible(SimpleString name) {
        if (security.owners().isMultiTenant()
                && CompositeAddress.isFullyQualified(CompositeAddress.extractQueueName(name))) {
            return false;
        }
        var bound = server.getPostOffice().getBinding(name);
        if (bound != null) {
            return security.isVisibleTo(user, bound.getAddress());
        }
        var bare = CompositeAddress.extractQueueName(name);
        return TenantResolver.isGeneratedName(bare.toString()) || security.isVisibleTo(user, bare);
    }

    /**
     * Adds the tenant's prefix to a queue name. Clients choose the names of subscriptions, and Artemis keeps them all
     * in one namespace.
     */
    public SimpleString queue(SimpleString name) {
        // An empty name must stay empty, so that Artemis rejects it.
        if (tenant.isDefault() || CompositeAddress.extractQueueName(name).isEmpty()) {
            return name;
        }
        var own = SimpleString.of(TenantResolver.queueOf(
                tenant, CompositeAddress.extractQueueName(name).toString()));
        return CompositeAddress.isFullyQualified(name)
                ? CompositeAddress.toFullyQualified(CompositeAddress.extractAddressName(name), own)
                : own;
    }

    /** Reports a hidden queue as missing. */
    QueueQueryResult queryHiddenQueue(SimpleString name) throws ActiveMQException {
        // Told that the queue is missing, a core client would silently use one with the prefix "jms.queue.".
        explainHidden(name);
        var missing = QueueConfiguration.of(name);
        QueueConfigurationUtils.applyDynamicDefaults(missing, new AddressSettings());
        return new QueueQueryResult(missing, 0, 0, false, false, null);
    }

    /** Reports a hidden address as missing. */
    AddressQueryResult queryHiddenAddress(SimpleString name) throws ActiveMQException {
        explainHidden(name);
        return new AddressQueryResult(name, null, -1, false, false, false, false, -1);
    }

    /** Reports that a hidden address is missing, and has no bindings. */
    BindingQueryResult queryHiddenBindings(SimpleString address) throws ActiveMQException {
        explainHidden(address);
        return new BindingQueryResult(
                false, null, List.of(), false, false, false, -1, false, false, null, false, 0, -1L);
    }

    /** Throws the reason why an address is hidden, if the user may know it. */
    private void explainHidden(SimpleString address) throws ForeignTenantException {
        var error = security.foreignTenantError(user, session.removePrefix(address));
        if (error.isPresent()) {
            throw error.get();
        }
    }

    /**
     * Creates the error for a missing address. The error is the same whether the address belongs to another tenant or
     * does not exist. Only an operator is told that it is on another shard.
     */
    ActiveMQException notFoundError(SimpleString address) {
        if (address.isEmpty()) {
            return ActiveMQMessageBundle.BUNDLE.invalidQueueName(address);
        }
        var explained = security.foreignTenantError(user, session.removePrefix(address));
        if (explained.isPresent()) {
            return explained.get();
        }
        return new ActiveMQAddressDoesNotExistException("there is no address " + address
                + (tenant.isDefault() ? "" : "; those of this tenant begin with " + tenant.addressOf("")));
    }
}
