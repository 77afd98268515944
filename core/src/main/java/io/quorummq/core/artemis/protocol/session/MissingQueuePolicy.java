/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.tenant.TenantResolver;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Creates the missing queue for a core message without a routing type, or rejects the message. Artemis does this only
 * for messages with a routing type, and confirms and drops the others. The JMS client of Artemis 1.x never sets one,
 * and states the kind of destination in a prefix of its name.
 */
record MissingQueuePolicy(ActiveMQServer server, TenantSession session) {
    /** The queue of a qualified name is required whatever the routing type, and whatever else its address has. Artemis
     * checks it for each send over AMQP and STOMP, but not over core and OpenWire. */
    void require(SimpleString destination, @Nullable RoutingType routing) throws Exception {
        if (CompositeAddress.isFullyQualified(destination)
                && server.locateQueue(CompositeAddress.extractQueueName(
                                session.names().queue(destination)))
                        == null) {
            var type = routing != null ? routing : QueueAddress.defaultTypeAt(server, destination);
            if (!mayBeCreated(destination, type)
                    || session.checkAutoCreate(
                                    QueueConfiguration.of(destination).setRoutingType(type))
                            == AutoCreateResult.NOT_FOUND) {
                reject(destination);
            }
        } else if (routing == null) {
            requireQueue(destination);
        }
    }

    /** OpenWire responds at once after a failed attempt, even if the message then becomes a dead letter. */
    private boolean mayBeCreated(SimpleString destination, RoutingType type) {
        var address = CompositeAddress.extractAddressName(destination);
        var settings = server.getAddressSettingsRepository().getMatch(address.toString());
        var known = server.getAddressInfo(address);
        return settings.isAutoCreateQueues()
                && (settings.isAutoCreateAddresses()
                        || (known != null && known.getRoutingTypes().contains(type)));
    }

    /** Does nothing for a topic, or if another queue or a divert takes the message. A listener is no substitute. */
    private void requireQueue(SimpleString destination) throws Exception {
        var address = CompositeAddress.extractAddressName(destination);
        if (!lacksQueue(address)) {
            return;
        }
        if (!address.startsWith(PacketImpl.OLD_TEMP_QUEUE_PREFIX)) {
            session.checkAutoCreate(QueueConfiguration.of(destination).setRoutingType(RoutingType.ANYCAST));
        }
        if (lacksQueue(address)) {
            reject(destination);
        }
    }

    private void reject(SimpleString destination) throws ActiveMQNonExistentQueueException {
        var address = CompositeAddress.extractAddressName(destination).toString();
        if (!server.getAddressSettingsRepository().getMatch(address).isSendToDLAOnNoRoute()) {
            throw new ActiveMQNonExistentQueueException(
                    "queue " + destination + " does not exist and cannot be created automatically");
        }
    }

    private boolean lacksQueue(SimpleString address) throws Exception {
        if (!isForQueues(address)) {
            return false;
        }
        var bindings = server.getPostOffice().getAddressManager().getBindingsForRoutingAddress(address);
        return bindings == null
                || bindings.getBindings().stream()
                        .allMatch(binding -> binding.getBindable() instanceof Queue queue
                                && QueueAddress.isListener(server, queue, address));
    }

    private boolean isForQueues(SimpleString address) {
        if (address.equals(server.getConfiguration().getManagementAddress())) {
            return false;
        }
        var known = server.getAddressInfo(address);
        if (known != null) {
            return !known.getRoutingTypes().contains(RoutingType.MULTICAST);
        }
        if (address.startsWith(PacketImpl.OLD_TOPIC_PREFIX)
                || address.startsWith(PacketImpl.OLD_TEMP_TOPIC_PREFIX)
                || TenantResolver.isGeneratedName(address.toString())) {
            return false;
        }
        var settings = server.getAddressSettingsRepository().getMatch(address.toString());
        return hasQueuePrefix(address) || settings.getDefaultAddressRoutingType() == RoutingType.ANYCAST;
    }

    private static boolean hasQueuePrefix(SimpleString address) {
        return address.startsWith(PacketImpl.OLD_QUEUE_PREFIX) || address.startsWith(PacketImpl.OLD_TEMP_QUEUE_PREFIX);
    }
}
