/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.message.OpenWire;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;

/**
 * Restricts the exemption for {@link TemporaryQueueExemption} to queues and addresses that have generated names and are deleted
 * when their connection closes. For everything else, a session needs the permission from one of its roles.
 */
public record TemporaryQueueCreationPolicy(
        ActiveMQServer server, CredentialSecurityManager security, SecurityAuth session) {
    /**
     * Checks a queue that the session is about to create.
     *
     * @param endsWithConnection whether the queue is deleted when its connection closes; false for a shared
     *     subscription, which exists until its last consumer has left
     */
    public void checkQueue(QueueConfiguration queue, boolean endsWithConnection) throws ActiveMQException {
        var address = queue.getAddress();
        var user = session.getUsername();
        var isGenerated = endsWithConnection
                && security.temporaryQueues().isGenerated(queue.getName().toString());
        if (security.hasAddressRole(user)) {
            // Artemis' own check accepts any queue on the addresses of such a role.
            var permission = AuthorizationPolicy.permissionToCreate(queue);
            if (!security.mayCreate(user, queue)
                    && !(isGenerated && security.isOnlyExempt(user, permission, address))) {
                throw new ActiveMQSecurityException(denial(permission, address).getMessage() + remedy(queue));
            }
        } else if (!queue.isDurable() && !isGenerated) {
            requireRole(CheckType.CREATE_NON_DURABLE_QUEUE, address);
        }
        if (!endsWithConnection && server.getAddressInfo(address) == null) {
            requireRole(CheckType.CREATE_ADDRESS, address);
        }
    }

    /**
     * Checks the creation of an address that is not temporary. The usual cause of a rejection is a reply to a temporary
     * queue that has been deleted, except in MQTT, which has none.
     */
    public void checkPermanentAddress(SimpleString address) throws ActiveMQException {
        if (server.getAddressInfo(address) != null || session.getRemotingConnection() instanceof MQTTConnection) {
            requireRole(CheckType.CREATE_ADDRESS, address);
        } else if (security.isOnlyExempt(session.getUsername(), CheckType.CREATE_ADDRESS, address)) {
            throw new ActiveMQAMQPNotFoundException("temporary queue " + address + " no longer exists");
        }
    }

    /** Keeps an address role from creating an application's address that would end with this connection. */
    public void checkTemporaryAddress(SimpleString address) throws ActiveMQException {
        if (security.hasAddressRole(session.getUsername())
                && !security.temporaryQueues().isGenerated(address.toString())
                && !address.toString().startsWith(OpenWire.ADVISORY_PREFIX)) {
            throw denial(CheckType.CREATE_ADDRESS, address);
        }
    }

    private static String remedy(QueueConfiguration queue) {
        return queue.getRoutingType() == RoutingType.MULTICAST
                ? ". A subscription needs --consume for its topic, and a named one also for its queue "
                        + queue.getName()
                : ". With --send or --consume for an address, a user can create only its first queue, with default attributes";
    }

    private void requireRole(CheckType permission, SimpleString address) throws ActiveMQException {
        if (security.isOnlyExempt(session.getUsername(), permission, address)) {
            throw denial(permission, address);
        }
    }

    private ActiveMQException denial(CheckType permission, SimpleString address) {
        var user = session.getUsername();
        var client = session.getRemotingConnection().getRemoteAddress();
        security.logDenial(user, client, AuthorizationPolicy.name(permission), address.toString());
        return ActiveMQMessageBundle.BUNDLE.userNoPermissions(user, permission, address);
    }
}
