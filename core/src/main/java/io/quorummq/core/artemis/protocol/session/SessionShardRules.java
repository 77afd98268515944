/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.protocol.session.ResolvedName.Hidden;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.artemis.tenant.WrongShardException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Rejects the operations of a session that would need a shard which it cannot reach. Addresses have no prefix. */
record SessionShardRules(
        ActiveMQServer server, SessionNameResolver names, RemotingConnection connection, ProtocolRules protocol) {
    /** Rejects an address that the session cannot consume or create on this shard. */
    void requireLocal(SimpleString address) throws ActiveMQException, ReflectiveOperationException {
        if (connection instanceof DelegatedLogin) {
            return; // The request is for this shard's part of the name.
        }
        try {
            names.security().requireLocal(names.user(), address);
        } catch (WrongShardException e) {
            protocol.onWrongShard(e);
            throw e;
        }
    }

    /** Works like {@link #requireLocal} for the address of a queue. A missing queue is taken to be named after it. */
    void requireLocalQueue(SimpleString name) throws ActiveMQException, ReflectiveOperationException {
        var bound = CompositeAddress.isFullyQualified(name) ? null : server.locateQueue(name);
        requireLocal(bound == null ? name : bound.getAddress());
    }

    /** Returns whether messages to the address are forwarded to another shard. */
    boolean isRemote(SimpleString address) {
        return names.security().owners().isRemote(address.toString()) && !(connection instanceof DelegatedLogin);
    }

    /** Works like {@link #isRemote}, but is false for a hidden address. */
    boolean isForwarded(ResolvedName address) {
        return !(address instanceof Hidden) && isRemote(address.name());
    }

    /**
     * Returns whether the address is a temporary queue or topic of another shard. Rejects such a name if no shard that the session
     * can reach has it, because creating it here would swallow the reply.
     */
    boolean isRemoteTemporary(SimpleString address) throws Exception {
        var owners = names.security().owners();
        if (!owners.hasRanges(names.tenant())
                || !protocol.hasTemporaryQueues()
                || connection instanceof DelegatedLogin
                || server.getAddressInfo(address) != null
                || !TenantResolver.isGeneratedName(address.toString())) {
            return false;
        }
        var others = names.remote();
        if (others.isPresent() && !others.get().mayWait()) {
            return true; // The send itself runs on another thread, and asks again.
        }
        if (others.isPresent() && others.get().findTemporary(address) && names.isVisible(address)) {
            return true;
        }
        var reason = others.isPresent()
                ? "temporary queue " + address + " no longer exists"
                : "no such temporary queue on shard " + owners.shard()
                        + ": across shards use a named reply queue instead of " + address;
        throw protocol.missingQueueError(reason);
    }

    /** Works like {@link #isRemoteTemporary(SimpleString)}, unless the client is creating its own temporary queue. */
    boolean isRemoteTemporary(SimpleString address, boolean isCreatedAsTemporary) throws Exception {
        return names.security().owners().hasRanges(names.tenant())
                && !(connection instanceof DelegatedLogin)
                && (!isCreatedAsTemporary || !protocol.ownsTemporaryQueue(address))
                && isRemoteTemporary(address);
    }

    /** Takes back a core client's new ID, and returns false, if a client of another shard has it. Other metadata is kept. */
    boolean keepsClientId(String key, String id) throws Exception {
        var others = names.remote().filter(any -> key.equals(ClientSession.JMS_SESSION_CLIENT_ID_PROPERTY));
        if (others.isEmpty() || !others.get().hasClientId(id)) {
            return true;
        }
        names.session().addMetaData(key, "");
        connection.setClientID(null);
        return false;
    }
}
