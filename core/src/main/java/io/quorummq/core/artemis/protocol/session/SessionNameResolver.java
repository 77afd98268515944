/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.tenant.TenantName;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Decides which addresses are visible to a session, and maps the queue names that it uses to the actual names in its
 * tenant.
 */
record SessionNameResolver(
        ActiveMQServer server,
        CredentialSecurityManager security,
        @Nullable String user,
        TenantName tenant) {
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
    SimpleString queue(SimpleString name) {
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

    /**
     * Removes the tenant's prefix from the client id with which the name of an OpenWire subscription begins. Artemis
     * creates the queue under the id that the client has sent, but unsubscribes under that of the connection.
     */
    SimpleString withoutClientIdPrefix(SimpleString name) {
        var prefix = tenant.value() + "\\.";
        return !tenant.isDefault() && name.toString().startsWith(prefix) && server.locateQueue(queue(name)) == null
                ? SimpleString.of(name.toString().substring(prefix.length()))
                : name;
    }

    /** Returns whether the address is on another shard, and the user is an operator, who may know that. */
    boolean isKnownToBeOnAnotherShard(SimpleString address) {
        return security.owners().isForeign(security.owners().of(address.toString())) && security.isOperator(user);
    }

    /**
     * Creates the error for a missing address. The error is the same whether the address belongs to another tenant or
     * does not exist. Only an operator is told that it is on another shard.
     */
    ActiveMQException notFoundError(SimpleString address) {
        if (address.isEmpty()) {
            return ActiveMQMessageBundle.BUNDLE.invalidQueueName(address);
        }
        if (isKnownToBeOnAnotherShard(address)) {
            return new ActiveMQAddressDoesNotExistException("address " + address + " belongs to tenant "
                    + security.owners().of(address.toString())
                    + ", which lives on another shard; log in with a credential of that tenant, or use one with --near "
                    + address);
        }
        return new ActiveMQAddressDoesNotExistException("there is no address " + address
                + (tenant.isDefault() ? "" : "; those of this tenant begin with " + tenant.addressOf("")));
    }
}
