/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTempDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the advisories about temporary destinations for users with address roles or in a tenant. An ActiveMQ Classic client subscribes
 * to them when it connects, and sends only to destinations that they have announced. Anyone who knows such a name can use
 * it, so these users learn only the reply addresses of the messages that they receive.
 *
 * <p>Advisories do not pass between shards, so the other users of a spread tenant learn these addresses in addition.
 */
final class OpenWireReplyAdvisories implements OpenWireInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireReplyAdvisories.class);
    private static final String TOPIC = OpenWire.ADVISORY_PREFIX + "TempQueue";
    private static final String SUBSCRIBED = TOPIC + "," + OpenWire.ADVISORY_PREFIX + "TempTopic";
    private static final int ADDRESSES_PER_USER_MAX = 10_000;
    private static final int NAME_CHARACTERS_MAX = 400;

    private final ActiveMQServer server;
    private final CredentialSecurityManager security;
    private final Map<String, Audience> byUser = new ConcurrentHashMap<>();

    OpenWireReplyAdvisories(ActiveMQServer server, CredentialSecurityManager security) {
        this.server = server;
        this.security = security;
    }

    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        if (command instanceof ConsumerInfo consumer) {
            subscribe(consumer, connection);
        }
        return true;
    }

    /** Takes over the consumer if it is for these advisories. */
    private void subscribe(ConsumerInfo consumer, RemotingConnection connection) {
        var user = CredentialSecurityManager.userOf(connection)
                .filter(name -> lacksAdvisories(name) || security.owners().hasRanges());
        var topics = consumer.getDestination();
        if (user.isEmpty() || topics == null || !SUBSCRIBED.equals(topics.getPhysicalName())) {
            return;
        }
        if (lacksAdvisories(user.get())) {
            // Artemis accepts a consumer of an empty list of topics, and creates nothing for it.
            var none = new ActiveMQTopic(TOPIC);
            none.setCompositeDestinations(new ActiveMQDestination[0]);
            consumer.setDestination(none);
        }
        var id = consumer.getConsumerId();
        var audience = byUser.compute(user.get(), (name, known) -> {
            var joined = known == null ? new Audience() : known;
            if (joined.consumers.put(connection, id) == null) {
                connection.addCloseListener(() -> leave(name, connection));
            }
            return joined;
        });
        if (connection.isDestroyed()) {
            leave(user.get(), connection);
        }
        audience.replay(connection, id);
    }

    private boolean lacksAdvisories(String user) {
        return security.hasAddressRole(user) || !security.tenantOf(user).isDefault();
    }

    private void leave(String user, RemotingConnection connection) {
        byUser.computeIfPresent(user, (name, audience) -> {
            audience.consumers.remove(connection);
            return audience.consumers.isEmpty() ? null : audience;
        });
    }

    /** Announces the reply address of a delivery that is about to be sent. */
    void beforeDispatch(MessageDispatch dispatch, RemotingConnection connection) {
        if (byUser.isEmpty()) {
            return;
        }
        try {
            var audience = CredentialSecurityManager.userOf(connection).map(byUser::get);
            var message = audience.isEmpty() ? null : dispatch.getMessage();
            if (message != null
                    && message.getReplyTo() instanceof ActiveMQTempDestination address
                    && address.toString().length() <= NAME_CHARACTERS_MAX
                    && !isAnnouncedByArtemis(address, connection)) {
                audience.orElseThrow().announce(address);
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to announce a reply address to {}, which cannot reply", connection.getRemoteAddress(), e);
        }
    }

    private boolean isAnnouncedByArtemis(ActiveMQTempDestination address, RemotingConnection connection) {
        return CredentialSecurityManager.userOf(connection)
                        .filter(this::lacksAdvisories)
                        .isEmpty()
                && server.getAddressInfo(SimpleString.of(address.getPhysicalName())) != null;
    }

    private static void send(
            RemotingConnection connection, ConsumerId consumer, byte operation, ActiveMQTempDestination address) {
        // A client keeps track of its own destinations.
        if (consumer.getConnectionId().equals(address.getConnectionId())) {
            return;
        }
        var message = new ActiveMQMessage();
        message.setMessageId(new MessageId(consumer + ":1"));
        message.setDataStructure(new DestinationInfo(null, operation, address));
        var dispatch = new MessageDispatch();
        dispatch.setConsumerId(consumer);
        dispatch.setDestination(new ActiveMQTopic(TOPIC));
        dispatch.setMessage(message);
        try {
            ((OpenWireConnection) connection).dispatch(dispatch);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The connections of one user. All learn each address, because a pool may use any of them for the reply. */
    private static final class Audience {
        private final Map<RemotingConnection, ConsumerId> consumers = new ConcurrentHashMap<>();
        private final Map<ActiveMQTempDestination, Boolean> addressesByLastUse = new LinkedHashMap<>(16, 0.75f, true);

        synchronized void replay(RemotingConnection connection, ConsumerId consumer) {
            for (var address : addressesByLastUse.keySet()) {
                send(connection, consumer, DestinationInfo.ADD_OPERATION_TYPE, address);
            }
        }

        synchronized void announce(ActiveMQTempDestination address) {
            if (addressesByLastUse.put(address, true) == null) {
                sendToAll(DestinationInfo.ADD_OPERATION_TYPE, address);
            }
            if (addressesByLastUse.size() > ADDRESSES_PER_USER_MAX) {
                var oldest = addressesByLastUse.keySet().iterator().next();
                addressesByLastUse.remove(oldest);
                sendToAll(DestinationInfo.REMOVE_OPERATION_TYPE, oldest);
            }
        }

        private void sendToAll(byte operation, ActiveMQTempDestination address) {
            for (var consumer : consumers.entrySet()) {
                send(consumer.getKey(), consumer.getValue(), operation, address);
            }
        }
    }
}
