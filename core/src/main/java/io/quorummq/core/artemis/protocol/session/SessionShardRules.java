/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.artemis.tenant.WrongShardException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Rejects the operations of a session that would need another shard of a spread tenant. Addresses have no prefix. */
record SessionShardRules(ActiveMQServer server, SessionNameResolver names, RemotingConnection connection) {
    /** Rejects an address that the session cannot consume or create on this shard. */
    void requireLocal(SimpleString address) throws ActiveMQException, ReflectiveOperationException {
        try {
            names.security().requireLocal(names.user(), address);
        } catch (WrongShardException e) {
            if (isOpenWire()) {
                new OpenWireClient(connection).reportIfReconnected(e);
            }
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
        return names.security().owners().isRemote(address.toString());
    }

    /**
     * Rejects the name of a temporary queue that this shard does not have. It may be on another shard, and creating it
     * here would swallow the reply. MQTT has no temporary queues.
     */
    void requireNoMissingTemporary(SimpleString address) throws ActiveMQException {
        var owners = names.security().owners();
        if (owners.hasRanges(names.tenant())
                && !(connection instanceof MQTTConnection)
                && server.getAddressInfo(address) == null
                && TenantResolver.isGeneratedName(address.toString())) {
            var reason = "no such temporary queue on shard " + owners.shard()
                    + ": across shards use a named reply queue instead of " + address;
            throw connection instanceof ActiveMQProtonRemotingConnection
                    ? new ActiveMQAMQPNotFoundException(reason)
                    : new ActiveMQNonExistentQueueException(reason);
        }
    }

    /** Works like {@link #requireNoMissingTemporary}, unless the client is creating its own temporary queue. */
    void checkAutoCreate(SimpleString address, boolean isTemporary)
            throws ActiveMQException, ReflectiveOperationException {
        // For OpenWire, Artemis also creates the temporary queue to which a client replies.
        if (names.security().owners().hasRanges(names.tenant())
                && (!isTemporary || (isOpenWire() && !new OpenWireClient(connection).hasGenerated(address)))) {
            requireNoMissingTemporary(address);
        }
    }

    private boolean isOpenWire() {
        return OpenWire.PROTOCOL.equals(connection.getProtocolName());
    }
}
